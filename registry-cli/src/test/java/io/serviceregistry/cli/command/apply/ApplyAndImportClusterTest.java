package io.serviceregistry.cli.command.apply;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.serviceregistry.cli.apply.ChangePlanner;
import io.serviceregistry.cli.apply.ChangeWriter;
import io.serviceregistry.cli.apply.LiveResourceReader;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.apply.PlannedChange;
import io.serviceregistry.cli.apply.file.ApplyFileReader;
import io.serviceregistry.cli.apply.file.ApplyFiles;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.client.lock.RegistrySession;
import io.serviceregistry.node.testkit.Shared;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests {@code apply}, {@code export} and {@code backup import} against one real node with TLS and access control. */
class ApplyAndImportClusterTest {

    private final SharedSecureNode node;
    private final Path folder;
    private final RegistryClient client;

    ApplyAndImportClusterTest(@Shared SharedSecureNode node) {
        this.node = node;
        this.folder = node.folder;
        this.client = node.client;
    }

    @Test
    void aRotatedTokenKeepsItsNewSecretWithOrWithoutTheOldHashInItsEntry() throws IOException {
        String hash = "token-hash: " + Token.generate("turned").hash() + ", ";
        String entry = "grants: [{who: 'token:turned', %sallow: 'discover:%s'}]";
        apply(0, "turned", entry.formatted(hash, "a"), "");
        run(0, "token rotate turned --overlap 0s --out ~/turned.token");

        assertThat(apply(0, "turned", entry.formatted(hash, "b"), "")).contains("1 updated");
        assertThat(apply(0, "turned", entry.formatted("", "c"), "")).contains("1 updated");
        assertThat(run(0, "whoami --token-file ~/turned.token")).contains("discover:default/c");
    }

    @Test
    void pruningKeepsATokenOnceItsHashHasBeenRemovedFromItsEntry() throws IOException {
        String entry = "grants: [{who: 'token:renewed', %sallow: 'discover:a'}]";
        apply(
                0,
                "renewed",
                entry.formatted("token-hash: " + Token.generate("renewed").hash() + ", "),
                "");
        run(0, "token rotate renewed --overlap 0s --out ~/renewed.token");
        apply(0, "renewed", entry.formatted(""), "");
        assertThat(apply(0, "renewed", entry.formatted(""), "")).isEqualTo("1 unchanged.\n");

        assertThat(apply(0, "renewed", "", "--prune --allow-empty")).contains("--prune-tokens");

        apply(0, "renewed", entry.formatted(""), "");
        assertThat(run(0, "whoami --token-file ~/renewed.token")).contains("discover:default/a");
    }

    @Test
    void aSecondRunChangesNothingAndPruningDeletesOnlyItsOwnResources() throws IOException {
        Token token = Token.generate("shop");
        Files.writeString(folder.resolve("shop.token"), token.text());
        String files = """
                services: [{service: db, id: a, namespace: shop}, {service: db, id: b, namespace: shop}]
                keys: [{key: shop/a, value: secret}, {key: shop/b, value: b}]
                grants: [{who: "token:shop", token-hash: %s, allow: "discover:shop/*"}]
                """.formatted(token.hash());
        assertThat(apply(0, "shop", files, "--dry-run")).contains("5 to create").doesNotContain("secret");
        assertThat(apply(0, "shop", files, "")).contains("5 created");
        assertThat(apply(0, "shop", files, "--prune")).isEqualTo("5 unchanged.\n");
        run(0, "discover db -n shop --token-file ~/shop.token");
        assertThat(apply(1, "shop", files.replace(token.hash(), "a".repeat(64)), ""))
                .contains("another or an unknown secret");

        client.kv()
                .transaction()
                .put(
                        "shop/copy",
                        new byte[0],
                        client.kv().get("shop/a").orElseThrow().flags())
                .commit();
        run(0, "kv put shop/b rewritten");
        run(0, "register db --id b -n shop --ttl none");
        apply(0, "neighbor", """
                keys: {key: shop/c, value: c}
                services: {service: db, id: c, namespace: shop}
                grants: {who: "jwt:c", allow: none}
                """, "");

        assertThat(apply(2, "shop", "", "--prune")).contains("--allow-empty");
        assertThat(apply(0, "shop", "", "--prune --allow-empty").lines())
                .containsExactly(
                        "delete key default/shop/a",
                        "delete instance shop/db/a",
                        "delete grant token:shop",
                        "3 deleted.");
        assertThat(client.kv().list("shop/")).map(StoredKey::key).containsExactly("shop/b", "shop/c", "shop/copy");
        run(3, "instance db a -n shop");
        run(7, "discover db -n shop --token-file ~/shop.token");
    }

