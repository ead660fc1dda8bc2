package io.serviceregistry.cli.install;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.NodeCertificate;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import io.serviceregistry.cli.io.StagedFiles;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.client.internal.admin.Token;
import io.serviceregistry.internal.port.DefaultPorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A {@link CertsFolder} with all other files that a secure cluster needs, so the {@code certs} commands work on it too.
 *
 * <pre>
 * n1/node.yaml, operators, registry.env        for node n1, beside its TLS files
 * operator/admin.token, ca.pem, registry.env   for the operator
 * </pre>
 */
public record InstallationFolder(CertsFolder certs) {
    /** The node's limit for {@code cluster.members}. */
    private static final int MAX_MEMBERS = 5;

    private static final String OPERATOR = "operator";
    private static final String NODE_YAML = "node.yaml";
    private static final String OPERATORS = "operators";
    private static final String ENVIRONMENT = "registry.env";

    public Path operator() {
        return certs.root().resolve(OPERATOR);
    }

    public Path token() {
        return operator().resolve("admin.token");
    }

    public Path operatorSettings() {
        return operator().resolve(ENVIRONMENT);
    }

    /** Returns the nodes that have been prepared, sorted by id. */
    public List<NodeSubjectAltNames> members() {
        return !certs.hasCa()
                ? List.of()
                : certs.nodeIds().stream()
                        .filter(id -> Files.exists(fileOf(id, NODE_YAML)))
                        .map(id -> certs.read(id).names())
                        .toList();
    }

    /** Returns the cluster id of the prepared nodes, or else the name of the folder. */
    public String defaultClusterId() {
        return members().stream()
                .map(NodeSubjectAltNames::clusterId)
                .findFirst()
                .orElseGet(() ->
                        String.valueOf(certs.root().toAbsolutePath().normalize().getFileName()));
    }

    /** Returns the gRPC addresses of the prepared nodes. Throws if there are none. */
    public List<String> grpcAddresses() {
        List<NodeSubjectAltNames> members = members();
        if (members.isEmpty()) {
            throw new CliException(
                    CliExitCode.NOT_FOUND,
                    "NO_FILE",
                    certs.root().toAbsolutePath() + " does not exist, or 'cluster init' has not written it");
        }
        return new InstallationSettings(members).addresses(DefaultPorts.GRPC);
    }

    /**
     * Writes the files of the given nodes, and for the first nodes also the CA and the operator token. The files of other nodes, which the
     * operator may have edited, stay unchanged.
     *
     * @throws IllegalArgumentException before anything is written, if the nodes cannot form a cluster with the prepared ones
     */
    public List<NodeCertificate> prepare(List<NodeSubjectAltNames> nodes, Instant now) {
        List<NodeSubjectAltNames> prepared = members();
        require(
                !prepared.isEmpty() || !certs.hasCa() || certs.nodeIds().isEmpty(),
                certs.root() + " has the certificates of nodes that 'cluster init' has not prepared: use 'certs add' or"
                        + " 'certs renew' for them, or another directory for a new cluster");
        Path parent = certs.root().toAbsolutePath().normalize().resolveSibling("");
        require(
                !prepared.isEmpty()
                        || !new InstallationFolder(new CertsFolder(parent))
                                .hasCluster(nodes.get(0).clusterId()),
                parent
                        + " is the directory of this cluster: pass it as DIR, instead of creating a second CA inside it");
        InstallationSettings settings = new InstallationSettings(
                Stream.concat(prepared.stream(), nodes.stream()).toList());
        validate(settings.members());
        List<NodeCertificate> issued = certs.hasCa() ? certs.issue(nodes, now) : certs.init(nodes, now);
        try (StagedFiles files = new StagedFiles()) {
            byte[] operators = prepared.isEmpty()
                    ? stageOperator(files)
                    : Files.readAllBytes(fileOf(prepared.get(0).nodeId(), OPERATORS));
            files.addPublic(operatorSettings(), settings.operatorEnvironment().getBytes(UTF_8));
            for (NodeSubjectAltNames node : nodes) {
                files.addSecret(fileOf(node.nodeId(), OPERATORS), operators);
                files.addPublic(
                        fileOf(node.nodeId(), ENVIRONMENT),
                        settings.nodeEnvironment().getBytes(UTF_8));
                files.addSecret(
                        fileOf(node.nodeId(), NODE_YAML),
                        settings.nodeYaml(node).getBytes(UTF_8));
            }
            files.commit();
        } catch (IOException e) {
            throw new CliException(CliExitCode.FAILED, "NOT_WRITTEN", certs.root() + " cannot be written: " + e);
        }
        return issued;
    }

    private boolean hasCluster(String clusterId) {
        return members().stream().anyMatch(member -> member.clusterId().equals(clusterId));
    }

    /** Stages a new operator token and the CA beside it, and returns the content of the nodes' {@code auth.operators} file. */
    private byte[] stageOperator(StagedFiles files) throws IOException {
        Token token = Token.generate("admin");
        files.addSecret(token(), (token.text() + '\n').getBytes(UTF_8));
        files.addPublic(certs.rootsOf(OPERATOR), Files.readAllBytes(certs.roots()));
        return (token.operatorLine() + '\n').getBytes(UTF_8);
    }

    private void validate(List<NodeSubjectAltNames> members) {
        Set<String> ids = new HashSet<>();
        Set<String> hosts = new HashSet<>();
        for (NodeSubjectAltNames node : members) {
            String id = node.nodeId();
            String host = InstallationSettings.hostOf(node);
            require(!id.equals(OPERATOR) && !id.equals("replica"), "node id: '" + id + "' is reserved");
            require(
                    ids.add(id),
                    "node id: '" + id + "' is given twice, or " + certs.root()
                            + " already has it (for new certificates, use 'certs renew'; to replace a removed node, delete"
                            + " only its subdirectory; to correct a cluster that was never installed, delete the directory)");
            require(
                    !host.startsWith("*") && !host.matches("[0.:]+"),
                    "host: '" + host + "' (expected: the name or address at which the other nodes reach " + id + ')');
            require(
                    hosts.add(host),
                    "host: '" + host + "' (expected: another one for each node; for one machine, use 'cluster up')");
            String clusterId = members.get(0).clusterId();
            require(
                    node.clusterId().equals(clusterId),
                    "--cluster: '" + node.clusterId() + "' (expected: " + clusterId + ", as in " + certs.root() + ')');
        }
        require(
                members.size() <= MAX_MEMBERS,
                members.size() + " nodes (expected: at most " + MAX_MEMBERS
                        + "; delete the directories of removed nodes)");
    }

    private static void require(boolean condition, String problem) {
        if (!condition) {
            throw new IllegalArgumentException(problem);
        }
    }

    private Path fileOf(String nodeId, String name) {
        return certs.root().resolve(nodeId).resolve(name);
    }
}
