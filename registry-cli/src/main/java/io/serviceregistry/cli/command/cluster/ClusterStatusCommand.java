package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.cluster.ClusterReport;
import io.serviceregistry.cli.command.common.CliSession;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.NodeJson;
import io.serviceregistry.cli.output.text.AccessText;
import io.serviceregistry.cli.output.text.ClusterText;
import io.serviceregistry.cli.output.text.TlsText;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.RegistryException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code cluster status} command, which shows the role and health of each member and compares their state digests. */
@Command(
        name = "status",
        description = {
            "Show the role, health and state digest of every member.",
            "Exits with 0 if all members are healthy, there is one leader, and all digests match at"
                    + " the same log index. Otherwise exits with 1."
        })
public final class ClusterStatusCommand implements Callable<Integer> {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final CliSession session;

    @Option(
            names = "--wait",
            arity = "0..1",
            fallbackValue = "2m",
            paramLabel = "DURATION",
            description = "Wait up to this long for the cluster to become healthy. Without a value: 2m.")
    private Duration wait = Duration.ZERO;

    public ClusterStatusCommand(CliSession session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        PollingDeadline deadline = PollingDeadline.of(session.clock(), wait, INTERVAL);
        while (true) {
            try (ClusterInspector inspection = inspection()) {
                ClusterReport report = inspection.compare();
                if (report.isHealthy() || !deadline.pause()) {
                    return print(report, inspection.handshakeFailures());
                }
            } catch (RegistryException e) {
                if (!deadline.pause()) {
                    throw e;
                }
            }
        }
    }

    private int print(ClusterReport report, List<String> handshakeFailures) {
        session.print(NodeJson.of(report), () -> {
            session.terminal().print(ClusterText.table(report));
            ClusterText.restarts(report).forEach(session.terminal()::print);
            session.terminal()
                    .print(TlsText.lines(
                            report, session.clock().now(), session.terminal().style()));
            AccessText.findModes(report).ifPresent(session.terminal()::print);
            handshakeFailures.forEach(session.terminal()::notice);
            session.terminal()
                    .print(ClusterText.summary(report, session.terminal().style()));
        });
        return (report.isHealthy() ? CliExitCode.OK : CliExitCode.FAILED).number();
    }

    /** Inspects the local cluster if it is the target, because its process states also reveal stopped and paused nodes. */
    private ClusterInspector inspection() {
        Optional<List<String>> explicit = session.explicitAddresses();
        if (explicit.isEmpty()) {
            return ClusterInspector.of(session, session.localCluster());
        }
        return session.findLocalCluster()
                .filter(cluster -> addresses(cluster).containsAll(explicit.get()))
                .filter(cluster -> cluster.isRunning()
                        || explicit.get().stream()
                                .noneMatch(address -> ClusterInspector.isListening(
                                        address, session.options().timeout())))
                .map(cluster -> ClusterInspector.of(session, cluster))
                .orElseGet(() -> ClusterInspector.of(session, explicit.get()));
    }

    private static List<String> addresses(LocalCluster cluster) {
        return cluster.spec().nodes().stream().map(LocalNode::grpcAddress).toList();
    }
}
