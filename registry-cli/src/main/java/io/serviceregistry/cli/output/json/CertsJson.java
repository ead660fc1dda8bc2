package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.certs.CertsFolder;
import io.serviceregistry.cli.certs.ClientCertificate;
import io.serviceregistry.cli.certs.NodeCertificate;
import io.serviceregistry.cli.certs.NodeSubjectAltNames;
import java.util.List;

/** Formats newly issued certificates as JSON. */
public final class CertsJson {
    private CertsJson() {}

    public static ObjectNode of(CertsFolder folder, List<NodeCertificate> issued, List<ClientCertificate> clients) {
        ObjectNode json = WriteResultJson.empty().put("ca", folder.roots().toString());
        ArrayNode nodes = json.putArray("nodes");
        for (NodeCertificate certificate : issued) {
            NodeSubjectAltNames names = certificate.names();
            ArrayNode hosts = nodes.addObject()
                    .put("id", names.nodeId())
                    .put("cluster", names.clusterId())
                    .put("cert", folder.certificateOf(names.nodeId()).toString())
                    .put("key", folder.keyOf(names.nodeId()).toString())
                    .put("expires_at", certificate.expiresAt().toString())
                    .putArray("hosts");
            names.hosts().forEach(hosts::add);
        }
        ArrayNode list = json.putArray("clients");
        for (ClientCertificate client : clients) {
            String name = client.workload().name();
            list.addObject()
                    .put("who", client.workload().uri())
                    .put("cert", folder.clientCertificateOf(name).toString())
                    .put("key", folder.clientKeyOf(name).toString())
                    .put("expires_at", client.expiresAt().toString());
        }
        return json;
    }
}
