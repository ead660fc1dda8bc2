package io.serviceregistry.node.protocol.eureka.model;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * An instance in Eureka's data model.
 *
 * @param json the instance as normalized by {@link EurekaInstanceParser}; never modified
 * @param copy true if the instance's client uses a real Eureka server, which replicates the instance to the registry
 */
public record EurekaInstance(ObjectNode json, boolean copy) {
    /**
     * The metadata key that marks instances sent to Eureka servers with the cluster id, so that the registry recognizes its own records.
     */
    private static final String SENDER_KEY = "registry.cluster";

    public String app() {
        return json.path("app").asText();
    }

    public String id() {
        return json.path("instanceId").asText();
    }

    public EurekaStatus status() {
        return EurekaStatus.valueOf(json.path("status").asText());
    }

    public EurekaStatus override() {
        return EurekaStatus.valueOf(json.path("overriddenStatus").asText());
    }

    /**
     * Returns {@code lastDirtyTimestamp}, the time of the client's last change by its own clock, or 0 if unknown. Of two records, the one
     * with the later timestamp wins.
     */
    public long dirtyMillis() {
        return json.path("lastDirtyTimestamp").asLong();
    }

    public long renewedMillis() {
        return lease("lastRenewalTimestamp");
    }

    public Duration ttl() {
        return Duration.ofSeconds(lease("durationInSecs"));
    }

    public Duration renewalInterval() {
        return Duration.ofSeconds(lease("renewalIntervalInSecs"));
    }

    /** Returns a mutable copy of the metadata. */
    public SortedMap<String, String> metadata() {
        return new EurekaJsonObject(json.path("metadata")).texts();
    }

    /** Returns the {@code weight} metadata entry, which Spring's load balancer reads. It is at least 1. */
    public long weight() {
        return Math.max(1, json.path("metadata").path("weight").asInt(1));
    }

    public boolean wasSentBy(String clusterId) {
        return json.path("metadata").path(SENDER_KEY).asText().equals(clusterId);
    }

    public EurekaInstance sentBy(String clusterId) {
        return plusMetadata(Map.of(SENDER_KEY, clusterId));
    }

    /** Returns this instance as it is stored if a Eureka server sent it: marked as a copy, and without the registry's sender mark. */
    public EurekaInstance asReplicated() {
        Map<String, String> metadata = metadata();
        metadata.remove(SENDER_KEY);
        return withMetadata(metadata).asCopy(true);
    }

    public EurekaInstance asCopy(boolean isCopy) {
        return new EurekaInstance(json, isCopy);
    }

    public EurekaInstance withStatus(EurekaStatus status, EurekaStatus override) {
        return with(next -> next.put("status", status.name()).put("overriddenStatus", override.name()));
    }

    public EurekaInstance withMetadata(Map<String, String> metadata) {
        return with(next -> next.set("metadata", EurekaInstanceParser.metadata(metadata)));
    }

    public EurekaInstance plusMetadata(Map<String, String> entries) {
        Map<String, String> metadata = metadata();
        metadata.putAll(entries);
        return withMetadata(metadata);
    }

    /** Returns a copy without VIPs of the form {@code HOST:PORT}, which the Netflix client uses if no VIP is configured. */
    public EurekaInstance withoutDefaultVips() {
        return with(next -> Map.of("vipAddress", "port", "secureVipAddress", "securePort")
                .forEach((vip, port) -> {
                    String defaultVip = json.path("hostName").asText()
                            + ':'
                            + json.path(port).path("$").asInt();
                    if (json.path(vip).asText().equals(defaultVip)) {
                        next.remove(vip);
                    }
                }));
    }

    public EurekaInstance withDirtyMillis(long millis) {
        return with(next -> next.put("lastDirtyTimestamp", Long.toString(millis)));
    }

    /** Returns a copy with the server-assigned timestamps set. Renewals do not update them, so that responses remain cacheable. */
    public EurekaInstance registeredAt(long millis) {
        ObjectNode lease = json.get("leaseInfo") instanceof ObjectNode given ? given.deepCopy() : json.objectNode();
        lease.put("registrationTimestamp", millis)
                .put("lastRenewalTimestamp", millis)
                .put("serviceUpTimestamp", millis);
        return with(
                next -> next.put("lastUpdatedTimestamp", Long.toString(millis)).set("leaseInfo", lease));
    }

    /** The copy shares its nested objects with this instance, so a change must replace one instead of modifying it. */
    private EurekaInstance with(Consumer<ObjectNode> change) {
        ObjectNode next = json.objectNode().setAll(json);
        change.accept(next);
        return new EurekaInstance(next, copy);
    }

    private long lease(String field) {
        return json.path("leaseInfo").path(field).asLong();
    }
}
