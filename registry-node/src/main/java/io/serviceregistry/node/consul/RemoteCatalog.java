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
 * The catalog of a real Consul, as read by the bridge.
 *
 * @param originals the services registered in Consul, in the form in which they are imported
 * @param copies the instances that this cluster exported, each with its {@linkplain Export#stamp fingerprint}
 * @param unreadable descriptions of the entries that cannot be imported, with the reasons
 * @param unknown the services whose instances Consul failed to return
 */
record RemoteCatalog(
        List<Registration> originals, Map<Export.Place, String> copies, List<String> unreadable, Set<String> unknown) {
    /** Reads the whole catalog. Throws {@link IOException} if Consul is unreachable. */
    static RemoteCatalog read(RemoteAgent agent, String clusterId) throws IOException {
        JsonNode names = agent.get("catalog/services").json();
        // If the token lacks permissions, Consul returns an empty catalog and no error.
        if (!names.has(CatalogQueries.CONSUL)) {
            throw new IOException(
                    "the catalog lacks the service consul (expected: a token that can read all services and nodes)");
        }
        RemoteCatalog catalog =
                new RemoteCatalog(new ArrayList<>(), new HashMap<>(), new ArrayList<>(), new HashSet<>());
        for (Map.Entry<String, JsonNode> service : names.properties()) {
            String name = service.getKey();
            if (name.matches("(?s)(.*/)?\\.{0,2}(/.*)?")) { // Consul would redirect the path of such a name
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
                throw Refusal.invalid("the response is not a list of instances");
            }
            entries.forEach(entry -> add(name, entry, clusterId));
        } catch (Refusal e) {
            unknown.add(name);
            unreadable.add(name + ": " + e.getMessage());
        }
    }

    /**
     * Adds one entry of {@code health/service}. Copies exported by any registry cluster are never imported. Consul matches names
     * case-insensitively but lists each spelling separately, so only exact matches are imported.
     */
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

    /**
     * Converts a Consul entry to a registration. Consul keeps running the checks; the copy gets one check with their worst status, and
     * without their outputs, which change constantly.
     */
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
