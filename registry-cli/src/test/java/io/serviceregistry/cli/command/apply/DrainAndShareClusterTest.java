package io.serviceregistry.cli.command.apply;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.client.Drain;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.TrafficShift;
import io.serviceregistry.client.WeightScope;
import io.serviceregistry.node.testkit.Shared;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Drains instances and shifts traffic on a real node, and imports the overrides from a backup. */
class DrainAndShareClusterTest {
    private final SharedSecureNode node;

    DrainAndShareClusterTest(@Shared SharedSecureNode node) {
        this.node = node;
    }

    @Test
    void aDrainThatEmptiesAServiceAsksAPersonAndStopsAScript() {
        register("d1", "web", "a", "x");
        register("d1", "web", "b", "y");
        register("d1", "ledger", "a", "x");
        register("d2", "web", "a", "x");
        assertThat(serving("d1", "ledger")).containsExactly("a");
        String drain = "drain -n d1 --zone x";

        assertThat(node.run(0, drain + " --dry-run"))
                .containsPattern("d1/ledger +1 +0 +.*ana")
                .contains("d2 (1)")
                .doesNotContain("d1/web");
        assertThat(node.run(1, drain)).contains("nothing was changed", "--yes");
        assertThat(node.execute(1, drain, "\n").err()).contains("Continue?");
        node.execute(0, drain + " --except ledger", "");
        assertThat(serving("d1", "ledger")).containsExactly("a");
        assertThat(serving("d1", "web")).containsExactly("b");

        node.execute(0, drain, " Yes\r\n");
        assertThat(serving("d1", "ledger")).isEmpty();
        node.run(0, "un" + drain);
        assertThat(node.execute(0, drain + " --yes").err()).contains("no healthy instance in d1/ledger");
        assertThat(serving("d1", "ledger")).isEmpty();
    }

    @Test
    void aDrainThatPromotesACanaryWarnsAndIsReportedUntilItEnds() throws Exception {
        node.run(0, "register pay -n d7 --id old --ttl 1h --zone x --meta version=1");
        node.run(0, "register pay -n d7 --id new --ttl 1h --zone y --meta version=2");
        assertThat(node.execute(0, "weight set pay -n d7 -l version=2 --share 20")
                        .err())
                .containsPattern("version=1 +50% +80% +-")
                .doesNotContain("Warning");
        String drain = "drain -n d7 --zone x";
        String series = "registry_service_share_exceeded{service_name=\"pay\",service_namespace=\"d7\"} 1";

        assertThat(node.run(0, drain + " --dry-run")).containsPattern("d7/pay +version=2 +20% +100% +20%");
        assertThat(node.run(0, drain + " --dry-run --output json"))
                .containsIgnoringWhitespaces(
                        "\"before_percent\":20.0,\"after_percent\":100.0,\"target_percent\":20.0,\"exceeds_target\":true");
        node.run(0, "token create d7 --allow operate:d7/* --out ~/d7.token");
        for (String command : List.of(drain, "weight set pay -n d7 -l version=2 --share 0")) {
            assertThat(node.run(0, command + " --dry-run --token-file ~/d7.token"))
                    .contains("other instances")
                    .doesNotContain("version=1");
        }

        assertThat(node.execute(0, drain).err()).contains("version=2 of d7/pay with 100% of the calls");
        assertThat(serving("d7", "pay")).containsExactly("new");
        assertThat(node.http(200, "GET", "/metrics", "")).contains(series);
        node.run(0, "un" + drain);
        assertThat(node.http(200, "GET", "/metrics", "")).doesNotContain(series);
    }

    @Test
    void anUnsetVariableDrainsNothing() throws Exception {
        register("d6", "web", "a", "x");

        node.http(400, "POST", "/v1/overrides:drain", "{'group': {'namespace': 'd6', 'service': 'web', 'host': ''}}");
        assertThat(node.run(2, "drain -n d6 --service web --host=")).contains("--host is empty");
        assertThat(node.run(2, "drain -n d6 --zone x --except db,")).contains("an empty name");

        assertThat(serving("d6", "web")).containsExactly("a");
    }

    @Test
    void aListOfUnsetVariablesDoesNotSelectAllServices() {
        assertThat(node.run(2, "federation invite other -n d6 --service , --out ~/d6.invite"))
                .contains("--service has only commas");
    }

    @Test
    void concurrentConditionalDrainsLeaveExactlyOneInstance() {
        List<String> ids = List.of("a", "b", "c", "d", "e", "f");
        ids.forEach(id -> register("d3", "web", id, ""));

        List<CompletableFuture<Boolean>> drains = ids.stream()
                .map(id -> node.client
                        .async()
                        .drain(Drain.of(InstanceSelection.in("d3").withHost(id + ".d3")))
                        .handle((effect, failure) -> failure == null))
                .toList();

        assertThat(drains).map(CompletableFuture::join).containsOnlyOnce(false);
        assertThat(serving("d3", "web")).hasSize(1);
    }

