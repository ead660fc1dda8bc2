package io.serviceregistry.cli.output.text;

import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.ClientCertificate;
import io.serviceregistry.cli.certs.NodeCertificate;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import io.serviceregistry.cli.output.TextTable;
import java.util.List;

/** Formats newly issued certificates as human-readable text. */
public final class CertificateFormatter {
    private CertificateFormatter() {}

    public static TextTable table(List<NodeCertificate> issued) {
        TextTable table = new TextTable("NODE", "CLUSTER", "EXPIRES", "HOSTS");
        for (NodeCertificate certificate : issued) {
            NodeSubjectAltNames names = certificate.names();
            table.row(names.nodeId(), names.clusterId(), certificate.expiresAt(), String.join(", ", names.hosts()));
        }
        return table;
    }

    /** Returns the instructions for installing the certificates on nodes and clients. */
    public static List<String> howToUse(CertsFolder folder, NodeCertificate example) {
        String id = example.names().nodeId();
        return List.of(
                (example.names().forReplicas()
                                ? "Copy the directory to each replica"
                                : "Copy each node's directory to that node")
                        + ", and add the files to its configuration:",
                "  tls:",
                "    mode: required",
                "    cert: " + folder.certificateOf(id).toAbsolutePath(),
                "    key: " + folder.keyOf(id).toAbsolutePath(),
                "    ca: " + folder.rootsOf(id).toAbsolutePath(),
                "Clients need " + folder.roots() + ". Keep " + folder.caKey() + " secret.");
    }

    public static TextTable clients(CertsFolder folder, List<ClientCertificate> issued) {
        TextTable table = new TextTable("CLIENT", "EXPIRES", "CERT", "KEY");
        for (ClientCertificate client : issued) {
            String name = client.workload().name();
            table.row(
                    client.workload().uri(),
                    client.expiresAt(),
                    folder.clientCertificateOf(name),
                    folder.clientKeyOf(name));
        }
        return table;
    }
}
