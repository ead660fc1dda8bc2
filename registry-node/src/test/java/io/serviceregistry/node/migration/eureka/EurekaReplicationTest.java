package io.serviceregistry.node.migration.eureka;

import static io.serviceregistry.node.protocol.eureka.EurekaApiFixture.spec;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.config.value.ServerUrl;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.migration.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.protocol.eureka.EurekaApiFixture;
import io.serviceregistry.node.protocol.eureka.EurekaRoutes;
import io.serviceregistry.node.protocol.eureka.EurekaTestClient;
import io.serviceregistry.node.protocol.eureka.EurekaTestClient.Response;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LogCapture;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the registry as a replication peer of a Eureka server, round by round. */
class EurekaReplicationTest {
    @AutoClose
    private final EurekaApiFixture api = new EurekaApiFixture();

    private final EurekaTestClient client = api.client;

    @AutoClose
    private final FakeEurekaServer eureka = new FakeEurekaServer();

    private final EurekaBridge replicator = new EurekaBridge(
            ServerUrl.parse("eureka.peers", eureka.url()),
            "default",
            new BridgeRegistryAccess("local", api.node.useCases, api.leaderTerm::get, api.node.clock));

    @BeforeEach
    void connect() {
        api.forwardToPeers = replicator::forward;
    }

    @Test
    void appliesABatchInOrderAndDoesNotReplicateItBack() {
        assertThat(replicate("Heartbeat a 100", "Register a 100", "Wrong a 0", "Heartbeat a 100", "StatusUpdate a 100"))
                .containsExactly("404", "200", "400", "200", "200");
        assertThat(api.listedStatus("ORDERS/a")).isEqualTo("DOWN DOWN");
        replicator.runRound();
        replicate("DeleteStatusOverride a 100");
        assertThat(api.listedStatus("ORDERS/a")).isEqualTo("DOWN UNKNOWN");
        runRoundAfter(60);
        assertThat(replicate("Cancel a null", "Cancel a null")).containsOnly("200");
        api.leaderTerm.set(2);
        replicator.runRound();
        assertThat(api.find("orders/a")).isEmpty();
        assertThat(eureka.calls()).isEmpty();
    }

    /** A Eureka server resends a batch only after a 503, and drops a call with any other error. */
    @Test
    void aBatchGets503WhileTheNodeIsOverloaded() {
        api.node.barrier = failedFuture(new TooManyWaitingReadsException(1));

        assertThat(batch("Register a 100").status()).isEqualTo(503);
    }

    @Test
    void aBatchGets503WithoutAQuorum() {
        api.node.barrier = failedFuture(new NoQuorumException("alone"));
        try (LogCapture log = new LogCapture(EurekaRoutes.class.getPackageName())) {
            assertThat(batch("Register a 100").status()).isEqualTo(503);
            assertThat(log.lines).isEmpty();
        }
    }

    @Test
    void logsOnceThatAReplicatedInstanceIsRejected() {
        String register = "Register " + "a".repeat(300) + " 100";
        try (LogCapture log = new LogCapture(EurekaRoutes.class.getPackageName())) {
            assertThat(replicate(register, "Register b 100", "Heartbeat c 100", register))
                    .containsExactly("400", "200", "404", "400");
            assertThat(log.lines).singleElement().asString().contains("Cannot copy", "aaa", "ORDERS", "too long");
        }
    }

    @Test
    void theInitialImportNamesEachApplicationThatItSkips() {
        eureka.addLiveInstance("ORDERS/a", "'hostName': null");
        eureka.addLiveInstance("BILLING/b", "'hostName': null");
        try (LogCapture log = new LogCapture(BridgeRegistryAccess.class.getPackageName())) {
            replicator.runRound();
            assertThat(log.lines).singleElement().asString().contains("ORDERS/a", "BILLING/b", "hostName");
        }
    }

    @Test
    void theInitialImportAddsOnlyLiveUnknownInstances() {
        client.register("ORDERS/here", "");
        replicate("Register cancelled 100", "Cancel cancelled null");
        api.apply(new SetClosed(true));
        List.of("ORDERS/new", "ORDERS/cancelled", "NO\tNAME/x").forEach(path -> eureka.addLiveInstance(path, ""));
        eureka.addLiveInstance("ORDERS/here", "'lastDirtyTimestamp': 200");
        eureka.addLiveInstance("ORDERS/broken", "'hostName': null");
        eureka.addLiveInstance("ORDERS/echo", "'metadata': {'registry.cluster': 'local'}");
        eureka.instances.put("dead", EurekaTestClient.instance("ORDERS/dead", ""));
        eureka.unavailable = true;
        replicator.runRound();
        eureka.unavailable = false;
        runRoundAfter(600);
        assertThat(api.view()
                        .instances(any -> true)
                        .map(view -> view.instance().key().instanceId()))
                .containsExactly("here", "new");
        assertThat(api.stored("orders/here").origin().protocol()).isEqualTo("eureka");
    }

