package io.serviceregistry.node.protocol.prometheus;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.io.SerializedString;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes instances as Prometheus target groups: one per endpoint, with its address and with labels for relabelling, sorted by name. An
 * object writes one list, and encodes each label name once.
 */
final class TargetGroupWriter {
    /** Limits the encoded names that are kept, in case each instance has metadata keys of its own. */
    private static final int MAX_CACHED_NAMES = 1_000;

    private static final JsonFactory JSON = new JsonFactory();
    private static final SerializedString TARGETS = new SerializedString("targets");
    private static final SerializedString LABELS = new SerializedString("labels");
    private static final SerializedString ENDPOINT_NAME = label("endpoint_name");
    private static final SerializedString HELD = label("held");
    private static final SerializedString INSTANCE_ID = label("instance_id");
    private static final SerializedString NAMESPACE = label("namespace");
    private static final SerializedString SCHEME = label("scheme");
    private static final SerializedString SERVICE = label("service");
    private static final SerializedString STATUS = label("status");
    private static final SerializedString TAGS = label("tags");
    private static final SerializedString ZONE = label("zone");
    private static final Pattern INVALID_IN_LABEL = Pattern.compile("[^a-zA-Z0-9_]");
    private static final Comparator<SerializedString> BY_NAME = Comparator.comparing(SerializedString::getValue);

    private final JsonGenerator json;
    private final Map<String, SerializedString> metadataLabels = new HashMap<>();

    private TargetGroupWriter(JsonGenerator json) {
        this.json = json;
    }

    /** Writes the JSON array of all target groups in UTF-8. */
    static void write(Stream<InstanceView> instances, Optional<String> endpointName, OutputStream out)
            throws IOException {
        try (JsonGenerator json = JSON.createGenerator(out)) {
            TargetGroupWriter groups = new TargetGroupWriter(json);
            json.writeStartArray();
            for (Iterator<InstanceView> each = instances.iterator(); each.hasNext(); ) {
                InstanceView instance = each.next();
                for (Endpoint endpoint : instance.instance().spec().endpoints()) {
                    if (endpointName.isEmpty() || endpointName.get().equals(endpoint.name())) {
                        groups.write(instance, endpoint);
                    }
                }
            }
            json.writeEndArray();
        }
    }

    private void write(InstanceView instance, Endpoint endpoint) throws IOException {
        InstanceSpec spec = instance.instance().spec();
        ParsedEndpoint address = ParsedEndpoint.of(endpoint.uri());
        json.writeStartObject();
        json.writeFieldName(TARGETS);
        json.writeStartArray();
        json.writeString(address.hostAndPort());
        json.writeEndArray();
        json.writeFieldName(LABELS);
        json.writeStartObject();
        write(ENDPOINT_NAME, endpoint.name());
        write(HELD, Boolean.toString(instance.preserved()));
        write(INSTANCE_ID, spec.key().instanceId());
        // If several metadata keys map to the same label name, the first one wins.
        Map<SerializedString, String> metadata = new TreeMap<>(BY_NAME);
        spec.metadata().forEach((key, value) -> metadata.putIfAbsent(metadataLabel(key), value));
        for (Map.Entry<SerializedString, String> entry : metadata.entrySet()) {
            write(entry.getKey(), entry.getValue());
        }
        write(NAMESPACE, spec.key().service().namespace());
        write(SCHEME, address.scheme());
        write(SERVICE, spec.key().service().service());
        write(STATUS, instance.status().name());
        // The leading and trailing commas let a relabelling rule match ",tag," at any position.
        write(TAGS, ',' + String.join(",", spec.tags()) + ',');
        write(ZONE, spec.zone());
        json.writeEndObject();
        json.writeEndObject();
    }

    private void write(SerializedString label, String value) throws IOException {
        json.writeFieldName(label);
        json.writeString(value);
    }

    private SerializedString metadataLabel(String key) {
        if (metadataLabels.size() > MAX_CACHED_NAMES) {
            metadataLabels.clear();
        }
        return metadataLabels.computeIfAbsent(
                key, any -> label("metadata_" + INVALID_IN_LABEL.matcher(any).replaceAll("_")));
    }

    private static SerializedString label(String name) {
        return new SerializedString("__meta_registry_" + name);
    }
}
