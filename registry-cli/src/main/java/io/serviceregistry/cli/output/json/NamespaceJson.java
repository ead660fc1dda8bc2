package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.NamespaceSummary;
import java.util.List;

/** Formats namespace summaries as JSON. */
public final class NamespaceJson {
    private NamespaceJson() {}

    public static ObjectNode of(AnswerHeader header, List<NamespaceSummary> summaries) {
        ObjectNode json = ServiceJson.putHeader(WriteResultJson.empty(), header);
        ArrayNode namespaces = json.putArray("namespaces");
        for (NamespaceSummary summary : summaries) {
            namespaces
                    .addObject()
                    .put("namespace", summary.namespace())
                    .put("services", summary.services())
                    .put("impaired_services", summary.impairedServices())
                    .put("held_services", summary.heldServices())
                    .put("total", summary.total())
                    .put("healthy", summary.healthy());
        }
        return json;
    }
}
