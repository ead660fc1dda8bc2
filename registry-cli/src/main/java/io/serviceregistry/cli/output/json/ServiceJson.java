package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.ClusterResult;
import io.serviceregistry.client.ServiceInstances;
import io.serviceregistry.client.ServiceSummary;
import io.serviceregistry.proto.v1.NamespaceSummary;
import java.util.List;

/** Formats the results of {@code discover}, {@code services} and {@code namespaces} as JSON. */
public final class ServiceJson {
    private ServiceJson() {}

    /** Returns the output of {@code discover}. The key {@code empty_reason} is present if and only if no instance matches. */
    public static ObjectNode of(String namespace, ServiceInstances found) {
        ObjectNode json = WriteResultJson.empty();
        json.put("service", found.service());
        json.put("namespace", namespace);
        putHeader(json, found.header());
        json.put("total", found.total());
        json.put("matching", found.matching());
        json.put("held", found.held());
        json.put("spilled_over", found.spilledOver());
        json.put("next_page_token", found.hasNext() ? found.nextPageToken() : null);
        found.whyEmpty().ifPresent(reason -> json.put("empty_reason", reason.name()));
        found.otherNamespaces()
                .forEach(other -> json.withArrayProperty("other_namespaces").add(other));
        ArrayNode instances = json.putArray("instances");
        found.instances().forEach(instance -> instances.add(InstanceJson.of(instance)));
        return json;
    }

    /** Returns the output of {@code services}. */
    public static ObjectNode of(String namespace, AnswerHeader header, List<ServiceSummary> summaries) {
        ObjectNode json = WriteResultJson.empty();
        json.put("namespace", namespace);
        putHeader(json, header);
        ArrayNode services = json.putArray("services");
        for (ServiceSummary summary : summaries) {
            ObjectNode service = services.addObject();
            service.put("service", summary.service());
            service.put("total", summary.total());
            service.put("healthy", summary.healthy());
            service.put("held", summary.held());
            service.put("modified_revision", summary.modifiedRevision());
            ObjectNode counts = service.putObject("counts");
            summary.counts().forEach((status, count) -> counts.put(status.name(), count));
        }
        return json;
    }

    /** Adds the cluster and staleness of a read that named a cluster or requested failover, and returns {@code json}. */
    public static ObjectNode withCluster(ObjectNode json, ClusterResult<?> result) {
        return json.put("cluster", result.cluster()).put("stale", result.stale());
    }

    /** Adds the revision, log index, node and age from a response header, and returns {@code json}. */
    private static ObjectNode putHeader(ObjectNode json, AnswerHeader header) {
        json.put("revision", header.revision());
        json.put("log_index", header.logIndex());
        json.put("node", header.nodeId());
        if (header.age() != null) {
            json.put("age_millis", header.age().toMillis());
        }
        if (header.isAgeUnknown()) {
            json.put("age_unknown", true);
        }
        return json;
    }

    public static ObjectNode namespaces(AnswerHeader header, List<NamespaceSummary> summaries) {
        ObjectNode json = putHeader(WriteResultJson.empty(), header);
        ArrayNode list = json.putArray("namespaces");
        summaries.forEach(summary -> list.add(MessageJson.of(summary)));
        return json;
    }
}
