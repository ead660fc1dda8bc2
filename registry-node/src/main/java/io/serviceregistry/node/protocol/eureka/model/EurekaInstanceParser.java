package io.serviceregistry.node.protocol.eureka.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Parses and normalizes an {@link EurekaInstance}. Input is read leniently, but only known fields are kept, each in canonical form, because
 * clients discard a whole fetch if one field is unknown or unreadable. The defaults match those of a Eureka server.
 */
public final class EurekaInstanceParser {
    private static final List<String> OPTIONAL_TEXT_FIELDS = List.of(
            "appGroupName",
            "homePageUrl",
            "statusPageUrl",
            "healthCheckUrl",
            "secureHealthCheckUrl",
            "vipAddress",
            "secureVipAddress",
            "asgName",
            "sid");

    private static final List<String> PORT_FIELDS = List.of("$", "@enabled", "port", "enabled");
    private static final int MAX_PORT = 65_535;

    /** The port that Spring registers if its web server is disabled. */
    private static final int NO_PORT = -1;

    private static final String AMAZON = "Amazon";
    private static final List<String> DATA_CENTERS = List.of("MyOwn", AMAZON, "Netflix");

    private EurekaInstanceParser() {}

    /** Parses an instance, with or without the {@code {"instance": ...}} wrapper. Throws {@link FieldValidationException} if it is invalid. */
    public static EurekaInstance parse(JsonNode body) {
        EurekaJsonObject given = new EurekaJsonObject(body.has("instance") ? body.path("instance") : body);
        String host = given.required("hostName");
        EurekaJsonObject dataCenter = given.object("dataCenterInfo");
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        json.put(
                "instanceId",
                id(given.text("instanceId", dataCenter.object("metadata").text("instance-id", host))));
        json.put("hostName", host);
        json.put("app", given.required("app").toUpperCase(Locale.ROOT));
        json.put("ipAddr", given.required("ipAddr"));
        json.put("status", status(given.text("status", "UP")));
        json.put("overriddenStatus", status(given.text("overriddenStatus", given.text("overriddenstatus"))));
        json.set("port", port(given, "port", 7001, true));
        json.set("securePort", port(given, "securePort", 7002, false));
        json.put("countryId", given.number("countryId", 1));
        json.set("dataCenterInfo", dataCenter(dataCenter));
        json.set("leaseInfo", lease(given.object("leaseInfo")));
        json.set("metadata", metadata(given.object("metadata").texts()));
        OPTIONAL_TEXT_FIELDS.stream()
                .filter(name -> !given.text(name).isEmpty())
                .forEach(name -> json.put(name, given.text(name)));
        json.put("isCoordinatingDiscoveryServer", Boolean.toString(given.flag("isCoordinatingDiscoveryServer", false)));
        json.put("lastUpdatedTimestamp", Long.toString(given.millis("lastUpdatedTimestamp")));
        json.put("lastDirtyTimestamp", Long.toString(given.millis("lastDirtyTimestamp")));
        return new EurekaInstance(json, false);
    }

    /** Returns metadata as JSON. Omits {@code @class}, which Java clients read as a type name, and the empty key, which XML forbids. */
    static ObjectNode metadata(Map<String, String> entries) {
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        entries.forEach(json::put);
        return json.remove(List.of("@class", ""));
    }

    private static String status(String text) {
        return EurekaStatus.find(text).orElse(EurekaStatus.UNKNOWN).name();
    }

    /**
     * Rejects an instance id with control characters. A URL path cannot contain them, so the instance could never be renewed or cancelled.
     */
    private static String id(String id) {
        if (id.chars().anyMatch(Character::isISOControl)) {
            throw new FieldValidationException("instanceId", id, "no control characters; the default is the hostName");
        }
        return id;
    }

    /** Parses a port: a number, Eureka's {@code $} and {@code @enabled}, or the Java field names {@code port} and {@code enabled}. */
    private static ObjectNode port(EurekaJsonObject instance, String name, int defaultNumber, boolean defaultEnabled) {
        EurekaJsonObject port = new EurekaJsonObject(instance.json().path(name), name + '.');
        boolean hasNumber = !port.text("$", port.text("port")).isEmpty();
        if (!hasNumber && port.json().properties().stream().anyMatch(field -> !PORT_FIELDS.contains(field.getKey()))) {
            throw new FieldValidationException(name, port.json().toString(), "{\"$\": 8080, \"@enabled\": true}");
        }
        int number = port.json().isObject()
                ? port.number("$", port.number("port", defaultNumber))
                : instance.number(name, defaultNumber);
        boolean enabled = port.flag("@enabled", port.flag("enabled", defaultEnabled));
        if (enabled && !hasNumber && (port.json().has("$") || port.json().has("port"))) {
            throw FieldValidationException.describing(name, "enabled, but its number is empty", "0.." + MAX_PORT);
        }
        if (enabled && (number < NO_PORT || number > MAX_PORT)) {
            throw new FieldValidationException(name, Integer.toString(number), "0.." + MAX_PORT);
        }
        return JsonNodeFactory.instance.objectNode().put("$", number).put("@enabled", Boolean.toString(enabled));
    }

    private static ObjectNode dataCenter(EurekaJsonObject given) {
        String name = DATA_CENTERS.stream()
                .filter(given.text("name")::equalsIgnoreCase)
                .findAny()
                .orElseThrow(() -> new FieldValidationException(
                        "dataCenterInfo.name", given.text("name"), "one of " + DATA_CENTERS));
        ObjectNode json = JsonNodeFactory.instance.objectNode();
        if (name.equals(AMAZON)) {
            json.put("@class", "com.netflix.appinfo.AmazonInfo").put("name", name);
            return json.set("metadata", metadata(given.object("metadata").texts()));
        }
        return json.put("@class", "com.netflix.appinfo.InstanceInfo$DefaultDataCenterInfo")
                .put("name", name);
    }

    private static ObjectNode lease(EurekaJsonObject given) {
        int interval = given.number("renewalIntervalInSecs", 0);
        int duration = given.number("durationInSecs", 0);
        return JsonNodeFactory.instance
                .objectNode()
                .put("renewalIntervalInSecs", interval > 0 ? interval : 30)
                .put("durationInSecs", duration > 0 ? duration : 90)
                .put("registrationTimestamp", given.millis("registrationTimestamp"))
                .put("lastRenewalTimestamp", given.millis("lastRenewalTimestamp"))
                .put("evictionTimestamp", 0)
                .put("serviceUpTimestamp", given.millis("serviceUpTimestamp"));
    }
}
