package io.serviceregistry.cli.command;

import io.serviceregistry.cli.cluster.ClusterReport;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.output.AccessText;
import io.serviceregistry.cli.output.ClusterText;
import io.serviceregistry.cli.output.NodeJson;
import io.serviceregistry.cli.output.TlsText;
import io.serviceregistry.cli.time.Patience;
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
final class ClusterStatus implements Callable<Integer> {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    private final Session session;

    @Option(
            names = "--wait",
            arity = "0..1",
            fallbackValue = "2m",
            paramLabel = "DURATION",
            description = "Wait up to this long for the cluster to become healthy. Without a value: 2m.")
    private Duration wait = Duration.ZERO;

    ClusterStatus(Session session) {
        this.session = session;
    }

    @Override
    public Integer call() {
        Patience patience = Patience.of(session.clock(), wait, INTERVAL);
        while (true) {
            try (ClusterInspection inspection = inspection()) {
                ClusterReport report = inspection.compare();
                if (report.isAllWell() || !patience.pause()) {
                    return answer(report, inspection.handshakeFailures());
                }
            } catch (RegistryException e) {
                if (!patience.pause()) {
                    throw e;
                }
            }
        }
    }

    private int answer(ClusterReport report, List<String> handshakeFailures) {
        session.answer(NodeJson.of(report), () -> {
            session.terminal().answer(ClusterText.table(report));
            ClusterText.restarts(report).forEach(session.terminal()::answer);
            session.terminal()
                    .answer(TlsText.lines(
                            report, session.clock().now(), session.terminal().style()));
            AccessText.findModes(report).ifPresent(session.terminal()::answer);
            handshakeFailures.forEach(session.terminal()::notice);
            session.terminal()
                    .answer(ClusterText.verdict(report, session.terminal().style()));
        });
        return (report.isAllWell() ? ExitCode.OK : ExitCode.FAILED).number();
    }

    /** Inspects the local cluster if it is the target, because its process states also reveal stopped and paused nodes. */
    private ClusterInspection inspection() {
        Optional<List<String>> named = session.namedAddresses();
        if (named.isEmpty()) {
            return ClusterInspection.of(session, session.localCluster());
        }
        return session.findLocalCluster()
                .filter(cluster -> addresses(cluster).containsAll(named.get()))
                .filter(cluster -> cluster.isRunning()
                        || named.get().stream()
                                .noneMatch(address -> ClusterInspection.isListening(
                                        address, session.options().timeout())))
                .map(cluster -> ClusterInspection.of(session, cluster))
                .orElseGet(() -> ClusterInspection.of(session, named.get()));
    }

    private static List<String> addresses(LocalCluster cluster) {
        return cluster.plan().nodes().stream().map(LocalNode::grpcAddress).toList();
    }
}
