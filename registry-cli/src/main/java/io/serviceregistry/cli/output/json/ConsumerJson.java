package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.ConsumerPage;

/** Formats the consumers of a service as JSON. */
public final class ConsumerJson {
    private ConsumerJson() {}

    public static ObjectNode of(String namespace, String service, ConsumerPage page) {
        ObjectNode json = WriteResultJson.empty()
                .put("namespace", namespace)
                .put("service", service)
                .put("registered", page.registered())
                .put("complete", isComplete(page))
                .put("more", page.hasNext())
                .put("retention_millis", page.retention().toMillis())
                .put("home_cluster", page.homeCluster().isEmpty() ? null : page.homeCluster());
        ArrayNode consumers = json.putArray("consumers");
        for (ConsumerPage.Usage row : page.consumers()) {
            ArrayNode nodeIds = consumers
                    .addObject()
                    .put("caller", row.caller())
                    .put("reported_service", row.reportedService().isEmpty() ? null : row.reportedService())
                    .put("address", row.address())
                    .put("protocol", row.protocol())
                    .put("open_watches", row.openWatches())
                    .put("idle_millis", row.idle().toMillis())
                    .put("whole_namespace", row.wholeNamespace())
                    .put("cluster", row.cluster().isEmpty() ? null : row.cluster())
                    .putArray("node_ids");
            row.nodeIds().forEach(nodeIds::add);
        }
        ArrayNode nodes = json.putArray("nodes");
        for (ConsumerPage.NodeReport node : page.nodes()) {
            nodes.addObject()
                    .put("node_id", node.nodeId())
                    .put("status", node.status().name())
                    .put("recorded_millis", node.recorded().toMillis());
        }
        return json;
    }

    /** Returns true if a script may conclude that the service had no other consumer during the retention. */
    private static boolean isComplete(ConsumerPage page) {
        return !page.hasNext()
                && page.homeCluster().isEmpty()
                && page.nodes().stream()
                        .allMatch(node -> node.status() == ConsumerPage.Coverage.COMPLETE
                                && node.recorded().compareTo(page.retention()) >= 0);
    }
}
