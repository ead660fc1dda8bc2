package io.serviceregistry.node.eureka;

import static io.serviceregistry.node.eureka.TestedEureka.spec;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.config.ServerUrl;
import io.serviceregistry.node.core.command.ClearOverride;
import io.serviceregistry.node.core.command.SetClosed;
import io.serviceregistry.node.core.model.OverrideScope;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.eureka.EurekaClient.Answer;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.Fixtures;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the registry as a replication peer of a Eureka server, round by round. */
class ReplicationTest {
    @AutoClose
    private final TestedEureka door = new TestedEureka();

    private final EurekaClient client = door.client;

    @AutoClose
    private final PlayedEureka eureka = new PlayedEureka();

    private final PeerLink link =
            new PeerLink(new EurekaPeer(ServerUrl.parse("eureka.peers", eureka.url())), door.local);

    @BeforeEach
    void connect() {
        door.tellPeers = link::tell;
    }

    @Test
    void aBatchTakesEffectInOrderAndNothingOfItGoesBack() {
        assertThat(replicate("Heartbeat a 100", "Register a 100", "Wrong a 0", "Heartbeat a 100", "StatusUpdate a 100"))
                .containsExactly("404", "200", "400", "200", "200");
        assertThat(door.shown("ORDERS/a")).isEqualTo("DOWN DOWN");
        link.turn();
        replicate("DeleteStatusOverride a 100");
        assertThat(door.shown("ORDERS/a")).isEqualTo("DOWN UNKNOWN");
        turnAfter(60);
        assertThat(replicate("Cancel a null", "Cancel a null")).containsOnly("200");
        door.leadingTerm.set(2);
        link.turn();
        assertThat(door.find("orders/a")).isEmpty();
        assertThat(eureka.calls()).isEmpty();
    }

    @Test
    void aBatchIsAskedForAgainWithoutAMajority() {
        door.node.barrier = failedFuture(new NoQuorumException("alone"));
        assertThat(batch("Register a 100").status()).isEqualTo(503);
    }

    @Test
    void theFirstCopyTakesTheLivingThatAreNotKnownHere() {
        client.register("ORDERS/here", "");
        replicate("Register cancelled 100", "Cancel cancelled null");
        door.apply(new SetClosed(true));
        List.of("ORDERS/new", "ORDERS/cancelled", "NO NAME/x").forEach(path -> eureka.has(path, ""));
        eureka.has("ORDERS/here", "'lastDirtyTimestamp': 200");
        eureka.has("ORDERS/broken", "'hostName': null");
        eureka.has("ORDERS/echo", "'metadata': {'registry.cluster': 'local'}");
        eureka.instances.put("dead", EurekaClient.instance("ORDERS/dead", ""));
        eureka.away = true;
        link.turn();
        eureka.away = false;
        turnAfter(600);
        assertThat(door.local
                        .view()
                        .instances(any -> true)
                        .map(view -> view.instance().key().instanceId()))
                .containsExactly("here", "new");
        assertThat(door.stored("orders/here").origin().door()).isEqualTo("eureka");
    }

    @Test
    void instancesOfAllDoorsAreRegisteredRenewedOverriddenAndCancelled() {
        client.register("ORDERS/a", "'leaseInfo': {'renewalIntervalInSecs': 5}");
        door.register(spec("billing/b"));
        link.turn();
        assertThat(eureka.calls()).contains("Register a", "Register b");
        turnAfter(5);
        assertThat(eureka.calls()).containsExactly("Heartbeat a");

        eureka.instances.clear();
        turnAfter(25);
        assertThat(eureka.instances).containsOnlyKeys("a", "b");

        door.apply(Fixtures.override("billing/b", Status.DRAINING));
        link.turn();
        assertThat(eureka.statuses).containsEntry("BILLING/b", "OUT_OF_SERVICE");
        door.apply(new ClearOverride(OverrideScope.of(Fixtures.key("billing/b"))));
        link.turn();
        assertThat(eureka.statuses).containsEntry("BILLING/b", "UP");

        eureka.away = true;
        client.status("DELETE", "/apps/ORDERS/a");
        link.turn();
        eureka.away = false;
        link.turn();
        assertThat(eureka.instances).containsOnlyKeys("b");
    }