    @Test
    void aQuotaIsExportedAndAppliedBeforeTheDataThatNeedsIt() throws IOException {
        var oneByte = SetQuotaRequest.newBuilder()
                .setNamespace("limited")
                .setMaxSizeBytes(1)
                .build();
        AdminCalls.of(client).call(QuotaServiceGrpc.getSetQuotaMethod(), oneByte);
        String files = """
                quotas: {namespace: limited, max-instances: 5, max-size: 1.5MB}
                keys: {key: a, namespace: limited, value: a}
                """;
        assertThat(apply(1, "limited", files, "")).contains("quota limited: this set");
        assertThat(apply(0, "limited", files, "--adopt")).contains("1 created, 1 updated");
        assertThat(apply(0, "limited", files, "--dry-run --fail-on-drift")).contains("2 unchanged");
        assertThat(apply(2, "limited", files.replace(": 5", ": 0"), "")).contains("omit it for no limit");

        run(0, "export ~/limited-export --set limited -n limited");
        run(0, "quota clear limited");
        assertThat(run(0, "apply -f ~/limited-export/quotas.yaml --set limited"))
                .contains("create quota limited", "max-instances: 5", "max-size: 1536KB");
    }

    @Test
    void aClaimIsAppliedExportedAndImportedWhetherOrNotItsInstanceHoldsTheTag() throws IOException {
        run(0, "register pg --id a -n claims --ttl none --exclusive-tag primary");
        String files = "services: [{service: pg, id: b, namespace: claims, exclusive-tag: primary},"
                + " {service: pg, id: c, namespace: claims, tag: primary}]";
        apply(0, "claims", files, "");
        assertThat(apply(0, "claims", files, "")).isEqualTo("2 unchanged.\n");
        assertThat(run(0, "discover pg -n claims"))
                .containsPattern("(?m)^a .*primary \\(exclusive\\)")
                .containsPattern("(?m)^b .*primary \\(waiting\\)")
                .containsPattern("(?m)^c .*primary \\(withheld\\)");

        run(0, "export ~/claims-export --set claims -n claims");
        assertThat(Files.readString(folder.resolve("claims-export/services.yaml"))
                        .lines())
                .filteredOn(line -> line.contains("tags:"))
                .map(line -> line.strip().split(":", 2)[0])
                .containsExactly("exclusive-tags", "exclusive-tags", "tags");

        run(0, "backup save ~/claims.backup");
        run(0, "deregister pg a -n claims");
        run(0, "backup import ~/claims.backup -n claims --service pg");
        assertThat(run(0, "discover pg -n claims")).containsPattern("(?m)^a .*primary \\(waiting\\)");

        assertThat(apply(0, "claims", files.replace("exclusive-tag: primary", "tag: other"), ""))
                .contains("1 updated");
        assertThat(run(0, "discover pg -n claims")).containsPattern("(?m)^a .*primary \\(exclusive\\)");
        assertThat(apply(
                        2,
                        "claims",
                        "services: {service: pg, endpoint: 'tcp://192.0.2.1:1', check: {tcp: '', tag: a}}",
                        ""))
                .contains("only an agent");
    }

