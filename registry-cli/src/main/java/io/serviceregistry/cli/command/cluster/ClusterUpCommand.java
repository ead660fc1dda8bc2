package io.serviceregistry.cli.command.cluster;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.cluster.ClusterStatusReport;
import io.serviceregistry.cli.command.backup.BackupCliCommand;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.option.NoRestartOption;
import io.serviceregistry.cli.command.option.RestoreArguments;
import io.serviceregistry.cli.local.LocalCluster;
import io.serviceregistry.cli.local.LocalClusterSpec;
import io.serviceregistry.cli.local.LocalNode;
import io.serviceregistry.cli.local.NodeCommandLine;
import io.serviceregistry.cli.local.OfflineNodeCommand;
import io.serviceregistry.cli.local.OptionalNodeApi;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.ProgressLine;
import io.serviceregistry.cli.output.Terminal;
import io.serviceregistry.cli.output.TerminalColorRole;
import io.serviceregistry.cli.output.json.NodeStatusJson;
import io.serviceregistry.cli.output.text.ClusterStatusFormatter;
import io.serviceregistry.cli.output.text.ReplicaStatusFormatter;
import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.internal.ShellQuoting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code cluster up} command, which creates, restores or starts the local cluster. */
@Command(
        name = "up",
        description = {
            "Start a local cluster and wait until it is ready.",
            "Starts stopped nodes, resumes paused nodes, and leaves running nodes unchanged. A node"
                    + " that exits unexpectedly is restarted, unless its exit code indicates a permanent" + " failure.",
            "--restore creates a new cluster from a backup. --recover rebuilds a cluster that has"
                    + " lost its quorum, and keeps its certificates and tokens."
        })
public final class ClusterUpCommand extends CliCommand {
    private static final int DEFAULT_NODES = 3;

    @Option(
            names = "--nodes",
            paramLabel = "3|5",
            description = "Number of nodes. Default: the current number, or 3 for a new cluster.")
    private @Nullable Integer nodes;

    @Option(
            names = "--replicas",
            paramLabel = "N",
            description = "Number of read replicas, up to 5. Can change while the cluster runs. Default: the current"
                    + " number, or 0 for a new cluster.")
    private @Nullable Integer replicas;

    @Option(
            names = "--port-offset",
            paramLabel = "N",
            description = "Add N to every port, to run several clusters on one machine.")
    private @Nullable Integer portOffset;

    @Option(
            names = "--restore",
            paramLabel = "BACKUP",
            description = "Create the cluster from this backup. Fails if the cluster already has data.")
    private @Nullable Path backup;

    @Option(
            names = "--recover",
            paramLabel = "BACKUP",
            description = "Replace the data of all nodes with this backup of the same cluster. The previous data is"
                    + " moved aside.")
    private @Nullable Path recoverFrom;

    @Option(
            names = "--tls",
            negatable = true,
            description = "Require TLS on all ports, using a generated CA. Default: the current setting, or"
                    + " plaintext for a new cluster.")
    private @Nullable Boolean tls;

    @Option(
            names = "--secure",
            description = "Enable TLS and access control, and create the first operator token. Stays in effect"
                    + " until the data is deleted.")
    private boolean secure;

    @Option(
            names = "--all-apis",
            negatable = true,
            description = "Also serve xDS, and DNS, the Consul API and the Eureka API, on one port per node starting at"
                    + " 8601, 8501 and 8761. Default: the current setting, or off for a new cluster.")
    private @Nullable Boolean allApis;

    @Mixin
    private RestoreArguments restoreArguments = new RestoreArguments();

    @Mixin
    private NoRestartOption restart = new NoRestartOption();

    @Override
    protected void execute() throws IOException {
        if (backup != null && recoverFrom != null) {
            throw new CliException(CliExitCode.USAGE, "USAGE", "--restore and --recover are mutually exclusive");
        } else if (backup != null) {
            restore(backup);
        } else if (recoverFrom != null) {
            recover(recoverFrom);
        } else if (!restoreArguments.forNode().isEmpty()) {
            throw new CliException(
                    CliExitCode.USAGE, "USAGE", restoreArguments.forNode().get(0) + " requires --restore or --recover");
        }
        boolean ranWithReplicas = session.findLocalCluster()
                .filter(previous -> previous.spec().replicaCount() > 0 && previous.isRunning())
                .isPresent();
        LocalCluster cluster = LocalCluster.findOrCreate(session.stateFolder(), plan(), session.clock());
        if (ranWithReplicas && cluster.spec().replicaCount() == 0) {
            session.noticeUnlessJson("Removed the last replica: lease expiry is suspended for up to five minutes");
        }
        try {
            start(cluster);
        } catch (AccessRefusedException e) {
            if (backup == null || cluster.spec().secure() || Boolean.FALSE.equals(tls)) {
                throw e;
            }
            session.terminal().notice("The backup has access control enabled: restarting the cluster with --secure");
            cluster.stopAll();
            start(LocalCluster.findOrCreate(
                    session.stateFolder(), cluster.spec().secured(), session.clock()));
        }
    }

    private void start(LocalCluster cluster) {
        ClusterStatusReport report =
                new LocalNodeStarter(session, cluster).run(cluster.spec().allNodes(), restart);
        ObjectNode json = NodeStatusJson.of(report);
        if (cluster.spec().allApis()) {
            ObjectNode apis = json.putObject("apis");
            for (OptionalNodeApi api : OptionalNodeApi.values()) {
                addresses(cluster, api).forEach(apis.putArray(api.key())::add);
            }
        }
        session.print(json, () -> print(cluster, report));
    }