    @Test
    void anOverrideTakesOutNoOtherServiceWithTheSameInstanceId() {
        door.register(spec("billing/a"));
        client.register("STOCK/a", "");
        replicate("Register a 100");
        for (String app : List.of("BILLING", "STOCK", "ORDERS")) {
            client.status("PUT", "/apps/" + app + "/a/status?value=OUT_OF_SERVICE");
            link.turn();
            turnAfter(30);
            assertThat(eureka.overrides).isEmpty();
            assertThat(eureka.statuses)
                    .containsKey(app + "/a")
                    .allSatisfy((path, status) ->
                            assertThat(status).isEqualTo(path.startsWith(app) ? "OUT_OF_SERVICE" : "UP"));
            client.status("DELETE", "/apps/" + app + "/a/status?value=UP");
            link.turn();
            assertThat(eureka.statuses.values()).containsOnly("UP");
        }
    }

    @Test
    void anOverrideThatWasSetAtEurekaIsKeptAndLeavesNoTraceOnOtherServices() {
        replicate("Register a 100", "StatusUpdate a 100");
        eureka.overrides.put("a", "DOWN");
        door.register(spec("billing/a"));
        link.turn();
        assertThat(eureka.overrides).containsKey("a");

        eureka.overrides.clear();
        replicate("DeleteStatusOverride a 100");
        link.turn();
        assertThat(eureka.statuses).containsEntry("BILLING/a", "UP");
    }

    @Test
    void anOverrideFollowsItsClientBackToEureka() {
        client.register("ORDERS/a", "");
        client.status("PUT", "/apps/ORDERS/a/status?value=OUT_OF_SERVICE");
        link.turn();
        replicate("Heartbeat a 100");
        link.turn();
        assertThat(eureka.overrides).containsEntry("a", "OUT_OF_SERVICE");
    }

    @Test
    void aNewLeaderSendsWhatTheFormerOneDidNot() {
        client.register("ORDERS/a", "");
        link.turn();
        door.leadingTerm.set(0);
        client.status("DELETE", "/apps/ORDERS/a");
        client.register("ORDERS/b", "");
        link.turn();
        assertThat(eureka.instances).containsOnlyKeys("a");
        door.leadingTerm.set(3);
        link.turn();
        assertThat(eureka.instances).containsOnlyKeys("b");
    }

    @Test
    void anOldCancelChangesNothingHereAndIsMadeGoodThere() {
        door.leadingTerm.set(0);
        replicate("Register moved 50", "Register copy 100");
        client.register("ORDERS/moved", "");
        door.register(spec("orders/native"));
        long revision = door.revision();
        assertThat(replicate("Heartbeat moved 50", "Heartbeat native 50")).containsOnly("409");
        replicate(
                "Register moved 50", "Cancel moved null", "Cancel copy 50", "Register native 50", "Cancel native null");
        assertThat(door.revision()).isEqualTo(revision);
        link.turn();
        assertThat(eureka.instances).containsOnlyKeys("moved", "native");
    }

    @Test
    void aCancelFromHereSparesWhoHasMovedBack() {
        client.register("ORDERS/a", "");
        link.turn();
        client.status("DELETE", "/apps/ORDERS/a");
        eureka.has("ORDERS/a", "'lastDirtyTimestamp': 200");
        link.turn();
        assertThat(eureka.instances).containsOnlyKeys("a");
    }

    @Test
    void anInstanceBelongsToTheSideThatGetsItsHeartbeats() {
        replicate("Register a 100");
        client.status("PUT", "/apps/ORDERS/a?lastDirtyTimestamp=100");
        link.turn();
        assertThat(eureka.calls()).contains("Register a");
        replicate("Heartbeat a 100");
        turnAfter(60);
        assertThat(eureka.calls()).isEmpty();
    }

