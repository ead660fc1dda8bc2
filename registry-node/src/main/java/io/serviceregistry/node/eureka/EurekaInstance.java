package io.serviceregistry.node.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * An instance as Eureka knows it.
 *
 * @param json as {@link InstanceReader} makes it; never changed
 * @param copy true while its process talks to a Eureka server, which replicates it here
 */
record EurekaInstance(ObjectNode json, boolean copy) {
    /** A key of the metadata at Eureka servers, with the cluster's id: by it the registry knows what it has sent there itself. */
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

    /** When its process last changed it, by that process's clock: of two records the later one holds. 0 when it does not say. */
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

    /** The caller's to change. */
    SortedMap<String, String> metadata() {
        return new Fields(json.path("metadata")).texts();
    }

    /** As Spring's load balancer reads it. */
    long weight() {
        return Math.max(1, json.path("metadata").path("weight").asInt(1));
    }

    boolean wasSentBy(String clusterId) {
        return json.path("metadata").path(SENDER).asText().equals(clusterId);
    }

    EurekaInstance sentBy(String clusterId) {
        return adding(Map.of(SENDER, clusterId));
    }

    /** As it is kept when a Eureka server has sent it. */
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

    /** Netflix' client uses {@code HOST:PORT} if no VIP is configured. */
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

    /** With the times that a server sets. Renewals leave them alone, or no answer could be given twice. */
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
