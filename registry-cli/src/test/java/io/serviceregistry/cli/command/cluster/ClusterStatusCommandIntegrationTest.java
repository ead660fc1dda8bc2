package io.serviceregistry.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalClusterFolder;
import io.serviceregistry.cli.local.LocalClusterSpec;
import io.serviceregistry.cli.testkit.ManualClock;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.ReplicaStatus;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterStatusCommandIntegrationTest {

    /** Delays responses to simulate a busy machine. */
    private static final Executor DELAYED = CompletableFuture.delayedExecutor(1_500, TimeUnit.MILLISECONDS);

    @TempDir
    private Path directory;

    private final RecordingTerminal terminal = new RecordingTerminal();

    @Test
    void slowNodeIsHealthyIfItRespondsWithinTheTimeout() {
        try (ScriptedNode node = new ScriptedNode("n1")) {
            node.members(node);
            node.script(request -> CompletableFuture.supplyAsync(() -> node.defaultResponse(request), DELAYED)
                    .join());
            run("cluster", "status", "--address", node.address(), "--timeout", "60s", "-o", "json");
            assertThat(terminal.out()).contains("\"role\":\"leader\"").contains("\"healthy\":true");
        }
    }

    @Test
    void queriesOtherNodesThatUseThePortsOfAStoppedLocalCluster() {
        try (ScriptedNode node = new ScriptedNode("n1")) {
            node.members(node);
            int port = Integer.parseInt(node.address().replaceAll(".*:", ""));
            LocalClusterSpec samePorts = new LocalClusterSpec(3, port - 7401);
            LocalCluster.findOrCreate(new LocalClusterFolder(directory), samePorts, new ManualClock());
            run("cluster", "status", "--dir", directory.toString(), "--address", "127.0.0.1:" + port);
            assertThat(terminal.out()).contains("leader").doesNotContain("stopped");
        }
    }

    @Test
    void waitsUntilTheClusterIsHealthy() {
        try (ScriptedNode node = new ScriptedNode("n1")) {
            AtomicInteger requests = new AtomicInteger();
            node.members(node);
            node.script(request -> {
                if (requests.incrementAndGet() < 5) {
                    return Status.FAILED_PRECONDITION.asRuntimeException(); // a status that the client does not retry
                }
                return node.defaultResponse(request);
            });
            run("cluster", "status", "--wait=5s", "--address", node.address(), "--timeout", "60s", "-o", "json");
            assertThat(terminal.out()).contains("\"role\":\"leader\"").contains("\"healthy\":true");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            status                 | no log entries are acknowledged by n2.
            status -o json         | "stalled_members":["n2"]
            members list -o json   | "stalled_members":["n2"]
            """)
    void namesTheMembersThatTheLeaderReportsAsStalled(String command, String expected) {
        try (ScriptedNode node = new ScriptedNode("n1")) {
            node.members(node);
            node.script(request -> {
                Object response = node.defaultResponse(request);
                if (response instanceof ListMembersResponse members) {
                    ListMembersResponse.Builder changed = members.toBuilder();
                    changed.getMembersBuilder(0).getStatusBuilder().addStalledMembers("n2");
                    return changed.build();
                }
                return response instanceof StatusResponse status
                        ? status.toBuilder().addStalledMembers("n2").build()
                        : response;
            });

            run((command + " --timeout 60s --address " + node.address()).split(" "));

            assertThat(terminal.out()).contains(expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"4, REPLICA_SHORTAGE", "0, UNKNOWN", "99, UNKNOWN"})
    void reportsTheCauseOfASuspensionOrThatAnotherReleaseGivesNoKnownOne(int number, String cause) {
        try (ScriptedNode node = new ScriptedNode("n1")) {
            node.script(request -> {
                Object response = node.defaultResponse(request);
                return response instanceof StatusResponse status
                        ? status.toBuilder()
                                .setExpirySuspendedReason("why")
                                .setExpirySuspendedCauseValue(number)
                                .build()
                        : response;
            });

            run("status", "-o", "json", "--timeout", "60s", "--address", node.address());

            assertThat(terminal.out())
                    .contains("\"expiry_suspended_reason\":\"why\"", "\"expiry_suspended_cause\":\"" + cause + '"');
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        cluster status         | no: no report for 9 s
        cluster status         | 0 of the 2 replicas that replicas.min-ready requires
        cluster status -o json | "id":"n1","role":"leader","grpc":""
        cluster status -o json | "lag_entries":7,"age_millis":null
        """)
    void getsTheStatusOfVotersAndReplicasThroughAReplica(String command, String expected) {
        try (ScriptedNode leader = new ScriptedNode("n1");
                ScriptedNode replica = new ScriptedNode("replica:r1")) {
            StatusResponse status = ((StatusResponse) leader.defaultResponse(StatusRequest.getDefaultInstance()))
                    .toBuilder()
                            .setVersion("1.2.0")
                            .setMinReadyReplicas(2)
                            .addReplicas(ReplicaStatus.newBuilder()
                                    .setNodeId("replica:r2")
                                    .setNotReadyReason("no report for 9 s")
                                    .setLagEntries(7))
                            .build();
            replica.members(leader);
            replica.script(request -> {
                Object response = replica.defaultResponse(request);
                if (response instanceof ListMembersResponse members) {
                    ListMembersResponse.Builder changed = members.toBuilder();
                    changed.getMembersBuilder(0).clearGrpcAddress().setStatus(status);
                    return changed.build();
                }
                return response;
            });
            run((command + " --timeout 60s --address " + replica.address()).split(" "));
            assertThat(terminal.out()).contains(expected);
        }
    }

    private void run(String... args) {
        ProcessContext context = new ProcessContext(
                Map.of(), null, "bin/registryctl", Path.of("/"), terminal.terminal(), new ManualClock());
        RegistryCtl.commandLine(context).execute(args);
    }
}
