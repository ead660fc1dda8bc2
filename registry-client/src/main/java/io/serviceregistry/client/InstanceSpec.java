package io.serviceregistry.client;

import io.serviceregistry.internal.WarmupSyntax;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The immutable description of an instance to register. Start with {@link #of} and change the defaults with the {@code with} methods.
 *
 * <p>The registry validates lengths and counts. A violation fails the registration with an {@link InvalidFieldException} that names the
 * field, the value and the rule.
 *
 * @param key the identity of the instance
 * @param endpoints the addresses at which the instance accepts requests, at most 16; the first is the primary endpoint
 * @param metadata arbitrary key-value pairs, at most 64 and 8 KiB in total
 * @param tags arbitrary labels, at most 64. In a response, they include the exclusive tags that the instance holds
 * @param zone the failure domain, or empty for none
 * @param weight the load balancing weight relative to other instances of the service, 1 to 1,000,000
 * @param status the status that the instance reports
 * @param checks the health checks, at most 16
 * @param lease the TTL of the lease and the removal delay
 * @param exclusiveTags the {@linkplain #withExclusiveTags exclusive tags} that the instance claims, whether or not it holds them
 * @param withheldTags in a response, the ordinary tags that are omitted from {@code tags} because an instance of the service claims them as
 *     exclusive. In a registration, they count as part of {@code tags}
 */
public record InstanceSpec(
        InstanceKey key,
        List<Endpoint> endpoints,
        Map<String, String> metadata,
        Set<String> tags,
        String zone,
        int weight,
        ReportedStatus status,
        List<Check> checks,
        LeasePolicy lease,
        Set<String> exclusiveTags,
        Set<String> withheldTags) {

    /** The load balancing weight of an instance that specifies none. */
    public static final int DEFAULT_WEIGHT = 100;

    /** The metadata entry that declares a {@linkplain #withWarmup warm-up}, in milliseconds. */
    public static final String WARMUP_METADATA_KEY = WarmupSyntax.KEY;

    public InstanceSpec {
        Objects.requireNonNull(key, "key");
        endpoints = List.copyOf(endpoints);
        metadata = Collections.unmodifiableMap(new LinkedHashMap<>(metadata));
        tags = orderedCopy(tags);
        Objects.requireNonNull(zone, "zone");
        if (weight <= 0) {
            throw new IllegalArgumentException("weight: " + weight + " (expected: > 0)");
        }
        Objects.requireNonNull(status, "status");
        checks = List.copyOf(checks);
        Objects.requireNonNull(lease, "lease");
        exclusiveTags = orderedCopy(exclusiveTags);
        withheldTags = orderedCopy(withheldTags);
    }

    /** Creates a spec without exclusive tags. */
    public InstanceSpec(
            InstanceKey key,
            List<Endpoint> endpoints,
            Map<String, String> metadata,
            Set<String> tags,
            String zone,
            int weight,
            ReportedStatus status,
            List<Check> checks,
            LeasePolicy lease) {
        this(key, endpoints, metadata, tags, zone, weight, status, checks, lease, Set.of(), Set.of());
    }

    /** Returns a spec with status UP, the default weight and lease policy, and no endpoints. */
    public static InstanceSpec of(InstanceKey key) {
        return new InstanceSpec(
                key,
                List.of(),
                Map.of(),
                Set.of(),
                "",
                DEFAULT_WEIGHT,
                ReportedStatus.UP,
                List.of(),
                LeasePolicy.DEFAULT);
    }

    /** Returns a spec with status UP and one unnamed endpoint at {@code uri}. The service is named as in {@link InstanceKey#of}. */
    public static InstanceSpec of(String service, String instanceId, String uri) {
        return of(InstanceKey.of(service, instanceId)).withEndpoint("", uri);
    }

    /** Returns a copy of this spec with an additional endpoint. */
    public InstanceSpec withEndpoint(String name, String uri) {
        List<Endpoint> more = new ArrayList<>(endpoints);
        more.add(new Endpoint(name, uri));
        return new InstanceSpec(
                key, more, metadata, tags, zone, weight, status, checks, lease, exclusiveTags, withheldTags);
    }

    /** Returns a copy of this spec with one metadata entry added or replaced. */
    public InstanceSpec withMetadata(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(metadata);
        more.put(name, value);
        return withMetadata(more);
    }

    /** Returns a copy of this spec with all metadata replaced. */
    public InstanceSpec withMetadata(Map<String, String> metadata) {
        return new InstanceSpec(
                key, endpoints, metadata, tags, zone, weight, status, checks, lease, exclusiveTags, withheldTags);
    }

    /** Returns a copy of this spec with all tags replaced. */
    public InstanceSpec withTags(Set<String> tags) {
        return new InstanceSpec(
                key, endpoints, metadata, tags, zone, weight, status, checks, lease, exclusiveTags, withheldTags);
    }

    /**
     * Returns a copy of this spec that claims the given tags, in place of its previous claims. The registry gives each to one claimant of the
     * service at a time, which has it among its {@link #tags} for as long as its status is UP.
     *
     * <p>The registration fails with a {@link FeatureLevelTooLowException} until the cluster has reached feature level 14.
     *
     * @param exclusiveTags at most 8 tags of 1 to 63 characters from {@code a-z 0-9 _ -}
     */
    public InstanceSpec withExclusiveTags(Set<String> exclusiveTags) {
        // A held tag must not become an ordinary one when its claim is given up.
        Set<String> kept = new LinkedHashSet<>(tags);
        kept.removeIf(tag -> this.exclusiveTags.contains(tag) && !exclusiveTags.contains(tag));
        return new InstanceSpec(
                key, endpoints, metadata, kept, zone, weight, status, checks, lease, exclusiveTags, withheldTags);
    }

    /** Returns true if the instance holds one of the exclusive tags that it claims. Meaningful only in a response. */
    public boolean holdsExclusiveTag() {
        return !Collections.disjoint(exclusiveTags, tags);
    }

    /** Returns a copy of this spec with the tags that were registered: it holds no exclusive tag, and no tag is withheld. */
    public InstanceSpec withDeclaredTags() {
        if (exclusiveTags.isEmpty() && withheldTags.isEmpty()) {
            return this;
        }
        Set<String> declared = new TreeSet<>(tags);
        declared.addAll(withheldTags);
        declared.removeAll(exclusiveTags);
        return new InstanceSpec(
                key, endpoints, metadata, declared, zone, weight, status, checks, lease, exclusiveTags, Set.of());
    }

    /** Returns a copy of this spec with the given zone (failure domain). */
    public InstanceSpec withZone(String zone) {
        return new InstanceSpec(
                key, endpoints, metadata, tags, zone, weight, status, checks, lease, exclusiveTags, withheldTags);
    }

    /**
     * Returns a copy of this spec with the given load balancing weight.
     *
     * @throws IllegalArgumentException if {@code weight} is not positive
     */
    public InstanceSpec withWeight(int weight) {
        return new InstanceSpec(
                key, endpoints, metadata, tags, zone, weight, status, checks, lease, exclusiveTags, withheldTags);
    }

    /**
     * Returns a copy of this spec whose share of the calls rises over the given period whenever it becomes healthy. Zero means no warm-up. The
     * period is the metadata entry {@link #WARMUP_METADATA_KEY}, so replacing all metadata afterwards removes it.
     *
     * @throws IllegalArgumentException if {@code warmup} is negative or longer than an hour
     */
    public InstanceSpec withWarmup(Duration warmup) {
        if (warmup.isNegative() || warmup.compareTo(Duration.ofMillis(WarmupSyntax.MAX_MILLIS)) > 0) {
            throw new IllegalArgumentException("warmup: " + warmup + " (expected: 0 to 1 h)");
        }
        Map<String, String> changed = new LinkedHashMap<>(metadata);
        changed.remove(WARMUP_METADATA_KEY);
        if (warmup.toMillis() > 0) {
            changed.put(WARMUP_METADATA_KEY, Long.toString(warmup.toMillis()));
        }
        return withMetadata(changed);
    }

    /** Returns a copy of this spec with the given reported status. */
    public InstanceSpec withStatus(ReportedStatus status) {
        return new InstanceSpec(
                key, endpoints, metadata, tags, zone, weight, status, checks, lease, exclusiveTags, withheldTags);
    }

    /** Returns a copy of this spec with all health checks replaced. */
    public InstanceSpec withChecks(List<Check> checks) {
        return new InstanceSpec(
                key, endpoints, metadata, tags, zone, weight, status, checks, lease, exclusiveTags, withheldTags);
    }

    /** Returns a copy of this spec with the given lease policy. */
    public InstanceSpec withLease(LeasePolicy lease) {
        return new InstanceSpec(
                key, endpoints, metadata, tags, zone, weight, status, checks, lease, exclusiveTags, withheldTags);
    }

    private static Set<String> orderedCopy(Set<String> values) {
        return values.isEmpty() ? Collections.emptySet() : Collections.unmodifiableSet(new LinkedHashSet<>(values));
    }
}
