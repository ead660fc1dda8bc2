package io.serviceregistry.cli.command.apply;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.testkit.Shared;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests the guards and reports of {@code apply} on which a pipeline relies. */
class UnattendedApplyClusterTest {

    private static final String DRIFT = "--prune --dry-run --fail-on-drift";

    private final SharedSecureNode node;

    UnattendedApplyClusterTest(@Shared SharedSecureNode node) {
        this.node = node;
    }

    @Test
    void aCheckKeepsItsResultIfOnlyItsTimingChanges() throws IOException {
        InstanceKey key = new InstanceKey("retimed", "web", "w");
        Supplier<Instance> instance = () -> node.client.getInstance(key).instance();
        String files = """
                services:
                  - {service: web, id: w, namespace: retimed, endpoint: 'http://127.0.0.1:%d', check: {http: /, %%s}}
                """.formatted(FreePorts.find(1).get(0));
        node.apply(0, "retimed", files.formatted("interval: 1h, initial: passing, headers: {X-Key: a}"), "");

        for (String timing : List.of(
                "interval: 2h, headers: {X-Key: a}", "interval: 3h, successes: 3, headers: {X-Key: (hidden)}")) {
            assertThat(node.apply(0, "retimed", files.formatted(timing), ""))
                    .contains("1 updated")
                    .doesNotContain("DOWN");
            assertThat(instance.get().healthy()).isTrue();
        }
        assertThat(instance.get().spec().checks().get(0).probe().interval()).hasHours(3);
        assertThat(node.apply(0, "retimed", files.formatted("method: HEAD"), ""))
                .contains("DOWN until");
        assertThat(instance.get().healthy()).isFalse();
        node.client.deregister(key);
    }

    @Test
    void aPipelineKeepsThePermissionsThatItNeeds() throws IOException {
        node.run(0, "token create ci --allow admin --out ~/ci.token");
        String files = "keys: {key: a, namespace: ci, value: a}\ngrants: {who: 'token:ci', allow: [%s]}";
        String keys = "'kv-read,kv-write:ci/*'";
        String own = "--token-file ~/ci.token";
        node.apply(0, "ci", files.formatted(keys + ", admin, 'discover:a'"), "--adopt");

        assertThat(node.apply(1, "ci", files.formatted(keys), own)).contains("lose admin", "--allow-lockout");
        assertThat(node.apply(1, "ci", files.formatted("admin, 'kv-read:ci/*'"), own + " --dry-run"))
                .contains("lose kv-write:ci/a");
        assertThat(node.apply(0, "ci", files.formatted(keys + ", admin"), own)).contains("1 updated");
        node.apply(0, "ci", files.formatted(keys), own + " --allow-lockout");
        node.apply(7, "ci", files.formatted(keys + ", admin"), own);
    }

    @Test
    void aPrunedTokenWithoutAHashLosesItsAccessAndReturnsWithItsEntry() throws IOException {
        node.run(0, "token create app --allow kv-read:default/ready --out ~/app.token");
        String files = "grants: {who: 'token:app', allow: 'kv-read:default/ready'}";
        String read = "kv get ready --token-file ~/app.token";
        node.apply(0, "app", files, "--adopt");

        assertThat(node.apply(0, "app", "", "--prune --allow-empty")).contains("+ allow: none", "--prune-tokens");
        node.run(7, read);
        assertThat(node.apply(0, "app", "", "--prune --allow-empty")).contains("1 skipped");
        node.apply(0, "app", files, "--prune");
        node.run(0, read);
    }

    @Test
    void aHotfixIsDriftUntilTheSetOwnsTheKeyAgain() throws IOException {
        String files = "keys: {key: hotfix, value: %s}";
        node.apply(2, "hotfix", files.formatted("old"), "--fail-on-drift");
        node.apply(9, "hotfix", files.formatted("old"), DRIFT);
        assertThat(node.apply(0, "hotfix", files.formatted("old"), "")).contains("1 created");
        node.run(0, "kv put hotfix new");
        node.apply(9, "hotfix", files.formatted("old"), DRIFT);
        node.apply(9, "hotfix", files.formatted("new"), DRIFT);

        assertThat(node.execute(0, "apply -f ~/hotfix").err()).contains("key default/hotfix", "--adopt");
        assertThat(node.run(0, "apply -f ~/hotfix -o json"))
                .contains("\"unchanged\":1", "\"unowned\":[{\"kind\":\"key\"");
        node.run(0, "apply -f ~/hotfix --adopt");
        node.run(0, "apply -f ~/hotfix " + DRIFT);
    }

    @Test
    void theKeysOfANamespaceThatLeftTheFilesAreReported() throws IOException {
        node.run(0, "token create left --allow kv-read,kv-write:left/* --out ~/left.token");
        String options = "--prune --allow-empty --token-file ~/left.token";
        node.apply(0, "left", "keys: {key: a, namespace: left, value: a}", options);
        try (RegistryClient limited = node.clientWith("left.token")) {
            assertThat(limited.describeKeyStore().namespaces()).containsExactly("left");
        }

        assertThat(node.apply(0, "left", "", options)).contains("skip key left/a", "--prune-namespace left");
        assertThat(node.apply(0, "left", "", options + " --prune-namespace *")).contains("delete key left/a");
        assertThat(node.client.describeKeyStore().namespaces())
                .contains("default")
                .doesNotContain("left");
    }

    @Test
    void anEmptySubdirectoryPreventsOnlyDeletions() throws IOException {
        Path module = Files.createDirectories(node.folder.resolve("modules/team"));
        node.apply(0, "modules", "keys: {key: modules/a, value: a}", "--prune");

        assertThat(node.apply(2, "modules", "keys: {key: modules/b, value: b}", "--prune"))
                .contains("team: is empty");
        Files.createFile(module.resolve(".gitkeep"));
        assertThat(node.run(0, "apply -f ~/modules --prune")).contains("1 created, 1 deleted");
    }

    @Test
    void aDryRunKnowsTheSizeLimitOfTheCluster() throws IOException {
        String largest = "keys:\n- key: large\n  value: " + "a".repeat(128 << 10);
        node.apply(0, "large", largest, "--dry-run");
        assertThat(node.apply(2, "large", largest + 'a', "--dry-run")).contains("all.yaml:3", "kv.max-value-size");
        node.run(2, "apply -f ~/large");
    }

    @Test
    void standardInputPrunesOnlyIfItIsComplete() {
        pipe(0, "set: piped\nkeys: {key: piped/a, value: a}\n", "");
        pipe(2, "set: piped\nkeys: {key: piped/b, value: b}\n", "--prune");
        assertThat(pipe(0, "set: piped\nkeys: {key: piped/b, value: b}\n...\n", "--prune"))
                .contains("1 created, 1 deleted");
    }

    private String pipe(int exitCode, String text, String options) {
        InputStream original = System.in;
        System.setIn(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)));
        try {
            return node.run(exitCode, "apply -f - " + options);
        } finally {
            System.setIn(original);
        }
    }
}
