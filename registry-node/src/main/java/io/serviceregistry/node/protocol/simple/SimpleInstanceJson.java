package io.serviceregistry.node.protocol.simple;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.List;

/**
 * Renders instances as JSON for the simple HTTP API. Instances without an endpoint cannot be called and must be filtered out first.
 *
 * @param nowMillis the registry time of the view that the instances come from
 */
record SimpleInstanceJson(long nowMillis) {
    /** Returns the response body of {@code /discover/{service}}. */
    ObjectNode discovered(String service, List<InstanceView> instances) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put("service", service);
        ArrayNode list = json.putArray("instances");
        instances.forEach(each -> {
            ObjectNode one = list.addObject();
            one.put("address", address(each));
            one.put("uptime_seconds", uptimeSeconds(each));
            addHeldFlag(one, each);
        });
        json.put("count", list.size());
        return json;
    }

    /** Returns the response body of {@code /services/{service}/instances}. */
    ArrayNode listed(List<InstanceView> instances) {
        ArrayNode list = JsonNodeFactory.instance.arrayNode();
        instances.forEach(each -> describe(list.addObject(), each));
        return list;
    }

    static boolean hasAddress(InstanceView instance) {
        return !instance.instance().spec().endpoints().isEmpty();
    }

    /** Returns the primary endpoint of an instance in the form in which it was registered. */
    static String address(InstanceView instance) {
        String uri = primaryUri(instance);
        return uri.startsWith(SimpleApiInstanceRef.DEFAULT_SCHEME)
                ? uri.substring(SimpleApiInstanceRef.DEFAULT_SCHEME.length())
                : uri;
    }

    private void describe(ObjectNode json, InstanceView instance) {
        InstanceSpec spec = instance.instance().spec();
        ParsedEndpoint parsedUri = ParsedEndpoint.of(primaryUri(instance));
        json.put("id", QualifiedInstanceIds.of(spec.key()));
        json.put("host", parsedUri.host());
        json.put("port", parsedUri.port());
        json.put("address", address(instance));
        json.put("status", instance.status().name());
        json.put("uptime_seconds", uptimeSeconds(instance));
        json.put("weight", spec.weight());
        ArrayNode tags = json.putArray("tags");
        spec.tags().forEach(tags::add);
        ObjectNode metadata = json.putObject("metadata");
        spec.metadata().forEach(metadata::put);
        ArrayNode endpoints = json.putArray("endpoints");
        spec.endpoints()
                .forEach(each -> endpoints.addObject().put("type", type(each)).put("url", each.uri()));
        addHeldFlag(json, instance);
    }

    /** Adds {@code "held": true} if the instance's lease has expired and it is listed only because of self-preservation. */
    private static void addHeldFlag(ObjectNode json, InstanceView instance) {
        if (instance.preserved()) {
            json.put("held", true);
        }
    }

    private static String type(Endpoint endpoint) {
        return endpoint.name().isEmpty() ? ParsedEndpoint.of(endpoint.uri()).scheme() : endpoint.name();
    }

    private static String primaryUri(InstanceView instance) {
        return instance.instance().spec().endpoints().get(0).uri();
    }

    /** Returns the seconds since the instance was last registered. */
    private long uptimeSeconds(InstanceView instance) {
        return Math.max(0, nowMillis - instance.instance().registeredAtMillis()) / 1_000;
    }
}
