package io.serviceregistry.cli.command.access;

import io.serviceregistry.cli.certs.CaRotation;
import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.ClientCertificate;
import io.serviceregistry.cli.certs.NodeCertificate;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import io.serviceregistry.cli.certs.WorkloadIdentity;
import io.serviceregistry.cli.command.common.AtomicOutputFile;
import io.serviceregistry.cli.command.common.CliCommand;
import io.serviceregistry.cli.command.common.CliInvocationContext;
import io.serviceregistry.cli.command.common.CommandGroup;
import io.serviceregistry.cli.command.option.NodeCertificateArguments;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.CertsJson;
import io.serviceregistry.cli.output.text.CertificateFormatter;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code certs} commands, which issue TLS certificates for the nodes and clients of a cluster. */
@Command(
        name = "certs",
        description = {"Issue and renew TLS certificates for nodes and clients.", "Works offline."})
public final class CertsCommand extends CommandGroup {
    @Command(
            name = "init",
            description = {
                "Create a CA and issue a certificate for each node.",
                "The CA is valid for ten years, and the certificates for 90 days. Each node's TLS files"
                        + " are written to its own subdirectory of DIR. An existing CA is never overwritten."
            })
    public static final class Init extends CliCommand {

        @Mixin
        private NodeCertificateArguments nodes = new NodeCertificateArguments();

        @Option(names = "--cluster", required = true, paramLabel = "ID", description = "The cluster.id of the nodes.")
        private String clusterId = "";

        @Override
        protected void execute() {
            CertsFolder folder = nodes.folder();
            List<NodeCertificate> issued =
                    folder.init(nodes.namesIn(clusterId), session.clock().now());
            printIssued(session, folder, issued, List.of(), CertificateFormatter.howToUse(folder, issued.get(0)));
        }
    }

    @Command(name = "add", description = "Issue a certificate for another node, using the CA in DIR.")
    public static final class Add extends CliCommand {

        @Mixin
        private NodeCertificateArguments nodes = new NodeCertificateArguments();

        @Option(
                names = "--cluster",
                paramLabel = "ID",
                description = "The cluster.id of the node. Default: the cluster of the nodes in DIR.")
        private @Nullable String clusterId;

        @Option(
                names = "--force",
                description = "Overwrite an existing certificate, for example after a change of hosts.")
        private boolean force;

        @Override
        protected void execute() {
            CertsFolder folder = requireCa(nodes.folder());
            List<NodeSubjectAltNames> added = nodes.namesIn(clusterId == null ? clusterOf(folder) : clusterId);
            added.forEach(node -> AtomicOutputFile.requireReplaceable(folder.certificateOf(node.nodeId()), force));
            List<NodeCertificate> issued = folder.issue(added, session.clock().now());
            printIssued(session, folder, issued, List.of(), CertificateFormatter.howToUse(folder, issued.get(0)));
        }

        private static String clusterOf(CertsFolder folder) {
            List<String> ids = folder.nodeIds().stream()
                    .map(id -> folder.read(id).names().clusterId())
                    .distinct()
                    .toList();
            if (ids.size() != 1) {
                throw new CliException(
                        CliExitCode.USAGE,
                        "USAGE",
                        folder.root() + " has nodes of " + ids.size() + " clusters: select one with --cluster");
            }
            return ids.get(0);
        }
    }

    @Command(
            name = "replica",
            description = {
                "Issue the certificate that all read replicas share.",
                "The certificate has the identity spiffe://CLUSTER/replica, and is written to DIR/replica."
                        + " Protect its key like a voter's: it permits any write."
            })
    public static final class ForReplicas extends CliCommand {

        @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the CA.")
        private Path dir = Path.of("");

        @Parameters(
                index = "1..*",
                arity = "1..*",
                split = ",",
                paramLabel = "HOST",
                description = "DNS names and IP addresses of the load balancer. Add those of the replicas, which"
                        + " 'debug', 'access check' and 'federation status' connect to.")
        private List<String> hosts = new ArrayList<>();

