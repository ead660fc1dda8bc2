package io.serviceregistry.node.core.quota;

import org.pcollections.TreePMap;

/**
 * An immutable copy of the quotas, and of the usage that counts against them.
 *
 * @param quotas the quotas by namespace, and that of the {@linkplain Quota#CLUSTER cluster}
 * @param usage the usage of each namespace that has data; derived
 * @param bytes the size of all data; derived
 */
public record QuotaImage(TreePMap<String, Quota> quotas, TreePMap<String, NamespaceUsage> usage, long bytes) {
    public static final QuotaImage EMPTY = of(TreePMap.empty());

    /** Returns an image without its derived fields, from which the domain can be created. */
    public static QuotaImage of(TreePMap<String, Quota> quotas) {
        return new QuotaImage(quotas, TreePMap.empty(), 0);
    }

    /** Returns the limit on the size of all data, or 0 if no leader has set one. */
    public long maxBytes() {
        return quotaOf(Quota.CLUSTER).maxBytes();
    }

    /** Returns the quota of a namespace, whose limits are 0 if none was set. */
    public Quota quotaOf(String namespace) {
        return quotas.getOrDefault(namespace, Quota.none(namespace));
    }

    public NamespaceUsage usageOf(String namespace) {
        return usage.getOrDefault(namespace, NamespaceUsage.NONE);
    }
}
