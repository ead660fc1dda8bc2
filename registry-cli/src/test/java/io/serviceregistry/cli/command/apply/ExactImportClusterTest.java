package io.serviceregistry.cli.command.apply;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.cli.apply.InstanceImporter;
import io.serviceregistry.cli.apply.ProtocolInstanceResource;
import io.serviceregistry.cli.apply.backup.BackupResourceReader;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.backup.BackupFileVerifier;
import io.serviceregistry.node.testkit.Shared;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that {@code backup import} restores grants, owners, and the identity of Consul and Eureka instances. */
class ExactImportClusterTest {

    private final SharedSecureNode node;

    ExactImportClusterTest(@Shared SharedSecureNode node) {
        this.node = node;
    }

    @Test
    void aPrunedTokenReturnsWithItsSecretAndOwnerOnlyOnRequest() throws Exception {
        node.run(0, "token create lost --allow none --out ~/lost.token");
        String files = """
                keys: {key: a, namespace: lost, value: a}
                grants:
                  - {who: "token:lost", note: app, allow: ["discover:lost/*", "register:b", "operate:c", "lock:d", "kv-read:e", "kv-write:f", "inspect:g"]}
                  - {who: "jwt:lost:*", allow: none}
                  - {who: "jwt:lost:bob", allow: admin}
                """;
        node.apply(0, "lost", files, "--adopt");
        String undo = save("lost");
        node.apply(0, "lost", "", "--prune --prune-tokens --prune-namespace lost --allow-empty");

        assertThat(node.run(0, undo + "-n lost --keys a")).endsWith("1 created.\n");
        node.run(0, undo + "--grants token:lost --dry-run");
        node.run(7, "services -n lost --token-file ~/lost.token");
        assertThat(node.run(0, undo + "--grants token:lost --grants jwt:lost:*"))
                .endsWith("2 created.\n");
        node.run(0, "services -n lost --token-file ~/lost.token");
        node.run(7, undo + "--grants jwt:lost:bob --token-file ~/lost.token");
        assertThat(node.run(0, undo + "--grants token:lost --grants jwt:lost:bob"))
                .endsWith("1 created, 1 unchanged.\n");

        node.run(0, "kv put a a -n lost");
        assertThat(node.run(0, undo + "-n lost --keys a")).contains("lost its owner");
        node.run(0, undo + "-n lost --keys a --overwrite");
        assertThat(node.apply(0, "lost", files, "--adopt")).isEqualTo("4 unchanged.\n");
    }

    @Test
    void aGrantNeitherPassesToAnotherSecretNorLocksOutItsCaller() {
        node.run(0, "token create reused --allow discover:reused/*");
        String undo = save("reused") + "--grants token:reused --overwrite";
        node.run(0, "token revoke reused");
        node.run(0, "token create reused --allow admin --out ~/reused.token");

        assertThat(node.run(1, undo + " --token-file ~/reused.token")).contains("--allow-lockout");
        assertThat(node.run(0, undo)).contains("another secret", "1 skipped");
        node.run(7, "services -n reused --token-file ~/reused.token");
    }

    @Test
    void theGrantThatTokenNewPrintsCanBeApplied() throws Exception {
        String advice =
                node.execute(0, "token new git --for-apply --out ~/git.token").err();
        assertThat(advice).doesNotContain("auth.operators");
        node.apply(0, "git", "grants:\n" + advice.substring(advice.indexOf("- {")), "");
        assertThat(node.run(0, "whoami --token-file ~/git.token")).contains("token:git");
        node.run(2, "token new git --for-apply --operators ~/operators");
    }

    @Test
    void aConsulServiceReturnsWithItsNodeAndCanBeDeregistered() throws Exception {
        register("db", "pg", "pg 1");
        String before = read("/v1/health/service/pg");
        String undo = save("pg") + "-n compat --service pg";
        node.http(200, "PUT", "/v1/catalog/deregister", "{'Node': 'db'}");
        node.run(0, "token create importer --allow discover,register:compat/* --out ~/importer.token");

        assertThat(node.run(0, undo + " --dry-run")).contains("2 to create");
        assertThat(node.run(0, undo + " --token-file ~/importer.token")).contains("2 created");
        assertThat(read("/v1/health/service/pg"))
                .contains("urlprefix-/a strip=/a")
                .isEqualTo(before);
        assertThat(node.run(0, undo + " --overwrite")).isEqualTo("2 unchanged.\n");

        node.run(0, "register pg --id db/pg%201 -n compat --ttl none");
        assertThat(node.run(0, undo)).contains("+ consul service id: pg 1", "1 skipped");
        node.run(0, undo + " --overwrite");
        assertThat(read("/v1/health/service/pg")).isEqualTo(before);

        node.http(200, "PUT", "/v1/catalog/deregister", "{'Node': 'db', 'ServiceID': 'pg 1'}");
        assertThat(read("/v1/health/service/pg")).isEqualTo("[]");
        register("db", "renamed", "pg 1");
        assertThat(node.run(0, undo)).contains("the same Consul service id").endsWith("1 skipped.\n");
    }

