package io.serviceregistry.node.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.model.CheckStatus;
import java.io.IOException;
import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * All that the bridge has read of Consul's catalog.
 *
 * @param originals what is registered there, as it is to be copied here
 * @param copies this cluster's copies there, each with its {@linkplain Export#stamp stamp}
 * @param unreadable the entries that mean nothing here, and why
 * @param unknown the services whose instances Consul has not told
 */
record RemoteCatalog(
        List<Registration> originals, Map<Export.Place, String> copies, List<String> unreadable, Set<String> unknown) {
    /** Throws when Consul is away. */
    static RemoteCatalog read(RemoteAgent agent, String clusterId) throws IOException {
        JsonNode names = agent.get("catalog/services").json();
        // To a token without rights Consul shows an empty catalog, and no error.
        if (!names.has(CatalogQueries.CONSUL)) {
            throw new IOException(
                    "its catalog lacks the service consul (expected: a token that reads all services and nodes)");
        }
        RemoteCatalog catalog =
                new RemoteCatalog(new ArrayList<>(), new HashMap<>(), new ArrayList<>(), new HashSet<>());
        for (Map.Entry<String, JsonNode> service : names.properties()) {
            String name = service.getKey();
            if (name.matches("(?s)(.*/)?\\.{0,2}(/.*)?")) { // Consul would redirect its path
                catalog.unreadable.add(Quoted.of(name) + " cannot be requested from Consul");
            } else if (!name.equals(CatalogQueries.CONSUL)) {
                catalog.addService(agent, name, clusterId);
            }
        }
        return catalog;
    }

    private void addService(RemoteAgent agent, String name, String clusterId) throws IOException {
        try {
            JsonNode entries = agent.get(
                            "health/service/" + URLEncoder.encode(name, UTF_8).replace("+", "%20"))
                    .json();
            if (!entries.isArray()) {
                throw Refusal.invalid("its instances are no list");
            }
            entries.forEach(entry -> add(name, entry, clusterId));
        } catch (Refusal e) {
            unknown.add(name);
            unreadable.add(name + ": " + e.getMessage());
        }
    }

    /** No copy is copied, whichever cluster's it is. Consul finds a name in every letter case, and lists each by itself. */
    private void add(String name, JsonNode entry, String clusterId) {
        String copiedBy = entry.path("Node").path("Meta").path(Export.MARK).asText();
        if (copiedBy.equals(clusterId)) {
            copies.put(
                    new Export.Place(
                            entry.at("/Node/Node").asText(),
                            entry.at("/Service/ID").asText()),
                    Export.stamp(entry));
        } else if (copiedBy.isEmpty()
                && entry.at("/Service/Service").asText().equals(name)
                && entry.at("/Service/Kind").asText().isEmpty()) {
            try {
                originals.add(original(name, new Fields("entry", entry)));
            } catch (Refusal e) {
                unreadable.add(name + ": " + e.getMessage());
            }
        }
    }

    /** Consul goes on checking it; the copy has one check with the verdict, and without outputs, which change all the time. */
    private static Registration original(String name, Fields entry) {
        Fields node = entry.object("Node");
        Registration service = Registration.read(
                new Document.Node(
                        node.text("Node"),
                        Registration.host("node", node.text("Address")),
                        node.map("Meta", Fields::text)),
                name,
                entry.object("Service"));
        CheckStatus worst = CheckStatus.PASSING;
        String away = "";
        for (Fields check : entry.objects("Checks")) {
            String id = check.text("CheckID");
            if (id.startsWith(Listing.SERVICE_MAINTENANCE) || id.equals(Listing.NODE_MAINTENANCE)) {
                away = Definition.shortened(check.text("Notes", Listing.MAINTENANCE));
            } else if (!check.text("Status").equals("passing") && worst != CheckStatus.CRITICAL) {
                worst = check.text("Status").equals("warning") ? CheckStatus.WARNING : CheckStatus.CRITICAL;
            }
        }
        Document.Label label =
                new Document.Label("service:" + service.service().id(), "Service '" + name + "' check", "", "", false);
        return service.with(List.of(Definition.stated(label, worst, "Copied from Consul")))
                .with(new Document.Maintenance(away, ""));
    }
}