        @Option(
                names = "--cluster",
                paramLabel = "ID",
                description = "The cluster.id of the replicas. Default: the cluster of the nodes in DIR.")
        private @Nullable String clusterId;

        @Option(
                names = "--force",
                description = "Overwrite an existing certificate, for example after a change of hosts.")
        private boolean force;

        @Override
        protected void execute() {
            CertsFolder folder = requireCa(new CertsFolder(dir));
            NodeSubjectAltNames names =
                    NodeSubjectAltNames.ofReplicas(clusterId == null ? Add.clusterOf(folder) : clusterId, hosts);
            AtomicOutputFile.requireReplaceable(folder.certificateOf(names.nodeId()), force);
            List<NodeCertificate> issued =
                    folder.issue(List.of(names), session.clock().now());
            printIssued(session, folder, issued, List.of(), CertificateFormatter.howToUse(folder, issued.get(0)));
        }
    }

    @Command(
            name = "client",
            description = {
                "Issue a client certificate for mTLS.",
                "The certificate identifies the caller as spiffe://CLUSTER/workload/NAME, and is valid"
                        + " for 90 days."
            })
    public static final class Client extends CliCommand {

        @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the CA.")
        private Path dir = Path.of("");

        @Parameters(
                index = "1",
                paramLabel = "NAME",
                description = "Name of the client, and of its subdirectory in DIR.")
        private String name = "";

        @Option(
                names = "--cluster",
                paramLabel = "ID",
                description = "Cluster id in the client's identity. Default: the cluster of the nodes in DIR.")
        private @Nullable String clusterId;

        @Option(names = "--force", description = "Overwrite an existing certificate.")
        private boolean force;

        @Override
        protected void execute() {
            CertsFolder folder = requireCa(new CertsFolder(dir));
            WorkloadIdentity client = new WorkloadIdentity(clusterId == null ? Add.clusterOf(folder) : clusterId, name);
            AtomicOutputFile.requireReplaceable(folder.clientCertificateOf(name), force);
            var issued = folder.issueForClients(List.of(client), session.clock().now());
            String grant = session.suggest("grant set " + client.uri() + " --allow register,discover:" + name);
            String copy = "Copy the client's directory to the client, and grant it permissions:";
            printIssued(session, folder, List.of(), issued, List.of(copy, "  " + grant));
        }
    }

    @Command(
            name = "renew",
            description = {
                "Renew all node and client certificates in DIR.",
                "The new certificates have the same names and new keys, and are valid for 90 days."
            })
    public static final class RenewAll extends CliCommand {

        @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the CA.")
        private Path dir = Path.of("");

        @Option(
                names = "--cluster",
                paramLabel = "ID",
                description = "Issue the node certificates for this cluster.id instead. Needs --out or --force.")
        private @Nullable String clusterId;

        @Option(
                names = "--out",
                paramLabel = "NEW_DIR",
                description = "Write the files to this new or empty directory, and leave DIR unchanged.")
        private @Nullable Path out;

        @Option(
                names = "--force",
                description = "Change the cluster of the certificates in DIR, also for later renewals.")
        private boolean force;

        @Override
        protected void execute() {
            CertsFolder folder = requireCa(new CertsFolder(dir));
            CertsFolder target = out == null ? folder : new CertsFolder(out);
            if (out != null && !target.isEmpty()) {
                throw new IllegalArgumentException("--out: '" + out + "' (expected: a new or empty directory)");
            }
            List<NodeSubjectAltNames> present = nodesOf(folder);
            List<NodeSubjectAltNames> nodes = present.stream()
                    .map(names -> clusterId == null ? names : names.inCluster(clusterId))
                    .toList();
            if (out == null && !force && !nodes.equals(present)) {
                throw new CliException(
                        CliExitCode.USAGE,
                        "USAGE",
                        dir + " has the certificates of another cluster than " + clusterId
                                + ": pass --out NEW_DIR for a test copy, or --force to replace them permanently");
            }
            if (nodes.isEmpty() && folder.clients().isEmpty()) {
                throw new CliException(
                        CliExitCode.NOT_FOUND,
                        "NO_FILE",
                        dir + " has no node certificates: issue one with 'certs add'");
            }
            String copy = out != null && !nodes.equals(present)
                    ? "The node certificates in " + out + " are only for cluster " + clusterId
                            + ". The original nodes do not start with them."
                    : "Copy each directory in " + target.root()
                            + " to its node or client. The new files are reloaded without a restart.";
            renew(session, folder, target, nodes, List.of(copy));
        }
    }

