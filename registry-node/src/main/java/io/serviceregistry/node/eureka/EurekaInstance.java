package io.serviceregistry.node.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * An instance in Eureka's data model.
 *
 * @param json the instance as normalized by {@link InstanceReader}; never modified
 * @param copy true if the instance's client uses a real Eureka server, which replicates the instance to the registry
 */
record EurekaInstance(ObjectNode json, boolean copy) {
    /**
     * The metadata key that marks instances sent to Eureka servers with the cluster id, so that the registry recognizes its own records.
     */
    private static final String SENDER = "registry.cluster";

    String app() {
        return json.path("app").asText();
    }

    String id() {
        return json.path("instanceId").asText();
    }

    EurekaStatus status() {
        return EurekaStatus.valueOf(json.path("status").asText());
    }

    EurekaStatus override() {
        return EurekaStatus.valueOf(json.path("overriddenStatus").asText());
    }

    /**
     * Returns {@code lastDirtyTimestamp}, the time of the client's last change by its own clock, or 0 if unknown. Of two records, the one
     * with the later timestamp wins.
     */
    long dirtyMillis() {
        return json.path("lastDirtyTimestamp").asLong();
    }

    long renewedMillis() {
        return lease("lastRenewalTimestamp");
    }

    Duration ttl() {
        return Duration.ofSeconds(lease("durationInSecs"));
    }

    Duration renewalInterval() {
        return Duration.ofSeconds(lease("renewalIntervalInSecs"));
    }

    /** Returns a mutable copy of the metadata. */
    SortedMap<String, String> metadata() {
        return new Fields(json.path("metadata")).texts();
    }

    /** Returns the {@code weight} metadata entry, which Spring's load balancer reads. It is at least 1. */
    long weight() {
        return Math.max(1, json.path("metadata").path("weight").asInt(1));
    }

    boolean wasSentBy(String clusterId) {
        return json.path("metadata").path(SENDER).asText().equals(clusterId);
    }

    EurekaInstance sentBy(String clusterId) {
        return adding(Map.of(SENDER, clusterId));
    }

    /** Returns this instance as it is stored if a Eureka server sent it: marked as a copy, and without the registry's sender mark. */
    EurekaInstance replicated() {
        Map<String, String> metadata = metadata();
        metadata.remove(SENDER);
        return withMetadata(metadata).asCopy(true);
    }

    EurekaInstance asCopy(boolean isCopy) {
        return new EurekaInstance(json, isCopy);
    }

    EurekaInstance withStatus(EurekaStatus status, EurekaStatus override) {
        return with(next -> next.put("status", status.name()).put("overriddenStatus", override.name()));
    }

    EurekaInstance withMetadata(Map<String, String> metadata) {
        return with(next -> next.set("metadata", InstanceReader.metadata(metadata)));
    }

    EurekaInstance adding(Map<String, String> entries) {
        Map<String, String> metadata = metadata();
        metadata.putAll(entries);
        return withMetadata(metadata);
    }

    /** Returns a copy without VIPs of the form {@code HOST:PORT}, which the Netflix client uses if no VIP is configured. */
    EurekaInstance withoutDefaultVips() {
        return with(next -> Map.of("vipAddress", "port", "secureVipAddress", "securePort")
                .forEach((vip, port) -> {
                    String byDefault = json.path("hostName").asText()
                            + ':'
                            + json.path(port).path("$").asInt();
                    if (json.path(vip).asText().equals(byDefault)) {
                        next.remove(vip);
                    }
                }));
    }

    EurekaInstance dirtyAt(long millis) {
        return with(next -> next.put("lastDirtyTimestamp", Long.toString(millis)));
    }

    /** Returns a copy with the server-assigned timestamps set. Renewals do not update them, so that responses remain cacheable. */
    EurekaInstance registeredAt(long millis) {
        return with(next -> next.put("lastUpdatedTimestamp", Long.toString(millis))
                .withObjectProperty("leaseInfo")
                .put("registrationTimestamp", millis)
                .put("lastRenewalTimestamp", millis)
                .put("serviceUpTimestamp", millis));
    }

    private EurekaInstance with(Consumer<ObjectNode> change) {
        ObjectNode next = json.deepCopy();
        change.accept(next);
        return new EurekaInstance(next, copy);
    }

    private long lease(String field) {
        return json.path("leaseInfo").path(field).asLong();
    }
}