    @Test
    void pruningRejectsInputThatMayBeIncomplete() throws IOException {
        Files.createDirectory(folder.resolve("part"));
        assertThat(run(2, "apply -f ~/part --set part --prune --allow-empty")).contains("has no files");
        Files.writeString(folder.resolve("part/more.yaml.txt"), "");
        assertThat(apply(2, "part", "keys: {key: part, value: a}", "--prune")).contains("more.yaml.txt: is not read");
        assertThat(run(2, "apply -f ~/part/all.yaml --prune")).contains("needs the directory");
        Files.writeString(
                Files.createDirectory(folder.resolve("part/db")).resolve("db.yaml"), "keys: {key: db, value: a}");
        assertThat(run(2, "apply -f ~/part/db --set part --prune")).contains("needs the top directory");
    }

    @Test
    void pruningKeepsTheCallersOwnAdminGrant() throws IOException {
        run(0, "token create pruner --allow admin --out ~/pruner.token");
        apply(0, "pruner", "grants: {who: 'token:pruner', allow: [admin]}", "--adopt");
        assertThat(apply(0, "pruner", "", "--prune --allow-empty --token-file ~/pruner.token"))
                .contains("prune it with another token");
        assertThat(apply(0, "pruner", "", "--prune --allow-empty --prune-tokens"))
                .contains("delete grant token:pruner");
    }

    @Test
    void anImportDoesNotUndoAnAdoption() throws IOException {
        apply(0, "former", "keys: {key: adopted, value: a}", "");
        run(0, "backup save ~/adopted.backup");
        apply(0, "adopter", "keys: {key: adopted, value: b}", "--adopt");
        assertThat(run(0, "backup import ~/adopted.backup --keys adopted --overwrite"))
                .contains("has adopted it");
        assertThat(run(0, "kv get adopted")).isEqualTo("b");
    }

    @Test
    void aConflictOrAMissingPermissionPreventsAllWrites() throws IOException {
        run(0, "token create team --allow kv-read,kv-write:team/* discover:team/* --out ~/team.token");
        String team = "--token-file ~/team.token --prune";
        String keys = "keys: [{key: a, namespace: team, value: a}, {key: b, namespace: team, value: b}]\n";
        String service = "services: {service: web, id: w, namespace: team}";
        assertThat(apply(7, "team", keys + service, team)).contains("register:team/web");
        run(0, "kv put b manual -n team");
        assertThat(apply(1, "team", keys, team)).contains("all.yaml:2: key team/b", "--adopt");
        run(0, "register web --id w -n team --ttl 1h");
        assertThat(apply(1, "team", keys + service, "--adopt")).contains("it has a TTL");
        assertThat(client.kv("team").get("a")).isEmpty();

        assertThat(apply(0, "team", keys, team + " --adopt")).contains("1 created, 1 updated");
        assertThat(apply(1, "rival", keys, "")).contains("another set owns it");
    }