    @Test
    void aConsulNodeThatHasMovedIsReplacedOnlyByName() throws Exception {
        register("moved", "cache", "c");
        String undo = save("moved");
        node.http(200, "PUT", "/v1/catalog/deregister", "{'Node': 'moved'}");
        node.http(200, "PUT", "/v1/catalog/register", "{'Node': 'moved', 'Address': '127.0.0.8'}");

        assertThat(node.run(0, undo + "-n compat --service cache --overwrite")).contains("1 created, 1 skipped");
        eventually()
                .untilAsserted(
                        () -> assertThat(read("/v1/catalog/service/cache")).contains("127.0.0.8"));
        node.run(0, undo + "--service _consul.compat/_nodes/moved --overwrite");
        eventually()
                .untilAsserted(
                        () -> assertThat(read("/v1/catalog/service/cache")).contains("127.0.0.7"));
    }

    @Test
    void theNodeOfAnAgentReturnsOnlyIfItCannotFailOtherServices() throws Exception {
        node.http(200, "PUT", "/v1/agent/heartbeat", "{'TTL': '1h'}");
        node.http(200, "PUT", "/v1/agent/service/register", "{'Name': 'old', 'Port': 1}");
        String undo = save("agent") + "-n compat --service old";
        node.http(200, "PUT", "/v1/agent/leave", "");
        assertThat(node.run(0, undo)).endsWith("1 skipped.\n");
        assertThat(node.run(0, undo + " --with-ttl")).contains("2 created");
        assertThat(read("/v1/health/service/old?passing")).isEqualTo("[]");
        node.http(200, "PUT", "/v1/agent/heartbeat", "{'TTL': '1h'}");
        assertThat(read("/v1/health/service/old?passing")).contains("old");

        node.http(200, "PUT", "/v1/agent/leave", "");
        node.http(200, "PUT", "/v1/agent/service/register", "{'Name': 'direct', 'Port': 1}");
        assertThat(node.run(0, undo + " --with-ttl")).contains("1 created, 1 skipped");
        assertThat(read("/v1/health/service/direct?passing")).contains("direct");
        node.http(200, "PUT", "/v1/agent/leave", "");
    }

    @Test
    void aConsulTtlCheckIsCriticalUntilItsClientRenewsIt() throws Exception {
        node.http(
                200,
                "PUT",
                "/v1/agent/service/register",
                "{'Name': 'beat', 'Port': 1, 'Check': {'TTL': '1h', 'Status': 'passing'}}");
        String before = read("/v1/health/service/beat?passing");
        String undo = save("beat") + "-n compat --service beat";
        node.run(0, "deregister beat 127.0.0.1/beat -n compat");

        assertThat(node.run(0, undo)).contains("--with-ttl", "1 skipped");
        node.run(0, undo + " --with-ttl");
        assertThat(read("/v1/health/service/beat?passing")).isEqualTo("[]");
        node.http(200, "PUT", "/v1/agent/check/pass/service:beat", "");
        assertThat(read("/v1/health/service/beat?passing")).isEqualTo(before);
        node.http(200, "PUT", "/v1/agent/service/deregister/beat", "");
        assertThat(read("/v1/health/service/beat")).isEqualTo("[]");
    }

