package io.serviceregistry.cli.command;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.ClientCertificate;
import io.serviceregistry.cli.certs.NodeCertificate;
import io.serviceregistry.cli.certs.NodeNames;
import io.serviceregistry.cli.certs.Workload;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.ExitCode;
import io.serviceregistry.cli.output.CertsJson;
import io.serviceregistry.cli.output.CertsText;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code certs} commands, which issue TLS certificates for the nodes and clients of a cluster. */
@Command(
        name = "certs",
        description = {"Issue and renew TLS certificates for nodes and clients.", "Works offline."})
final class CertsCommand extends CommandGroup {
    /** Creates a CA and the first node certificates. */
    @Command(
            name = "init",
            description = {
                "Create a CA and issue a certificate for each node.",
                "The CA is valid for ten years, and the certificates for 90 days. Each node's TLS files"
                        + " are written to its own subdirectory of DIR. An existing CA is never overwritten."
            })
    static final class Init implements Callable<Integer> {
        private final Session session;

        @Mixin
        private CertifiedNodes nodes = new CertifiedNodes();

        @Option(names = "--cluster", required = true, paramLabel = "ID", description = "The cluster.id of the nodes.")
        private String clusterId = "";

        Init(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            CertsFolder folder = nodes.folder();
            List<NodeCertificate> issued =
                    folder.init(nodes.in(clusterId), session.clock().now());
            return answer(session, folder, issued, List.of(), CertsText.howToUse(folder, issued.get(0)));
        }
    }

    /** Issues certificates for additional nodes. */
    @Command(name = "add", description = "Issue a certificate for another node, using the CA in DIR.")
    static final class Add implements Callable<Integer> {
        private final Session session;

        @Mixin
        private CertifiedNodes nodes = new CertifiedNodes();

        @Option(
                names = "--cluster",
                paramLabel = "ID",
                description = "The cluster.id of the node. Default: the cluster of the nodes in DIR.")
        private @Nullable String clusterId;

        @Option(
                names = "--force",
                description = "Overwrite an existing certificate, for example after a change of hosts.")
        private boolean force;

        Add(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            CertsFolder folder = withCa(nodes.folder());
            List<NodeNames> added = nodes.in(clusterId == null ? clusterOf(folder) : clusterId);
            for (NodeNames node : added) {
                Path file = folder.certificateOf(node.nodeId());
                if (!force && Files.exists(file)) {
                    throw new CliException(
                            ExitCode.USAGE, "FILE_EXISTS", file + " already exists; use --force to overwrite it");
                }
            }
            List<NodeCertificate> issued = folder.issue(added, session.clock().now());
            return answer(session, folder, issued, List.of(), CertsText.howToUse(folder, issued.get(0)));
        }

        private static String clusterOf(CertsFolder folder) {
            List<String> ids = folder.nodeIds().stream()
                    .map(id -> folder.read(id).names().clusterId())
                    .distinct()
                    .toList();
            if (ids.size() != 1) {
                throw new CliException(
                        ExitCode.USAGE,
                        "USAGE",
                        folder.root() + " has nodes of " + ids.size() + " clusters: select one with --cluster");
            }
            return ids.get(0);
        }
    }

    /** Issues a client certificate. */
    @Command(
            name = "client",
            description = {
                "Issue a client certificate for mTLS.",
                "The certificate identifies the caller as spiffe://CLUSTER/workload/NAME, and is valid"
                        + " for 90 days."
            })
    static final class Client implements Callable<Integer> {
        private final Session session;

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

        Client(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            CertsFolder folder = withCa(new CertsFolder(dir));
            Workload client = new Workload(clusterId == null ? Add.clusterOf(folder) : clusterId, name);
            Path file = folder.clientCertificateOf(name);
            if (!force && Files.exists(file)) {
                throw new CliException(
                        ExitCode.USAGE, "FILE_EXISTS", file + " already exists; use --force to overwrite it");
            }
            return answer(
                    session,
                    folder,
                    List.of(),
                    folder.issueForClients(List.of(client), session.clock().now()),
                    List.of(
                            "Copy the client's directory to the client, and grant it permissions:",
                            "  " + session.hint("grant set " + client.uri() + " --allow register,discover:" + name)));
        }
    }

    /** Reissues all node and client certificates with new keys. */
    @Command(
            name = "renew",
            description = {
                "Renew all node and client certificates in DIR.",
                "The new certificates have the same names and new keys, and are valid for 90 days."
            })
    static final class RenewAll implements Callable<Integer> {
        private final Session session;

        @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the CA.")
        private Path dir = Path.of("");

        @Option(
                names = "--cluster",
                paramLabel = "ID",
                description = "Issue the node certificates for this cluster.id instead, as required after a restore.")
        private @Nullable String clusterId;

        RenewAll(Session session) {
            this.session = session;
        }

        @Override
        public Integer call() {
            CertsFolder folder = withCa(new CertsFolder(dir));
            List<NodeNames> nodes = folder.nodeIds().stream()
                    .map(id -> folder.read(id).names())
                    .map(names -> clusterId == null ? names : names.inCluster(clusterId))
                    .toList();
            // Client identities do not change, because the grants in a backup refer to them.
            List<Workload> clients = folder.clients();
            if (nodes.isEmpty() && clients.isEmpty()) {
                throw new CliException(
                        ExitCode.NOT_FOUND, "NO_FILE", dir + " has no node certificates: issue one with 'certs add'");
            }
            return answer(
                    session,
                    folder,
                    folder.issue(nodes, session.clock().now()),
                    folder.issueForClients(clients, session.clock().now()),
                    List.of(
                            "Copy each directory to its node or client again. The new files are reloaded without a restart."));
        }
    }

    private static CertsFolder withCa(CertsFolder folder) {
        if (!folder.hasCa()) {
            throw new CliException(
                    ExitCode.NOT_FOUND, "NO_FILE", folder.root() + " has no CA: create one with 'certs init'");
        }
        return folder;
    }

    private static int answer(
            Session session,
            CertsFolder folder,
            List<NodeCertificate> issued,
            List<ClientCertificate> clients,
            List<String> advice) {
        session.answer(CertsJson.of(folder, issued, clients), () -> {
            if (!issued.isEmpty()) {
                session.terminal().answer(CertsText.table(issued));
                session.terminal().answer("");
            }
            if (!clients.isEmpty()) {
                session.terminal().answer(CertsText.clients(folder, clients));
                session.terminal().answer("");
            }
            session.terminal().answer(advice);
        });
        return 0;
    }
}
