package io.serviceregistry.cli.local;

import io.serviceregistry.cli.certs.CertsFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the configuration file of a node in a local cluster. */
final class NodeConfigFile {
    private NodeConfigFile() {}

    /** Writes a node's configuration file, replacing any existing one. */
    static void write(LocalClusterSpec plan, LocalNode node, LocalNodePaths folder) throws IOException {
        Files.createDirectories(folder.root());
        String tls = plan.tls()
                ? tls(folder.certs(), LocalCertificates.namesOf(plan, node).nodeId())
                : "";
        Path operators = new LocalOperatorToken(folder.certs()).operators();
        String auth = plan.secure() ? "auth:\n  mode: closed\n  operators: " + quoted(operators.toString()) + '\n' : "";
        String checks = "checks:\n  allow: loopback\n"; // a local cluster's services run on loopback too
        String disposable = "membership:\n  allow-bootstrap: true\n" + insecure(plan, System.getenv());
        Files.writeString(
                folder.config(),
                yaml(plan, node, folder.data()) + disposable + tls + auth + checks + apis(plan, node, System.getenv()));
    }

    /**
     * Returns the YAML for the optional APIs. An environment variable can also enable one; Consul and Eureka then share the HTTP port, but
     * DNS always needs its own port on each node. Without that variable, the node would warn that the port has no effect.
     */
    static String apis(LocalClusterSpec plan, LocalNode node, Map<String, String> environment) {
        if (!plan.allApis()) {
            int port = OptionalNodeApi.DNS.port(node);
            boolean unused =
                    environment.getOrDefault("REGISTRY_DNS_ENABLED", "").isBlank();
            return unused || port > OptionalNodeApi.MAX_PORT ? "" : "dns: {port: " + port + "}\n";
        }
        return Stream.of(OptionalNodeApi.values())
                .map(api -> api.key() + ": {enabled: true, port: " + api.port(node) + "}\n")
                .collect(Collectors.joining("", "", "xds: {enabled: true}\n"));
    }

    /** Permits TLS without access control, unless the environment, which the nodes inherit, may take them beyond loopback. */
    private static String insecure(LocalClusterSpec plan, Map<String, String> environment) {
        boolean onLoopback =
                environment.getOrDefault("REGISTRY_NODE_BIND_HOST", "").isBlank();
        return plan.tls() && !plan.secure() && onLoopback ? "insecure: true\n" : "";
    }

    /** Returns a node's base configuration as YAML: the member list shared by all nodes, then the node's own settings. */
    static String yaml(LocalClusterSpec plan, LocalNode node, Path data) {
        StringBuilder yaml = new StringBuilder("# Written by registryctl; replaced at every start of the node.\n");
        yaml.append("cluster:\n  id: ").append(plan.clusterId()).append("\n  members:\n");
        for (LocalNode member : plan.nodes()) {
            yaml.append("    - {id: ").append(member.id());
            yaml.append(", grpc: ").append(quoted(member.grpcAddress()));
            yaml.append(", http: ").append(quoted(member.httpAddress()));
            yaml.append(", peer: ").append(quoted(member.peerAddress()));
            yaml.append(", raft: ").append(quoted(member.raftAddress())).append("}\n");
        }
        yaml.append("node:\n  id: ").append(node.id());
        if (node.isReplica()) {
            yaml.append("\n  role: replica");
            yaml.append("\n  grpc-address: ").append(quoted(node.grpcAddress()));
            yaml.append("\n  http-address: ").append(quoted(node.httpAddress()));
        }
        yaml.append("\n  data-dir: ").append(quoted(data.toString())).append('\n');
        return yaml.toString();
    }

    private static String tls(CertsFolder certs, String owner) {
        return "tls:\n  mode: required"
                + "\n  cert: " + quoted(certs.certificateOf(owner).toString())
                + "\n  key: " + quoted(certs.keyOf(owner).toString())
                + "\n  ca: " + quoted(certs.rootsOf(owner).toString()) + '\n';
    }

    private static String quoted(String value) {
        return '"' + value.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
    }
}