    @Test
    void aEurekaClientReadsRenewsAndCancelsItsImportedInstance() throws Exception {
        node.http(204, "POST", "/eureka/apps/BILLING", """
                {'instance': {'instanceId': 'b 1', 'app': 'BILLING', 'hostName': 'localhost', 'ipAddr': '127.0.0.1', 'vipAddress': 'invoices',
                  'dataCenterInfo': {'name': 'MyOwn'}, 'metadata': {'a b': 'c', 'd': 'e'}, 'lastDirtyTimestamp': '7'}}""");
        String instance = "/eureka/apps/BILLING/b%201";
        String before = read(instance);
        String undo = save("billing") + "-n compat --service billing --with-ttl";
        node.http(200, "DELETE", instance, "");

        assertThat(node.run(3, undo + " --service BILLING --grants ci")).contains("lower case", "token:ci");
        node.run(0, undo);
        assertThat(read(instance)).isEqualTo(before);
        assertThat(read("/eureka/vips/invoices")).contains("b 1");
        node.http(200, "PUT", instance + "?lastDirtyTimestamp=7", "");
        assertThat(node.run(0, undo + " --overwrite")).isEqualTo("1 unchanged.\n");
        node.http(200, "DELETE", instance, "");
        node.http(404, "GET", instance, "");
    }

    @Test
    void theNodeRejectsInvalidDataAndCallersWithoutTheWholeNamespace() throws Exception {
        register("guarded", "queue", "q");
        node.run(0, "register queue --id native -n compat --ttl none");
        String undo = save("queue") + "-n compat --service queue";
        node.run(0, "deregister queue native -n compat");
        node.run(
                0,
                "token create narrow --allow register:compat/queue register:_consul.compat/* discover:*/* --out ~/narrow.token");
        assertThat(node.run(7, undo + " --token-file ~/narrow.token")).contains("register:compat/*");
        node.run(0, "instance queue native -n compat");
        List<ProtocolInstanceResource> saved = instancesIn(node.folder.resolve("queue.backup"), "guarded/");
        assertThat(saved).hasSize(2);

        try (RegistryClient narrow = node.clientWith("narrow.token")) {
            for (ProtocolInstanceResource instance : saved) {
                assertThatThrownBy(() -> new InstanceImporter(narrow).write(instance))
                        .isInstanceOf(AccessRefusedException.class);
                assertThatThrownBy(() -> new InstanceImporter(node.client).write(instance))
                        .isInstanceOf(InstanceExistsException.class);
                String valid = instance.document();
                for (String document : List.of(
                        "",
                        "null",
                        "{}",
                        "[",
                        valid.replace("guarded", "other"),
                        valid.replace("\"r1\"", "null"),
                        valid.replace("\"passing\":1", "\"passing\":0"),
                        valid.replace("\"copied\":false", "\"copied\":true"),
                        valid.replace("127.0.0.7", "a b"),
                        valid.replace("\"added\":true", "\"definition\":\"{\""))) {
                    for (String protocol : List.of("consul", "eureka", "eureka-peer")) {
                        assertThatThrownBy(() -> new InstanceImporter(node.client)
                                        .write(new ProtocolInstanceResource(instance.spec(), protocol, document, 0)))
                                .isInstanceOfSatisfying(
                                        RegistryException.class,
                                        error -> assertThat(error.reason())
                                                .as(document)
                                                .isEqualTo(ErrorReason.INVALID_FIELD));
                    }
                }
            }
        }
    }

    private static List<ProtocolInstanceResource> instancesIn(Path backup, String idPart) throws IOException {
        List<ProtocolInstanceResource> found = new ArrayList<>();
        BackupResourceReader.read(backup, BackupFileVerifier.verify(backup), Instant.EPOCH, entry -> {
            if (entry.resource() instanceof ProtocolInstanceResource resource
                    && resource.id().name().contains(idPart)) {
                found.add(resource);
            }
        });
        return found;
    }

    private void register(String host, String service, String id) throws Exception {
        node.http(200, "PUT", "/v1/catalog/register", """
                {'Node': '%s', 'Address': '127.0.0.7', 'NodeMeta': {'rack': 'r1'}, 'TaggedAddresses': {'wan': '127.0.0.9'},
                 'Service': {'Service': '%s', 'ID': '%s', 'Port': 5432, 'Tags': ['z', 'urlprefix-/a strip=/a'], 'Meta': {'v': '1'}},
                 'Checks': [{'CheckID': 'disk', 'Status': 'warning'}, {'CheckID': 'sql', 'ServiceID': '%s', 'Status': 'passing', 'Notes': 'n'}]}
                """.formatted(host, service, id, id));
    }

    /** Saves a backup, and returns the start of the command that imports it. */
    private String save(String name) {
        node.run(0, "backup save ~/" + name + ".backup");
        return "backup import ~/" + name + ".backup ";
    }

    /** Returns a response without its revisions. */
    private String read(String path) throws Exception {
        return node.http(200, "GET", path, "").replaceAll("Index\":\\d+", "").strip();
    }
}
