package io.serviceregistry.cli.command.cluster;

import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.command.common.CliCommand;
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
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** The {@code cluster status} command, which shows the role and health of each member and compares their state digests. */
@Command(
        name = "status",
        description = {
            "Show the role, health and state digest of every member.",
            "Exits with 0 if all members are healthy, there is one leader, and all digests match at"
                    + " the same log index. Otherwise exits with 1.",
            "Also lists the read replicas, which do not affect the exit code."
        })
public final class ClusterStatusCommand extends CliCommand {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    @Option(
            names = "--wait",
            arity = "0..1",
            fallbackValue = "2m",
            paramLabel = "DURATION",
            description = "Wait up to this long for the cluster to become healthy. Without a value: 2m.")
    private Duration wait = Duration.ZERO;

    @Override
    protected void execute() {
        PollingDeadline deadline = PollingDeadline.of(session.clock(), wait, INTERVAL);
        while (true) {
            try (ClusterInspector inspection = inspection()) {
                ClusterStatusReport report = inspection.compare();
                if (report.isHealthy() || !deadline.pause()) {
                    print(report, inspection.handshakeFailures());
                    return;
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
        session.print(NodeStatusJson.of(report), () -> {
            terminal.print(ClusterStatusFormatter.table(report));
            ReplicaStatusFormatter.print(report.replicas(), terminal);
            ClusterStatusFormatter.restarts(report).forEach(terminal::print);
            terminal.print(TlsStatusFormatter.lines(report, session.clock().now(), session.style()));
            AccessControlFormatter.findModes(report).ifPresent(terminal::print);
            handshakeFailures.forEach(terminal::notice);
            terminal.print(ClusterStatusFormatter.summary(report, session.style()));
        });
        exitWith((report.isHealthy() ? CliExitCode.OK : CliExitCode.FAILED).number());
    }

    /** Inspects the local cluster if it is the target, because its process states also reveal stopped and paused nodes. */
    private ClusterInspector inspection() {
        Optional<List<String>> explicit = session.explicitAddresses();
        if (explicit.isEmpty()) {
            return ClusterInspector.of(session, session.localCluster());
        }
        Duration timeout = session.options().timeout();
        return session.findLocalCluster()
                .filter(cluster -> cluster.spec().allGrpcAddresses().containsAll(explicit.get()))
                .filter(cluster -> cluster.isRunning()
                        || explicit.get().stream().noneMatch(address -> ClusterInspector.isListening(address, timeout)))
                .map(cluster -> ClusterInspector.of(session, cluster))
                .orElseGet(() -> ClusterInspector.of(session, explicit.get()));
    }
}
