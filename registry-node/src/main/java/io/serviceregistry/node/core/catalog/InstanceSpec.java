package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.HeapSize;
import io.serviceregistry.node.core.lease.Lease;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The definition of an instance as supplied by its registrant, with defaults filled in. Metadata, tags and checks are sorted, so that equal
 * specs serialize to equal bytes. Endpoints keep their order, and the first is the primary one.
 *
 * @param tags the tags that readers see. In a stored instance, they include the exclusive tags that it holds
 * @param ttlMillis the lease TTL, or {@link #NO_TTL} if no renewals are expected
 * @param removeAfterMillis the delay from lease expiry to removal, or {@link #NEVER_REMOVE} to keep an expired instance
 */
public record InstanceSpec(
        InstanceKey key,
        List<Endpoint> endpoints,
        SortedMap<String, String> metadata,
        List<String> tags,
        String zone,
        int weight,
        DeclaredInstanceStatus status,
        List<HealthCheck> checks,
        long ttlMillis,
        long removeAfterMillis,
        ProtocolSpecificData origin,
        ExclusiveTags exclusive)
        implements Fingerprint.Part {
    public static final long NO_TTL = Lease.NO_TTL;
    public static final long NEVER_REMOVE = -1;
    public static final int DEFAULT_WEIGHT = 100;

    public InstanceSpec {
        endpoints = List.copyOf(endpoints);
        metadata = MetadataMap.copyOf(metadata);
        tags = tags.size() < 2
                ? List.copyOf(tags)
                : tags.stream().sorted().distinct().toList();
        checks = checks.size() < 2 ? List.copyOf(checks) : sorted(checks);
        if (ttlMillis < 0) {
            throw new IllegalArgumentException("ttlMillis: " + ttlMillis + " (expected: >= 0)");
        }
        if (removeAfterMillis < NEVER_REMOVE) {
            throw new IllegalArgumentException("removeAfterMillis: " + removeAfterMillis + " (expected: >= -1)");
        }
    }

    private static List<HealthCheck> sorted(List<HealthCheck> checks) {
        return checks.stream().sorted((a, b) -> a.name().compareTo(b.name())).toList();
    }

    /** Returns a builder for a spec that initially has no endpoints, no TTL and no zone. */
    public static Builder builder(InstanceKey key) {
        return new Builder(key);
    }

    public Builder toBuilder() {
        return new Builder(key)
                .endpoints(endpoints)
                .metadata(metadata)
                .tags(tags)
                .zone(zone)
                .weight(weight)
                .status(status)
                .checks(checks)
                .ttlMillis(ttlMillis)
                .removeAfterMillis(removeAfterMillis)
                .origin(origin)
                .exclusive(exclusive);
    }

    /** Returns the lowest feature level at which every member can apply and store this spec. */
    public int requiredLevel() {
        if (!exclusive.isEmpty()) {
            return Math.max(HealthCheck.requiredLevel(checks), FeatureLevel.EXCLUSIVE_TAGS);
        }
        return Math.max(
                HealthCheck.requiredLevel(checks),
                origin.equals(ProtocolSpecificData.NONE) ? FeatureLevel.FIRST : FeatureLevel.PROBES);
    }

    /** Returns the total length of the strings in this spec, apart from its key and its checks. Used to estimate its size. */
    public int textLength() {
        int length = zone.length() + origin.document().length();
        for (Endpoint endpoint : endpoints) {
            length += endpoint.name().length() + endpoint.uri().length();
        }
        for (Map.Entry<String, String> entry : metadata.entrySet()) {
            length += entry.getKey().length() + entry.getValue().length();
        }
        for (String tag : requestedTags()) {
            length += tag.length();
        }
        return length;
    }

    /** Returns the estimated heap of an instance with this spec, with its lease. The names of its service count for the service. */
    public long heapBytes() {
        long bytes =
                256 + HeapSize.of(key.instanceId()) + HeapSize.of(zone) + HeapSize.of(metadata) + origin.heapBytes();
        for (Endpoint endpoint : endpoints) {
            bytes += 24 + HeapSize.of(endpoint.name()) + HeapSize.of(endpoint.uri());
        }
        for (String tag : requestedTags()) {
            bytes += HeapSize.of(tag);
        }
        for (HealthCheck check : checks) {
            bytes += check.heapBytes();
        }
        return bytes;
    }

    /** Returns the ordinary tags and the claims of the instance. Unlike {@link #tags}, they do not depend on other instances. */
    public List<String> requestedTags() {
        return exclusive.isEmpty()
                ? tags
                : Stream.of(tags, exclusive.withheld(), exclusive.claimed())
                        .flatMap(List::stream)
                        .distinct()
                        .toList();
    }

    /** Returns the exclusive tags that the instance holds. */
    public List<String> heldTags() {
        return exclusive.isEmpty()
                ? List.of()
                : exclusive.claimed().stream().filter(tags::contains).toList();
    }

    /** Returns the spec as its registrant declared it: it holds no exclusive tag, and none of its tags is withheld. */
    public InstanceSpec withDeclaredTags() {
        return exclusive.isEmpty() ? this : withAssignedTags(claim -> false, tag -> false);
    }

    /** Returns a copy that holds the claims that {@code holds} accepts, without the ordinary tags that {@code withholds} accepts. */
    public InstanceSpec withAssignedTags(Predicate<String> holds, Predicate<String> withholds) {
        List<String> shown = new ArrayList<>();
        List<String> withheld = new ArrayList<>();
        for (String tag : requestedTags()) {
            if (!exclusive.claimed().contains(tag)) {
                (withholds.test(tag) ? withheld : shown).add(tag);
            } else if (holds.test(tag)) {
                shown.add(tag);
            }
        }
        return toBuilder()
                .tags(shown)
                .exclusive(ExclusiveTags.of(exclusive.claimed(), withheld))
                .build();
    }

    /** Returns the health check with the given name, or empty if there is none. */
    public Optional<HealthCheck> findCheck(String name) {
        return checks.stream().filter(check -> check.name().equals(name)).findFirst();
    }

    public InstanceSpec withStatus(DeclaredInstanceStatus newStatus) {
        return toBuilder().status(newStatus).build();
    }

    public InstanceSpec withMetadata(SortedMap<String, String> newMetadata) {
        return toBuilder().metadata(newMetadata).build();
    }

    public InstanceSpec withChecks(List<HealthCheck> newChecks) {
        return toBuilder().checks(newChecks).build();
    }

    public InstanceSpec withWeight(int newWeight) {
        return toBuilder().weight(newWeight).build();
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(key).addAll(endpoints, endpoints.size()).add(metadata.size());
        metadata.forEach((name, value) -> fingerprint.add(name).add(value));
        fingerprint.add(tags.size());
        tags.forEach(fingerprint::add);
        fingerprint
                .add(zone)
                .add(weight)
                .add(status.number())
                .addAll(checks, checks.size())
                .add(ttlMillis)
                .add(removeAfterMillis);
        if (!origin.equals(ProtocolSpecificData.NONE)) {
            fingerprint.add(-1).add(origin);
        }
        if (!exclusive.isEmpty()) {
            fingerprint.add(-2).add(exclusive);
        }
    }

    /**
     * A builder of instance specs, and the form in which a protocol server submits an instance for validation. Tags and checks keep the order
     * of the request until {@link #build}, so that a validation error can name their index.
     */
    public static final class Builder {
        private InstanceKey key;
        private List<Endpoint> endpoints = List.of();
        private SortedMap<String, String> metadata = new TreeMap<>();
        private List<String> tags = List.of();
        private String zone = "";
        private int weight = DEFAULT_WEIGHT;
        private DeclaredInstanceStatus status = DeclaredInstanceStatus.UP;
        private List<HealthCheck> checks = List.of();
        private long ttlMillis = NO_TTL;
        private long removeAfterMillis = NEVER_REMOVE;
        private ProtocolSpecificData origin = ProtocolSpecificData.NONE;
        private ExclusiveTags exclusive = ExclusiveTags.NONE;

        private Builder(InstanceKey key) {
            this.key = key;
        }

        public InstanceKey key() {
            return key;
        }

        public List<String> tags() {
            return tags;
        }

        public List<HealthCheck> checks() {
            return checks;
        }

        public Builder key(InstanceKey value) {
            key = value;
            return this;
        }

        public Builder endpoints(List<Endpoint> value) {
            endpoints = value;
            return this;
        }

        public Builder metadata(SortedMap<String, String> value) {
            metadata = value;
            return this;
        }

        public Builder tags(List<String> value) {
            tags = value;
            return this;
        }

        public Builder zone(String value) {
            zone = value;
            return this;
        }

        public Builder weight(int value) {
            weight = value;
            return this;
        }

        public Builder status(DeclaredInstanceStatus value) {
            status = value;
            return this;
        }

        public Builder checks(List<HealthCheck> value) {
            checks = value;
            return this;
        }

        public Builder ttlMillis(long value) {
            ttlMillis = value;
            return this;
        }

        public Builder removeAfterMillis(long value) {
            removeAfterMillis = value;
            return this;
        }

        public Builder origin(ProtocolSpecificData value) {
            origin = value;
            return this;
        }

        public Builder exclusive(ExclusiveTags value) {
            exclusive = value;
            return this;
        }

        public InstanceSpec build() {
            return new InstanceSpec(
                    key,
                    endpoints,
                    metadata,
                    tags,
                    zone,
                    weight,
                    status,
                    checks,
                    ttlMillis,
                    removeAfterMillis,
                    origin,
                    exclusive);
        }
    }
}