    @Test
    void replicatesTheLifecycleOfInstancesOfAllProtocols() {
        client.register("ORDERS/a", "'leaseInfo': {'renewalIntervalInSecs': 5}");
        api.register(spec("billing/b"));
        replicator.runRound();
        assertThat(eureka.calls()).contains("Register a", "Register b");
        runRoundAfter(5);
        assertThat(eureka.calls()).containsExactly("Heartbeat a");

        eureka.instances.clear();
        runRoundAfter(25);
        assertThat(eureka.instances).containsOnlyKeys("a", "b");

        api.apply(Fixtures.override("billing/b", DeclaredInstanceStatus.DRAINING));
        replicator.runRound();
        assertThat(eureka.statuses).containsEntry("BILLING/b", "OUT_OF_SERVICE");
        api.apply(new ClearOverride(OverrideScope.of(Fixtures.key("billing/b"))));
        replicator.runRound();
        assertThat(eureka.statuses).containsEntry("BILLING/b", "UP");

        eureka.unavailable = true;
        client.status("DELETE", "/apps/ORDERS/a");
        replicator.runRound();
        eureka.unavailable = false;
        replicator.runRound();
        assertThat(eureka.instances).containsOnlyKeys("b");
    }

    @Test
    void anOverrideDoesNotAffectAnotherServiceWithTheSameInstanceId() {
        api.register(spec("billing/a"));
        client.register("STOCK/a", "");
        replicate("Register a 100");
        for (String app : List.of("BILLING", "STOCK", "ORDERS")) {
            client.status("PUT", "/apps/" + app + "/a/status?value=OUT_OF_SERVICE");
            replicator.runRound();
            runRoundAfter(30);
            assertThat(eureka.overrides).isEmpty();
            assertThat(eureka.statuses)
                    .containsKey(app + "/a")
                    .allSatisfy((path, status) ->
                            assertThat(status).isEqualTo(path.startsWith(app) ? "OUT_OF_SERVICE" : "UP"));
            client.status("DELETE", "/apps/" + app + "/a/status?value=UP");
            replicator.runRound();
            assertThat(eureka.statuses.values()).containsOnly("UP");
        }
    }

    @Test
    void keepsAnOverrideSetOnEurekaAndRestoresOtherServicesWhenItEnds() {
        replicate("Register a 100", "StatusUpdate a 100");
        eureka.overrides.put("a", "DOWN");
        api.register(spec("billing/a"));
        replicator.runRound();
        assertThat(eureka.overrides).containsKey("a");

        eureka.overrides.clear();
        replicate("DeleteStatusOverride a 100");
        replicator.runRound();
        assertThat(eureka.statuses).containsEntry("BILLING/a", "UP");
    }

    @Test
    void handsOverAnOverrideWhenItsClientReturnsToEureka() {
        client.register("ORDERS/a", "");
        client.status("PUT", "/apps/ORDERS/a/status?value=OUT_OF_SERVICE");
        replicator.runRound();
        replicate("Heartbeat a 100");
        replicator.runRound();
        assertThat(eureka.overrides).containsEntry("a", "OUT_OF_SERVICE");
    }

    @Test
    void aNewLeaderSendsTheChangesThatThePreviousOneMissed() {
        client.register("ORDERS/a", "");
        replicator.runRound();
        api.leaderTerm.set(0);
        client.status("DELETE", "/apps/ORDERS/a");
        client.register("ORDERS/b", "");
        replicator.runRound();
        assertThat(eureka.instances).containsOnlyKeys("a");
        api.leaderTerm.set(3);
        replicator.runRound();
        assertThat(eureka.instances).containsOnlyKeys("b");
    }

    @Test
    void ignoresAStaleCancellationAndRestoresTheInstanceOnEureka() {
        api.leaderTerm.set(0);
        replicate("Register moved 50", "Register copy 100");
        client.register("ORDERS/moved", "");
        api.register(spec("orders/native"));
        long revision = api.revision();
        assertThat(replicate("Heartbeat moved 50", "Heartbeat native 50")).containsOnly("409");
        replicate(
                "Register moved 50", "Cancel moved null", "Cancel copy 50", "Register native 50", "Cancel native null");
        assertThat(api.revision()).isEqualTo(revision);
        replicator.runRound();
        assertThat(eureka.instances).containsOnlyKeys("moved", "native");
    }

    @Test
    void doesNotCancelAnInstanceThatReturnedToEureka() {
        client.register("ORDERS/a", "");
        replicator.runRound();
        client.status("DELETE", "/apps/ORDERS/a");
        eureka.addLiveInstance("ORDERS/a", "'lastDirtyTimestamp': 200");
        replicator.runRound();
        assertThat(eureka.instances).containsOnlyKeys("a");
    }