    @Test
    void aHostIsDrainedInAllNamespacesUntilSomeTimeAfterItsLastInstance() throws Exception {
        assertThat(node.run(0, "drain --host A.d4 --except d4/db")).contains("4h after its last instance");
        assertThat(node.run(0, "override list -n d4")).containsPattern("a.d4 .* in (4h|3h)");
        register("d4", "web", "a", "");
        register("d4", "db", "a", "");
        assertThat(serving("d4", "web")).isEmpty();
        eventually()
                .untilAsserted(() ->
                        assertThat(node.run(0, "override list -n d4")).containsPattern("a.d4 .* operator:ana +- "));
        node.run(0, "backup save ~/occupied.backup");
        node.run(0, "undrain --host a.d4");
        node.run(0, "backup import ~/occupied.backup -n * --overrides host:a.d4");
        assertThat(node.http(200, "GET", "/v1/overrides", "")).containsPattern("vacant_millis\\W+14400000");

        node.run(0, "drain --host a.d4 --except d4/db --for 4h");
        node.run(0, "backup save ~/host.backup");
        node.run(0, "undrain -A --host a.d4");
        assertThat(serving("d4", "web")).containsExactly("a");

        node.run(0, "backup import ~/host.backup -n * --overrides host:a.d4");
        assertThat(node.run(0, "override list -n d4")).contains("all namespaces on host a.d4 except d4/db", "in 3h");
        assertThat(serving("d4", "db")).containsExactly("a");
        node.run(0, "undrain --host a.d4");
    }

    @Test
    void aZoneIsDrainedInAllNamespacesUnlessOneIsNamed() throws Exception {
        for (String namespace : List.of("d8", "d9")) {
            register(namespace, "web", "a", "z8");
            register(namespace, "web", "b", "other");
        }
        node.run(0, "token create d8 --allow operate:d8/* --out ~/d8.token");

        assertThat(node.run(7, "drain --zone z8 --token-file ~/d8.token")).contains("unless you pass --namespace");
        assertThat(node.run(2, "REGISTRY_NAMESPACE=d8 drain --zone z8")).contains("also serve in d9 (1)");
        assertThat(serving("d8", "web")).containsExactly("a", "b");

        assertThat(node.run(0, "drain --zone z8 --except db")).contains("all namespaces in zone z8 except default/db");
        assertThat(serving("d8", "web")).containsExactly("b");
        assertThat(serving("d9", "web")).containsExactly("b");
        node.http(200, "POST", "/v1/overrides:undrain", "{'group': {'zone': 'z8'}}");
        assertThat(serving("d9", "web")).containsExactly("a", "b");

        node.run(0, "drain --zone z8 -n default");
        assertThat(node.run(0, "undrain --zone z8")).contains("default");
        node.run(3, "undrain --zone z8");
    }

    @Test
    void aShareFollowsTheScalingAndAnEditKeepsItsReasonAndExpiry() {
        register("d5", "web", "old", "1");
        register("d5", "web", "new", "2");
        String set = "weight set web -n d5 -l zone=2 --share ";
        node.run(0, set + "20 --for 2h --reason release");
        register("d5", "web", "old2", "1");
        eventually()
                .untilAsserted(
                        () -> assertThat(node.run(0, "weight show web -n d5")).containsPattern("new .* 20.0%"));

        node.run(0, set + "100");
        assertThat(serving("d5", "web")).containsExactly("new");
        node.run(0, set + "0");
        assertThat(serving("d5", "web")).containsExactly("old", "old2");
        assertThat(node.run(0, "weight list -n d5")).contains(" 0%", "in 1h", "release");
        assertThatThrownBy(() -> node.client.shiftTraffic(
                        TrafficShift.toShare(WeightScope.service("d5", "web").withSelector("zone=1"), 0)))
                .hasMessageContaining("without a healthy instance");

        assertThat(node.run(0, set + "50 --for never")).contains("50.0%").doesNotContain("ends");
    }

    private void register(String namespace, String service, String id, String zone) {
        node.run(
                0,
                "register %s -n %s --id %s --ttl 1h --endpoint http://%3$s.%2$s".formatted(service, namespace, id)
                        + (zone.isEmpty() ? "" : " --zone " + zone));
    }

    private List<String> serving(String namespace, String service) {
        return node.client
                .allInstances(ServiceQuery.of(service).inNamespace(namespace))
                .map(instance -> instance.key().instanceId())
                .toList();
    }
}
