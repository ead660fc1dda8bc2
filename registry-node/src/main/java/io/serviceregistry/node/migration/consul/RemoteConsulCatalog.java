package io.serviceregistry.node.migration.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.internal.consul.ConsulServiceDefinition;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.migration.bridge.BridgeRegistryAccess;
import io.serviceregistry.node.protocol.consul.ConsulCatalogQueries;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulCheckDefinition;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulJsonObject;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import java.io.IOException;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/** The catalog of a real Consul, as the bridge read it at one time. */
final class RemoteConsulCatalog {
    /** The services registered in Consul, in the form in which they are imported. */
    final List<ConsulRegistration> originals = new ArrayList<>();

    /** The instances that this cluster exported, each with its {@linkplain ConsulExporter#fingerprint fingerprint}. */
    final Map<ConsulExporter.Location, String> copies = new HashMap<>();

    /** Descriptions of the entries that cannot be imported, with the reasons. */
    final List<String> unreadable = new ArrayList<>();

    /** The services whose instances Consul failed to return. */
    final Set<String> failedServices = new HashSet<>();

    private final ConsulAgentClient agent;
    private final BridgeRegistryAccess registry;
    private final long readAtNanos;
    private boolean written;

    /** Reads the whole catalog. Throws {@link IOException} if Consul is unreachable. */
    RemoteConsulCatalog(ConsulAgentClient agent, BridgeRegistryAccess registry) throws IOException {
        this.agent = agent;
        this.registry = registry;
        JsonNode names = agent.get("catalog/services").json();
        // If the token lacks permissions, Consul returns an empty catalog and no error.
        if (!names.has(ConsulCatalogQueries.CONSUL_SERVICE)) {
            throw new IOException(
                    "the catalog lacks the service consul (expected: a token that can read all services and nodes)");
        }
        for (Map.Entry<String, JsonNode> service : names.properties()) {
            String name = service.getKey();
            if (name.matches("(?s)(.*/)?\\.{0,2}(/.*)?")) { // Consul would redirect the path of such a name
                unreadable.add(MessageEscaper.quote(name) + " cannot be requested from Consul");
            } else if (!name.equals(ConsulCatalogQueries.CONSUL_SERVICE)) {
                addService(name);
            }
        }
        this.readAtNanos = registry.clock().monotonicNanos();
    }

    /** Returns true if the bridge has written to Consul since this catalog was read, or if the read is older than {@code maxAge}. */
    boolean isStale(Duration maxAge) {
        return written || registry.clock().monotonicNanos() - readAtNanos >= maxAge.toNanos();
    }

    /** Queries Consul for a node's existence, without using the earlier read. */
    boolean hasNode(String node) throws IOException {
        return agent.get("catalog/node/" + node).json().hasNonNull("Node");
    }

    /** Sends a write to Consul. If Consul rejects it, reports the reason and returns false. */
    boolean put(String path, JsonNode body, Consumer<String> rejected) throws IOException {
        registry.requireLeadership();
        try {
            agent.put(path, body);
            written = true;
            return true;
        } catch (ConsulApiException e) {
            rejected.accept(String.valueOf(e.getMessage()));
            return false;
        }
    }

    private void addService(String name) throws IOException {
        try {
            JsonNode entries = agent.get(
                            "health/service/" + URLEncoder.encode(name, UTF_8).replace("+", "%20"))
                    .json();
            if (!entries.isArray()) {
                throw ConsulApiException.invalid("the response is not a list of instances");
            }
            entries.forEach(entry -> add(name, entry));
        } catch (ConsulApiException e) {
            failedServices.add(name);
            unreadable.add(name + ": " + e.getMessage());
        }
    }

    /**
     * Adds one entry of {@code health/service}. Copies exported by any registry cluster are never imported. Consul matches names
     * case-insensitively but lists each spelling separately, so only exact matches are imported.
     */
    private void add(String name, JsonNode entry) {
        String copiedBy =
                entry.at("/Node/Meta/" + ConsulExporter.BRIDGE_META_KEY).asText();
        if (copiedBy.equals(registry.clusterId())) {
            copies.put(
                    new ConsulExporter.Location(
                            entry.at("/Node/Node").asText(),
                            entry.at("/Service/ID").asText()),
                    ConsulExporter.fingerprint(entry));
        } else if (copiedBy.isEmpty()
                && entry.at("/Service/Service").asText().equals(name)
                && entry.at("/Service/Kind").asText().isEmpty()) {
            try {
                originals.add(original(name, new ConsulJsonObject("entry", entry)));
            } catch (ConsulApiException e) {
                unreadable.add(name + ": " + e.getMessage());
            }
        }
    }

    /**
     * Converts a Consul entry to a registration. Consul keeps running the checks; the copy gets one check with their worst status, and
     * without their outputs, which change constantly.
     */
    private static ConsulRegistration original(String name, ConsulJsonObject entry) {
        ConsulJsonObject node = entry.object("Node");
        ConsulRegistration service = ConsulRegistration.of(
                ConsulInstanceData.Node.read(node.text("Node"), node, "Meta"),
                ConsulServiceDefinition.read(entry.object("Service"), "Name", name));
        CheckStatus worst = CheckStatus.PASSING;
        String maintenanceReason = "";
        for (ConsulJsonObject check : entry.objects("Checks")) {
            String id = check.text("CheckID");
            if (id.startsWith(ConsulInstance.SERVICE_MAINTENANCE) || id.equals(ConsulInstance.NODE_MAINTENANCE)) {
                maintenanceReason = ConsulCheckDefinition.truncate(check.text("Notes", ConsulInstance.MAINTENANCE));
            } else if (!check.text("Status").equals("passing") && worst != CheckStatus.CRITICAL) {
                worst = check.text("Status").equals("warning") ? CheckStatus.WARNING : CheckStatus.CRITICAL;
            }
        }
        ConsulInstanceData.CheckLabel label = new ConsulInstanceData.CheckLabel(
                "service:" + service.service().id(), "Service '" + name + "' check", "", "", false);
        return service.with(List.of(ConsulCheckDefinition.passive(label, worst, "Copied from Consul")))
                .with(new ConsulInstanceData.Maintenance(maintenanceReason, ""));
    }
}
