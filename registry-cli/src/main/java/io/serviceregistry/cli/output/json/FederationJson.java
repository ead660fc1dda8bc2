package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.federation.FederationReport;
import io.serviceregistry.client.federation.MirrorStatus;
import io.serviceregistry.client.federation.RemoteLink;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Formats the result of {@code federation status} as JSON. */
public final class FederationJson {
    private FederationJson() {}

    public static ObjectNode of(FederationReport report) {
        ObjectNode json = WriteResultJson.empty().put("healthy", report.isHealthy());
        ArrayNode remotes = json.putArray("remotes");
        for (FederationReport.Link link : report.links()) {
            ArrayNode mirrors =
                    putSettings(remotes.addObject(), link.settings()).putArray("mirrors");
            link.mirrors()
                    .forEach(mirror -> putStatus(mirrors.addObject().put("node", mirror.node()), mirror.status()));
        }
        ArrayNode unanswered = json.putArray("unanswered");
        report.failedNodes()
                .forEach((node, error) ->
                        unanswered.addObject().put("node", node).put("error", error));
        return json;
    }

    private static ObjectNode putSettings(ObjectNode json, RemoteLink link) {
        json.put("name", link.name()).put("priority", link.priority());
        link.addresses().forEach(json.putArray("addresses")::add);
        json.put("tls", link.tls());
        json.put("server_name", nullIfEmpty(link.serverName()));
        json.put("has_token", !link.token().isEmpty());
        link.namespaces().forEach(json.putArray("namespaces")::add);
        link.homeNamespaces().forEach(json.putArray("home_namespaces")::add);
        return json.put("max_instances", link.maxInstances());
    }

    private static void putStatus(ObjectNode json, MirrorStatus mirror) {
        json.put("namespace", mirror.namespace());
        json.put("state", mirror.state().name());
        json.put("cluster_id", nullIfEmpty(mirror.clusterId()));
        json.put("revision", mirror.revision());
        json.put("age_millis", millis(mirror.age()));
        json.put("instances", mirror.instances());
        json.put("address", nullIfEmpty(mirror.address()));
        json.put("round_trip_millis", millis(mirror.roundTrip()));
        json.put("error", Objects.toString(mirror.error(), null));
        json.put("error_message", nullIfEmpty(mirror.errorMessage()));
    }

    private static @Nullable String nullIfEmpty(String text) {
        return text.isEmpty() ? null : text;
    }

    private static @Nullable Long millis(@Nullable Duration duration) {
        return duration == null ? null : duration.toMillis();
    }
}