    @Test
    void checksAndTheirSecretHeadersSurviveUpdatesExportsAndImports() throws IOException {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(
                    "right".equals(exchange.getRequestHeaders().getFirst("X-Key")) ? 200 : 403, -1);
            exchange.close();
        });
        server.start();
        InstanceKey key = new InstanceKey("probed", "web", "w");
        Supplier<Instance> instance = () -> client.getInstance(key).instance();
        try {
            String files = """
                    services:
                      - service: web
                        id: w
                        namespace: probed
                        endpoint: main=http://127.0.0.1:%d
                        checks: [{http: /health, interval: 1s, timeout: 10s, headers: {X-Key: right}}, {tcp: , interval: 1s}]
                    """.formatted(server.getAddress().getPort());
            apply(0, "probed", files.replace("right", "wrong"), "");
            long lease = instance.get().leaseId();
            assertThat(apply(0, "probed", files, "")).contains("header values", "1 updated");
            assertThat(apply(0, "probed", files, "")).isEqualTo("1 unchanged.\n");
            assertThat(apply(0, "probed", files + "    weight: 5", "")).contains("- weight: 100", "+ weight: 5");
            assertThat(instance.get().leaseId()).isEqualTo(lease);

            run(0, "export ~/exported --set probed -n probed --service web");
            client.update(InstanceUpdate.of(key).withWeight(9));
            assertThat(run(0, "apply -f ~/exported")).contains("1 updated");
            run(0, "backup save ~/probed.backup");
            client.deregister(key);
            assertThat(run(1, "apply -f ~/exported")).contains("replace (hidden)");
            run(0, "backup import ~/probed.backup -n probed --service web");
            eventually()
                    .untilAsserted(() -> assertThat(instance.get().healthy()).isTrue());

            client.update(InstanceUpdate.of(key).withStatus(ReportedStatus.DRAINING));
            assertThat(apply(0, "probed", files + "    zone: east", "")).contains("+ zone: east");
            assertThat(instance.get().spec().status()).isEqualTo(ReportedStatus.DRAINING);
            client.deregister(key);
        } finally {
            server.stop(0);
        }
    }

    @Test
    void exportListsTheResourcesThatApplyMustNotTakeOver() {
        run(0, "register web --id plain -n mixed --ttl none");
        run(0, "register web --id node/web -n mixed --ttl none");
        client.register(InstanceSpec.of(new InstanceKey("mixed", "web", "reported"))
                .withLease(LeasePolicy.withoutTtl())
                .withChecks(List.of(new Check("disk", CheckStatus.PASSING))));

        assertThat(run(0, "export ~/mixed --set mixed -n mixed"))
                .contains("web/node/web: its id", "web/reported: the format cannot express its check disk");
        assertThat(folder.resolve("mixed/services.yaml"))
                .content()
                .contains("plain")
                .doesNotContain("node/", "reported");
        assertThat(run(0, "apply -f ~/mixed")).matches("[0-9]+ unchanged.\n");
        run(2, "export ~/mixed --set mixed");
    }

    @Test
    void importRestoresMissingResourcesAndKeepsNewerOnes() {
        IntStream.range(0, 40).forEach(number -> client.kv("undo").put("k/" + number, "old"));
        run(0, "register db --id static -n undo --ttl none");
        run(0, "register db --id leased -n undo --ttl 1h");
        run(0, "drain --service db -n undo --for 1h --yes");
        run(0, "backup save ~/undo.backup");
        assertThat(run(0, "backup inspect ~/undo.backup --list"))
                .containsPattern("undo +2 +1 +40")
                .containsPattern("key +undo +k/7 +yes");
        assertThat(run(0, "kv delete --prefix k/ -n undo --dry-run")).contains("key k/7", "would delete 40 keys");
        assertThat(run(0, "kv delete --prefix k/ -n undo")).contains("Deleted 40 keys");
        run(0, "deregister db static -n undo");
        run(0, "deregister db leased -n undo");
        run(0, "undrain --service db -n undo");
        run(0, "kv put k/7 new -n undo");

        String undo = "backup import ~/undo.backup -n undo --keys k/ --service db --overrides db";
        run(3, undo + " --service typo");
        assertThat(run(0, undo + " --dry-run --show-values")).contains("- value: new", "41 to create, 2 skipped");
        assertThat(run(0, undo)).contains("41 created, 2 skipped");
        assertThat(run(0, "instance db static -n undo")).contains("DRAINING");
        assertThat(run(0, "kv get k/7 -n undo")).isEqualTo("new");
        assertThat(run(0, undo + " --overwrite")).contains("1 updated, 41 unchanged, 1 skipped");
        assertThat(client.kv("undo").list("")).hasSize(40).map(StoredKey::text).containsOnly("old");
    }

    @Test
    void backupsOfAllReleasesCanBeImported() throws IOException {
        try (Stream<Path> files = Files.walk(Path.of("../registry-node/src/test/resources/released"))) {
            assertThat(files.filter(file -> file.endsWith("registry.backup")))
                    .isNotEmpty()
                    .allSatisfy(backup -> {
                        String command = "backup import " + backup
                                + " --service default/payments/overridden --overrides payments";
                        assertThat(run(0, command))
                                .contains("create instance default/payments/overridden", "create override");
                        assertThat(run(0, command + " --overwrite")).doesNotContain("created", "updated");
                        run(0, "deregister payments overridden");
                        run(0, "override clear payments overridden");
                    });
        }
    }

    @Test
    void deletionsAreCountedOnlyIfTheCallerMayReadThem() {
        try (RegistrySession session = client.locks("counted").openSession("worker", Duration.ofMinutes(5))) {
            client.kv("counted").putEphemeral("a", new byte[0], session);
            assertThat(run(0, "session close -n counted --dry-run " + session.id()))
                    .contains("key a");
            assertThat(run(0, "session close -n counted " + session.id())).contains("0 locks and 1 key");
        }
        run(0, "token create blind --allow kv-write:counted/* kv-read:counted/ab* --out ~/blind.token");
        String delete = "kv delete --prefix a -n counted --token-file ~/blind.token";
        assertThat(run(7, delete + " --dry-run")).contains("kv-read:counted/a*");
        assertThat(run(0, delete + " -o json")).contains("\"key_count\":null");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            keys: {key: NAME, value: VALUE} | kv put NAME theirs
            services: {service: NAME, id: a, zone: VALUE} | register NAME --id a --ttl none --zone theirs
            grants: {who: "jwt:NAME", allow: none, note: VALUE} | grant set jwt:NAME --allow none --note theirs
            """)
    void aWriteBetweenThePlanAndItsExecutionIsKept(String template, String otherWriter) throws IOException {
        for (String action : List.of("create", "update", "delete")) {
            String name = action + '-' + otherWriter.split(" ", 2)[0];
            String yaml = template.replace("NAME", name);
            apply(0, name, yaml, action.equals("create") ? "--dry-run" : "");
            ApplyFiles files = ApplyFileReader.read(node.write(name, yaml.replace("VALUE", "changed")), null);
            LiveResourceReader live = new LiveResourceReader(client);
            ChangePlanner planner = new ChangePlanner(live.current(files.resources()));
            List<PlannedChange> plan = action.equals("delete")
                    ? planner.prune(files.set(), Set.of())
                    : List.of(planner.apply(files.resources().get(0), files.set(), false));
            assertThat(plan.get(0).action()).hasToString(action);

            run(0, otherWriter.replace("NAME", name));
            List<ManagedResource> theirs = live.current(files.resources());

            assertThatThrownBy(() -> new ChangeWriter(client, live, new SystemCliClock()).write(plan, done -> {}))
                    .hasMessageContaining("another writer");
            assertThat(live.current(files.resources())).isEqualTo(theirs);
        }
    }

    @Test
    void aWeightOverrideIsImportedButNeverBecomesConfiguration() throws IOException {
        String files =
                "services: [{service: web, id: a, namespace: w}, {service: web, id: b, namespace: w, tags: [canary]}]";
        apply(0, "weights", files, "");
        assertThat(run(0, "weight set web -n w -l canary --share 20% --for 1h"))
                .contains(": 20% (ends in 1h)", "80.0%", "20.0%");
        assertThat(run(2, "weight set web -n w --weight 5")).contains("exactly one of ID");

        assertThat(apply(0, "weights", files, "")).isEqualTo("2 unchanged.\n");

        run(0, "backup save ~/weights.backup");
        assertThat(run(0, "weight clear web -n w -l canary")).contains("50.0%");
        run(0, "deregister web b -n w");
        run(0, "backup import ~/weights.backup -n w --overrides web --service web");
        assertThat(run(0, "weight list -n w")).contains("service w/web where canary", "20%", "in 59m");
        assertThat(run(0, "instance web b -n w")).contains("25, by override; declared 100");

        apply(0, "weights", files.replace("id: b", "id: b, weight: 25"), "");
        assertThat(run(0, "instance web b -n w")).contains("25, by override; declared 25");
        run(0, "weight set web -n w -l canary --weight 25");
        run(0, "register web --id c -n w --warmup 1h");
        assertThat(run(0, "weight show web -n w")).containsPattern("c +UP +100 +- +10% +7.4%");
    }

    private String apply(int exitCode, String set, String yaml, String options) throws IOException {
        return node.apply(exitCode, set, yaml, options);
    }

    private String run(int exitCode, String line) {
        return node.run(exitCode, line);
    }
}
