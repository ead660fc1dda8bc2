package io.serviceregistry.node.core.quota.state;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.NodeNamespace;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.quota.Growth;
import io.serviceregistry.node.core.quota.NamespaceUsage;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.quota.SetQuota;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * The quota domain: sums up the estimated heap of the data that callers store, and enforces the limits on it.
 *
 * <p>The other domains {@link #add} every value that they store or remove, also while they load an image, and {@link #check} a write before
 * they apply it. The usage is derived, so it is counted at every feature level. Without a quota, no check fails and the digest is 0.
 */
public final class QuotaDomain implements Domain {
    /** Bounds the heap of the quotas themselves. They do not count as data, so that a full cluster accepts them. */
    static final int MAX_QUOTAS = 10_000;

    private static final int QUOTA = 29;

    private final ApplyContext context;
    private final FingerprintedMap<String, Quota> quotas;
    private TreePMap<String, NamespaceUsage> usage = TreePMap.empty();
    private long storedBytes;
    private long expiryBytes;

    public QuotaDomain(ApplyContext context, QuotaImage image) {
        this.context = context;
        this.quotas = new FingerprintedMap<>(QUOTA, image.quotas());
        context.limitData(image.maxBytes());
    }

    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.add(SetQuota.class, this::setQuota);
        handlers.addAlwaysDone(SetDataLimit.class, this::setDataLimit);
    }

    /** Returns a rejection if adding to a namespace would exceed a limit, otherwise null. A write that adds nothing always passes. */
    public @Nullable CommandOutcome check(String namespace, int instances, long bytes, Growth growth) {
        if (instances > 0 && !allowsInstances(namespace, instances, growth)) {
            return exceeded(
                    ExceededLimit.NAMESPACE_INSTANCES,
                    image().quotaOf(namespace).maxInstances());
        }
        if (bytes > 0 && !allowsBytes(namespace, bytes, growth)) {
            return exceeded(
                    ExceededLimit.NAMESPACE_SIZE,
                    Objects.requireNonNull(quotaOfNamespace(namespace)).maxBytes());
        }
        return bytes <= 0 || allowsInCluster(bytes, growth)
                ? null
                : exceeded(ExceededLimit.DATA_SIZE, image().maxBytes());
    }

    /** Returns true if a namespace would be within its instance quota after a change, which may be negative. */
    public boolean allowsInstances(String namespace, int added, Growth growth) {
        Quota own = quotaOfNamespace(namespace);
        return own == null || own.allowsInstances(usageOf(namespace).instances() + added, growth);
    }

    /** Returns true if a namespace would be within its size quota after a change, which may be negative. */
    public boolean allowsBytes(String namespace, long added, Growth growth) {
        Quota own = quotaOfNamespace(namespace);
        return own == null || own.allows(usageOf(namespace).bytes() + added, growth);
    }

    /** Returns true if the size of all data would be within its limit after a change, which may be negative. */
    public boolean allowsInCluster(long addedBytes, Growth growth) {
        Quota cluster = quotas.find(Quota.CLUSTER);
        return cluster == null || cluster.allows(totalBytes() + addedBytes, growth);
    }

    /** Counts data that was stored, or removed if the numbers are negative. */
    public void add(String namespace, int instances, long bytes) {
        if (instances == 0 && bytes == 0) {
            return;
        }
        NamespaceUsage before = usageOf(namespace);
        NamespaceUsage after = new NamespaceUsage(before.instances() + instances, before.bytes() + bytes);
        usage = after.bytes() == 0 ? usage.minus(namespace) : usage.plus(namespace, after);
        storedBytes += bytes;
    }

    /** Counts the record that an expired instance leaves behind for a while after its removal, or its end if the number is negative. */
    public void addExpiry(long bytes) {
        expiryBytes += bytes;
    }

    /** Returns true if the records of removed instances count against the limit. */
    public boolean countsExpiries() {
        return totalBytes() > storedBytes;
    }

    public QuotaImage image() {
        return new QuotaImage(quotas.map(), usage, totalBytes());
    }

    @Override
    public long digest() {
        return quotas.sum();
    }

    /**
     * The records of removed instances count only beyond a quarter of the limit. So the instances of a mass expiry can register again,
     * while a stream of short-lived ones cannot fill the heap with their records.
     */
    private long totalBytes() {
        return storedBytes + Math.max(0, context.maxDataBytes() > 0 ? expiryBytes - context.maxDataBytes() / 4 : 0);
    }

    /** A closed namespace accepts no Consul nodes either. */
    private @Nullable Quota quotaOfNamespace(String namespace) {
        Quota ofOwner = NodeNamespace.findOwner(namespace).map(quotas::find).orElse(null);
        if (ofOwner != null && ofOwner.isClosed() && context.featureLevel() >= FeatureLevel.NAMESPACE_DELETION) {
            return ofOwner;
        }
        return namespace.equals(Quota.CLUSTER) ? null : quotas.map().get(namespace);
    }

    private NamespaceUsage usageOf(String namespace) {
        return usage.getOrDefault(namespace, NamespaceUsage.NONE);
    }

    private CommandOutcome setQuota(SetQuota command) {
        String namespace = command.namespace();
        Quota quota = Quota.of(namespace, command.maxInstances(), command.maxBytes(), usageOf(namespace));
        if (!isUnlimited(quota)
                && quotas.find(namespace) == null
                && quotas.map().tailMap(Quota.CLUSTER, false).size() >= MAX_QUOTAS) {
            return exceeded(ExceededLimit.QUOTAS, MAX_QUOTAS);
        }
        if (isUnlimited(quota)
                && quotas.find(namespace) == null
                && context.featureLevel() >= FeatureLevel.UNCHANGED_OUTCOMES) {
            return new CommandOutcome.Updated(0, true);
        }
        put(quota);
        return CommandOutcome.DONE;
    }

    /** Ignores a repeated command, which would otherwise start a new reserve above a used one. */
    private void setDataLimit(SetDataLimit command) {
        if (command.proposerTerm() == context.term() && command.maxBytes() != context.maxDataBytes()) {
            put(Quota.of(Quota.CLUSTER, 0, command.maxBytes(), new NamespaceUsage(0, storedBytes)));
        }
    }

    /** Replaces a quota, or removes it if it has no limit. */
    public void put(Quota quota) {
        if (isUnlimited(quota)) {
            quotas.remove(quota.namespace());
        } else {
            quotas.put(quota.namespace(), quota);
        }
        context.limitData(image().maxBytes());
    }

    private static boolean isUnlimited(Quota quota) {
        return quota.maxInstances() == 0 && quota.maxBytes() == 0;
    }

    private static CommandOutcome exceeded(ExceededLimit limit, long value) {
        return new CommandOutcome.Rejected(RejectionReason.REGISTRY_FULL, value, limit);
    }
}
