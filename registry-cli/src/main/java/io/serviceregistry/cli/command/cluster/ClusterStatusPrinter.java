package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.output.json.NodeStatusJson;
import io.serviceregistry.cli.output.text.AccessControlFormatter;
import io.serviceregistry.cli.output.text.ClusterStatusFormatter;
import io.serviceregistry.cli.output.text.ReplicaStatusFormatter;
import io.serviceregistry.cli.output.text.TlsStatusFormatter;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Waits for a cluster to become healthy, and prints its status.
 *
 * @param json adds the fields of the calling command to the JSON output
 */
record ClusterStatusPrinter(CliInvocationContext session, UnaryOperator<ObjectNode> json) {
    static final Duration INTERVAL = Duration.ofMillis(500);

    /** Prints the status as soon as the cluster is healthy, or else at the deadline, and returns the exit code. */
    CliExitCode awaitAndPrint(PollingDeadline deadline) {
        while (true) {
            try (ClusterInspector inspection = inspection()) {
                ClusterStatusReport report = inspection.compare();
                if (report.isHealthy() || !deadline.pause()) {
                    print(report, inspection.handshakeFailures());
                    return report.isHealthy() ? CliExitCode.OK : CliExitCode.FAILED;
                }
            } catch (RegistryException e) {
                if (!deadline.pause()) {
                    throw e;
                }
            }
        }
    }

    private void print(ClusterStatusReport report, List<String> handshakeFailures) {
        Terminal terminal = session.terminal();
        session.print(json.apply(NodeStatusJson.of(report)), () -> {
            terminal.print(ClusterStatusFormatter.table(report));
            ReplicaStatusFormatter.print(report.replicas(), terminal);
            ClusterStatusFormatter.restarts(report).forEach(terminal::print);
            terminal.print(TlsStatusFormatter.lines(report, session.clock().now(), session.style()));
            AccessControlFormatter.findModes(report).ifPresent(terminal::print);
            handshakeFailures.forEach(terminal::notice);
            terminal.print(ClusterStatusFormatter.summary(report, session.style()));
        });
    }

    /** Inspects the local cluster if it is the target, because its process states also reveal stopped and paused nodes. */
    private ClusterInspector inspection() {
        Optional<List<String>> explicit = session.explicitAddresses();
        if (explicit.isEmpty()) {
            return inspection(session.localCluster());
        }
        Duration timeout = session.options().timeout();
        return session.findLocalCluster()
                .filter(cluster -> cluster.spec().allGrpcAddresses().containsAll(explicit.get()))
                .filter(cluster -> cluster.isRunning()
                        || explicit.get().stream().noneMatch(address -> ClusterInspector.isListening(address, timeout)))
                .map(this::inspection)
                .orElseGet(() -> ClusterInspector.of(session, explicit.get()));
    }

    /** Inspects a local cluster like any other if members have been added or removed, because its files list only the original ones. */
    private ClusterInspector inspection(LocalCluster cluster) {
        try (ClusterInspector original = ClusterInspector.of(session, cluster)) {
            return original.findNodeWithOtherMembers(original.poll())
                    .map(address -> ClusterInspector.of(session, List.of(address)))
                    .orElseGet(() -> ClusterInspector.of(session, cluster));
        }
    }
}