    private static List<String> addresses(LocalCluster cluster, OptionalNodeApi api) {
        return cluster.spec().allNodes().stream()
                .map(node -> {
                    int port = api.port(node, System.getenv());
                    return port == 0 ? node.httpAddress() : LocalNode.HOST + ':' + port;
                })
                .toList();
    }

    private void restore(Path file) throws IOException {
        BackupCliCommand.verified(session, file);

        // Each restore gets a new cluster id, so responses from one restored cluster cannot be mistaken for another's.
        String clusterId = LocalClusterSpec.DEFAULT_CLUSTER_ID
                + '-'
                + UUID.randomUUID().toString().substring(0, 8);
        LocalClusterSpec plan = plan().withClusterId(clusterId);
        OfflineNodeCommand.Result result;
        try (ProgressLine progress = session.progress()) {
            result = LocalCluster.restore(
                    session.stateFolder(),
                    plan,
                    NodeCommandLine.ofThisProcess(),
                    session.nodeDistribution(),
                    file.toAbsolutePath(),
                    restoreArguments.forNode(),
                    session.clock(),
                    progress::step);
        }
        BackupCliCommand.requireSuccess(result);
        session.noticeUnlessJson("Restored " + plan.nodeCount() + " nodes from " + file + ", cluster " + clusterId);
    }

    private void recover(Path file) throws IOException {
        BackupCliCommand.verified(session, file);
        LocalCluster cluster = LocalCluster.findOrCreate(session.stateFolder(), plan(), session.clock());
        Map<String, OfflineNodeCommand.Result> results;
        try (ProgressLine progress = session.progress()) {
            results = cluster.runOffline(
                    NodeCommandLine.ofThisProcess(),
                    session.nodeDistribution(),
                    OfflineNodeCommand.recover(file, restoreArguments.forNode()),
                    progress::step);
        }
        results.forEach((node, result) -> {
            BackupCliCommand.requireSuccess(result);
            session.noticeUnlessJson(node + ": " + result.message());
        });
    }

    private LocalClusterSpec plan() {
        LocalClusterSpec current = session.stateFolder().findSpec().orElse(new LocalClusterSpec(DEFAULT_NODES, 0));
        return new LocalClusterSpec(
                Objects.requireNonNullElse(nodes, current.nodeCount()),
                Objects.requireNonNullElse(portOffset, current.portOffset()),
                current.clusterId(),
                Objects.requireNonNullElse(tls, secure || current.tls()),
                secure || current.secure(),
                Objects.requireNonNullElse(allApis, current.allApis()),
                Objects.requireNonNullElse(replicas, current.replicaCount()));
    }

    private void print(LocalCluster cluster, ClusterStatusReport report) {
        Terminal terminal = session.terminal();
        ColorMode style = terminal.style();
        String leader = report.leader().orElse("unknown");
        terminal.print(ClusterStatusFormatter.addresses(report));
        ReplicaStatusFormatter.print(report.replicas(), terminal);
        terminal.print("");
        terminal.print(style.paint(TerminalColorRole.GOOD, "The cluster is up") + ": the leader is " + leader
                + ". Files are in " + cluster.root() + ".");
        if (report.comparison() == ClusterStatusReport.DigestComparison.DIFFER) {
            terminal.print(ClusterStatusFormatter.summary(report, style));
        }
        List<LocalNode> readReplicas = cluster.spec().replicas();
        if (!readReplicas.isEmpty()) {
            terminal.print("Replicas: --address "
                    + readReplicas.stream().map(LocalNode::grpcAddress).collect(Collectors.joining(",")) + "; HTTP on "
                    + readReplicas.stream().map(LocalNode::httpAddress).collect(Collectors.joining(", ")));
        }
        if (cluster.spec().allApis()) {
            for (OptionalNodeApi api : OptionalNodeApi.values()) {
                terminal.print(api.title() + ": " + String.join(", ", addresses(cluster, api)));
            }
        }
        cluster.findCaFile()
                .ifPresent(roots -> terminal.print(
                        "TLS is required. registryctl finds the CA automatically; other clients need " + roots + "."));
        cluster.findToken().ifPresent(token -> terminal.print(howToUse(cluster, token)));
        terminal.print("");
        terminal.print("Web UI: " + url(cluster) + "/ui"
                + (cluster.findToken().isPresent() ? " (sign in with the operator token)" : ""));
        terminal.print("Try next:");
        Stream.of(
                        "register payments --id p1 --endpoint http://127.0.0.1:8001 --ttl 300s",
                        "discover payments",
                        "cluster down")
                .forEach(command -> terminal.print("  " + session.suggest(command)));
    }

    private static String url(LocalCluster cluster) {
        return (cluster.spec().tls() ? "https://" : "http://")
                + cluster.spec().nodes().get(0).httpAddress();
    }

    private static List<String> howToUse(LocalCluster cluster, Path token) {
        return List.of(
                "Access control is enforced. registryctl and the examples read the operator token from " + token + '.',
                "Other clients must send it, for example:",
                "  curl --cacert " + ShellQuoting.quote(cluster.findCaFile().orElseThrow())
                        + " --oauth2-bearer \"$(cat " + ShellQuoting.quote(token) + ")\" " + url(cluster)
                        + "/v1/whoami");
    }
}
