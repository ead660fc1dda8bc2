package io.serviceregistry.cli.command.option;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Command-line arguments that specify the CA directory, and the nodes and hosts to issue certificates for. */
public final class NodeCertificateArguments {
    @Parameters(index = "0", paramLabel = "DIR", description = "Directory of the CA and of the nodes' files.")
    private Path dir = Path.of("");

    @Parameters(
            index = "1..*",
            arity = "1..*",
            paramLabel = "NODE=HOSTS",
            description = {
                "Node id, and the node's comma-separated DNS names and IP addresses.",
                "Name the host in cluster.members first, and then those that clients also connect to."
            })
    private List<String> nodes = new ArrayList<>();

    @Option(
            names = "--host",
            split = ",",
            paramLabel = "HOST",
            description = "Additional host for the certificates of all listed nodes, such as localhost or a load"
                    + " balancer.")
    private List<String> commonHosts = new ArrayList<>();

    public CertsFolder folder() {
        if (dir.toString().matches("[^/]+=[^/]+")) {
            throw new IllegalArgumentException("DIR: '" + dir + "' (expected: a directory, before the nodes)");
        }
        return new CertsFolder(dir);
    }

    public List<NodeSubjectAltNames> namesIn(String clusterId) {
        return nodes.stream().map(node -> names(clusterId, node)).toList();
    }

    private NodeSubjectAltNames names(String clusterId, String node) {
        String[] idAndHosts = node.split("=", 2);
        Stream<String> own = idAndHosts.length == 1 ? Stream.empty() : Stream.of(idAndHosts[1].split(",", -1));
        return new NodeSubjectAltNames(
                clusterId,
                idAndHosts[0],
                Stream.concat(own, commonHosts.stream()).toList());
    }
}
