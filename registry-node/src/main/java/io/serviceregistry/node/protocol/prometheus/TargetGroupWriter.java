package io.serviceregistry.node.protocol.prometheus;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Writes instances as Prometheus target groups: one per endpoint, with its address and with labels for relabelling. */
final class TargetGroupWriter {
    private static final String META = "__meta_registry_";
    private static final JsonFactory JSON = new JsonFactory();

    private TargetGroupWriter() {}

    /** Writes the JSON array of all target groups in UTF-8. */
    static void write(Stream<InstanceView> instances, Optional<String> endpointName, OutputStream out)
            throws IOException {
        try (JsonGenerator json = JSON.createGenerator(out)) {
            json.writeStartArray();
            for (Iterator<InstanceView> each = instances.iterator(); each.hasNext(); ) {
                write(each.next(), endpointName, json);
            }
            json.writeEndArray();
        }
    }

    private static void write(InstanceView instance, Optional<String> endpointName, JsonGenerator json)
            throws IOException {
        for (Endpoint endpoint : instance.instance().spec().endpoints()) {
            if (endpointName.isPresent() && !endpointName.get().equals(endpoint.name())) {
                continue;
            }
            json.writeStartObject();
            json.writeArrayFieldStart("targets");
            json.writeString(ParsedEndpoint.of(endpoint.uri()).hostAndPort());
            json.writeEndArray();
            json.writeObjectFieldStart("labels");
            for (Map.Entry<String, String> label : labels(instance, endpoint).entrySet()) {
                json.writeStringField(META + label.getKey(), label.getValue());
            }
            json.writeEndObject();
            json.writeEndObject();
        }
    }

    private static Map<String, String> labels(InstanceView instance, Endpoint endpoint) {
        InstanceSpec spec = instance.instance().spec();
        Map<String, String> labels = new TreeMap<>();
        labels.put("namespace", spec.key().service().namespace());
        labels.put("service", spec.key().service().service());
        labels.put("instance_id", spec.key().instanceId());
        labels.put("zone", spec.zone());
        labels.put("status", instance.status().name());
        labels.put("held", Boolean.toString(instance.preserved()));
        labels.put("endpoint_name", endpoint.name());
        labels.put("scheme", ParsedEndpoint.of(endpoint.uri()).scheme());
        // The leading and trailing commas let a relabelling rule match ",tag," at any position.
        labels.put("tags", ',' + String.join(",", spec.tags()) + ',');
        // If several metadata keys map to the same label name, the first one wins.
        spec.metadata()
                .forEach((key, value) -> labels.putIfAbsent("metadata_" + key.replaceAll("[^a-zA-Z0-9_]", "_"), value));
        return labels;
    }
}