    @Command(
            name = "rotate-ca",
            description = {
                "Replace the CA in DIR without downtime.",
                "Distribute the files to all nodes and clients after each of the three steps."
            })
    public static final class RotateCa extends CliCommand {
        private enum Step {
            PREPARE,
            SWITCH,
            FINISH
        }

        @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the CA.")
        private Path dir = Path.of("");

        @Parameters(
                index = "1",
                paramLabel = "STEP",
                description = {
                    "prepare: create a CA, and trust both.",
                    "switch: renew all certificates with the new CA.",
                    "finish: stop trusting the old CA."
                })
        private Step step = Step.PREPARE;

        @Override
        protected void execute() {
            CertsFolder folder = requireCa(new CertsFolder(dir));
            CaRotation rotation = new CaRotation(folder);
            String copy = "Copy each directory to its node or client, and " + folder.roots() + " to all other clients.";
            String next = "When all have loaded the files, run: " + session.suggest("certs rotate-ca " + dir);
            switch (step) {
                case PREPARE -> {
                    rotation.prepare(session.clock().now());
                    printIssued(
                            session, folder, List.of(), List.of(), List.of("Added a new CA.", copy, next + " switch"));
                }
                case SWITCH -> {
                    List<NodeSubjectAltNames> nodes = nodesOf(folder);
                    rotation.switchIssuer();
                    renew(session, folder, folder, nodes, List.of(copy, next + " finish"));
                }
                case FINISH -> {
                    rotation.finish();
                    printIssued(session, folder, List.of(), List.of(), List.of("Removed the old CA.", copy));
                }
            }
        }
    }

    private static List<NodeSubjectAltNames> nodesOf(CertsFolder folder) {
        return folder.nodeIds().stream().map(id -> folder.read(id).names()).toList();
    }

    private static void renew(
            CliInvocationContext session,
            CertsFolder issuer,
            CertsFolder target,
            List<NodeSubjectAltNames> nodes,
            List<String> nextSteps) {
        // A client keeps its identity, because grants refer to it. A copy for another cluster gets no clients, because
        // the
        // original cluster would accept them too.
        boolean isCopyForOtherCluster = !target.equals(issuer) && !nodes.equals(nodesOf(issuer));
        List<WorkloadIdentity> clients = isCopyForOtherCluster ? List.of() : issuer.clients();
        Instant now = session.clock().now();
        printIssued(
                session,
                target,
                target.issue(issuer, nodes, now),
                target.issueForClients(issuer, clients, now),
                nextSteps);
    }

    private static CertsFolder requireCa(CertsFolder folder) {
        if (!folder.hasCa()) {
            throw new CliException(
                    CliExitCode.NOT_FOUND, "NO_FILE", folder.root() + " has no CA: create one with 'certs init'");
        }
        return folder;
    }

    private static void printIssued(
            CliInvocationContext session,
            CertsFolder folder,
            List<NodeCertificate> issued,
            List<ClientCertificate> clients,
            List<String> nextSteps) {
        session.print(CertsJson.of(folder, issued, clients), () -> {
            if (!issued.isEmpty()) {
                session.terminal().print(CertificateFormatter.table(issued));
                session.terminal().print("");
            }
            if (!clients.isEmpty()) {
                session.terminal().print(CertificateFormatter.clients(folder, clients));
                session.terminal().print("");
            }
            session.terminal().print(nextSteps);
        });
    }
}