    @Test
    void theSideThatReceivesHeartbeatsOwnsTheInstance() {
        replicate("Register a 100");
        client.status("PUT", "/apps/ORDERS/a?lastDirtyTimestamp=100");
        replicator.runRound();
        assertThat(eureka.calls()).contains("Register a");
        replicate("Heartbeat a 100");
        runRoundAfter(60);
        assertThat(eureka.calls()).isEmpty();
    }

    @Test
    void forwardsClientChangesOfACopyToEureka() {
        replicate("Register a 100");
        client.status("PUT", "/apps/ORDERS/a/status?value=OUT_OF_SERVICE");
        replicator.runRound();
        runRoundAfter(60);
        assertThat(eureka.calls()).containsExactly("StatusUpdate a", "Register a");
        client.status("DELETE", "/apps/ORDERS/a");
        replicator.runRound();
        assertThat(eureka.instances).isEmpty();
    }

    @Test
    void aRegistrationRequestedBeforeACancellationIsIgnored() {
        replicate("Heartbeat a 100", "Cancel a null", "Register a 100");
        assertThat(api.find("orders/a")).isEmpty();
        replicate("Register a 101");
        assertThat(api.find("orders/a")).isPresent();
    }

    @Test
    void acceptsOnlyMetadataFromAnEchoedRecord() {
        EurekaTestClient peer = client.with(EurekaRoutes.REPLICATION_HEADER, "true");
        String echo = "'overriddenStatus': 'DOWN', 'metadata': {'registry.cluster': 'local', 'k': 'v'}";
        client.register("ORDERS/a", "");
        peer.register("ORDERS/a", echo);
        peer.register("ORDERS/gone", echo);
        assertThat(api.listedStatus("ORDERS/a")).isEqualTo("UP UNKNOWN");
        assertThat(api.stored("orders/a").metadata()).containsOnlyKeys("k");
        assertThat(api.find("orders/gone")).isEmpty();

        replicate("Heartbeat gone 100");
        peer.register("ORDERS/gone", echo);
        assertThat(api.find("orders/gone"))
                .as("its client sends heartbeats to the peer")
                .isPresent();
    }

    @Test
    void aRejectedRecordDoesNotBlockOthersAndIsResent() {
        client.register("ORDERS/a", "");
        replicator.runRound();
        eureka.rejectedText = "odd";
        client.status("PUT", "/apps/ORDERS/a/metadata?odd=1");
        client.register("ORDERS/b", "");
        replicator.runRound();
        assertThat(eureka.instances).containsOnlyKeys("a", "b");
        eureka.rejectedText = "nothing";
        runRoundAfter(30);
        assertThat(eureka.instances.toString()).contains("odd");
    }

    @Test
    void aRegistrationThatTimedOutIsStillRenewedAndCancelled() {
        eureka.timeoutText = "Register";
        client.register("ORDERS/a", "");
        client.register("ORDERS/b", "");
        replicator.runRound();
        client.status("DELETE", "/apps/ORDERS/a");
        runRoundAfter(30);
        assertThat(eureka.calls()).contains("Cancel a", "Heartbeat b");
    }

    @Test
    void anInstanceOfAnotherProtocolReplacesItsOldRecordOnEureka() {
        eureka.addLiveInstance("ORDERS/a", "");
        api.register(spec("orders/a"));
        replicator.runRound();
        runRoundAfter(30);
        assertThat(eureka.instances.toString()).contains("10.0.0.8");
    }

    @Test
    void doesNotSendThePasswordThroughTheProxyOfTheJvm() {
        ProxySelector original = ProxySelector.getDefault();
        client.register("ORDERS/a", "");
        try (FakeEurekaServer proxy = new FakeEurekaServer()) {
            ProxySelector.setDefault(ProxySelector.of(
                    new InetSocketAddress("localhost", URI.create(proxy.url()).getPort())));
            replicator.runRound();
            assertThat(proxy.calls()).isEmpty();
            assertThat(eureka.instances).containsOnlyKeys("a");
        } finally {
            ProxySelector.setDefault(original);
        }
    }

    private void runRoundAfter(int seconds) {
        api.node.clock.advance(Duration.ofSeconds(seconds));
        replicator.runRound();
    }

    private List<String> replicate(String... calls) {
        return batch(calls).findValues("statusCode");
    }

    /** Sends a replication batch to the registry. Each call is an action, an instance id and a timestamp, separated by spaces. */
    private Response batch(String... calls) {
        List<JsonNode> list = Stream.of(calls)
                .map(call -> call.split(" ", 3))
                .map(words -> EurekaTestClient.parse(
                        "{'action': '%s', 'appName': 'ORDERS', 'id': '%s', 'lastDirtyTimestamp': %s, 'status': 'DOWN', 'instanceInfo': %s}"
                                .formatted(
                                        words[0],
                                        words[1],
                                        words[2],
                                        EurekaTestClient.instance(
                                                "ORDERS/" + words[1], "'lastDirtyTimestamp': " + words[2]))))
                .toList();
        return client.send("POST", "/peerreplication/batch/", "{\"replicationList\":" + list + '}');
    }
}