    @Test
    void whatAClientDoesToACopyReachesItsServer() {
        replicate("Register a 100");
        client.status("PUT", "/apps/ORDERS/a/status?value=OUT_OF_SERVICE");
        link.turn();
        turnAfter(60);
        assertThat(eureka.calls()).containsExactly("StatusUpdate a", "Register a");
        client.status("DELETE", "/apps/ORDERS/a");
        link.turn();
        assertThat(eureka.instances).isEmpty();
    }

    @Test
    void aRegistrationThatWasAskedForBeforeTheCancelBringsNobodyBack() {
        replicate("Heartbeat a 100", "Cancel a null", "Register a 100");
        assertThat(door.find("orders/a")).isEmpty();
        replicate("Register a 101");
        assertThat(door.find("orders/a")).isPresent();
    }

    @Test
    void ofItsOwnRecordTheRegistryTakesBackTheMetadataAlone() {
        EurekaClient peer = client.with(EurekaPeer.REPLICATION, "true");
        String echo = "'overriddenStatus': 'DOWN', 'metadata': {'registry.cluster': 'local', 'k': 'v'}";
        client.register("ORDERS/a", "");
        peer.register("ORDERS/a", echo);
        peer.register("ORDERS/gone", echo);
        assertThat(door.shown("ORDERS/a")).isEqualTo("UP UNKNOWN");
        assertThat(door.stored("orders/a").metadata()).containsOnlyKeys("k");
        assertThat(door.find("orders/gone")).isEmpty();

        replicate("Heartbeat gone 100");
        peer.register("ORDERS/gone", echo);
        assertThat(door.find("orders/gone"))
                .as("its client sends heartbeats to the peer")
                .isPresent();
    }

    @Test
    void aRefusedRecordKeepsNoOtherOutAndIsSentAgain() {
        client.register("ORDERS/a", "");
        link.turn();
        eureka.unreadable = "odd";
        client.status("PUT", "/apps/ORDERS/a/metadata?odd=1");
        client.register("ORDERS/b", "");
        link.turn();
        assertThat(eureka.instances).containsOnlyKeys("a", "b");
        eureka.unreadable = "nothing";
        turnAfter(30);
        assertThat(eureka.instances.toString()).contains("odd");
    }

    @Test
    void aRegistrationWithoutAnAnswerIsRenewedAndCancelled() {
        eureka.slow = "Register";
        client.register("ORDERS/a", "");
        client.register("ORDERS/b", "");
        link.turn();
        client.status("DELETE", "/apps/ORDERS/a");
        turnAfter(30);
        assertThat(eureka.calls()).contains("Cancel a", "Heartbeat b");
    }

    @Test
    void anInstanceOfAnotherDoorReplacesTheRecordThatItsIdHadAtEureka() {
        eureka.has("ORDERS/a", "");
        door.register(spec("orders/a"));
        link.turn();
        turnAfter(30);
        assertThat(eureka.instances.toString()).contains("10.0.0.8");
    }

    private void turnAfter(int seconds) {
        door.node.clock.advance(Duration.ofSeconds(seconds));
        link.turn();
    }

    private List<String> replicate(String... calls) {
        return batch(calls).all("statusCode");
    }

    /** Sends a replication batch to the registry. Each call is an action, an instance id and a timestamp, separated by spaces. */
    private Answer batch(String... calls) {
        List<JsonNode> list = Stream.of(calls)
                .map(call -> call.split(" ", 3))
                .map(words -> EurekaClient.parse(
                        "{'action': '%s', 'appName': 'ORDERS', 'id': '%s', 'lastDirtyTimestamp': %s, 'status': 'DOWN', 'instanceInfo': %s}"
                                .formatted(
                                        words[0],
                                        words[1],
                                        words[2],
                                        EurekaClient.instance(
                                                "ORDERS/" + words[1], "'lastDirtyTimestamp': " + words[2]))))
                .toList();
        return client.send("POST", "/peerreplication/batch/", "{\"replicationList\":" + list + '}');
    }
}
