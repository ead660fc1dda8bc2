package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.view.FailoverCandidates.HealthyCount;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.core.view.ServiceView;
import java.lang.ref.SoftReference;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Counts the healthy instances of a service that match a selector, and caches the count of a large service until the service changes.
 * Thread-safe.
 */
final class HealthyCountCache {
    /** A smaller service is counted about as fast as it is looked up. */
    private static final int MIN_CACHED_INSTANCES = 8;
    /** The cache is cleared at this size, because callers can send any number of selectors. */
    private static final int MAX_ENTRIES = 4_096;

    private record Key(String remoteName, ServiceKey service, InstanceSelector selector) {}

    private record Entry(ServiceView service, HealthyCount count) {}

    /** Soft, because an entry retains an old version of its service. */
    private volatile SoftReference<Map<Key, Entry>> entries = new SoftReference<>(null);

    HealthyCount of(String remoteName, CatalogView view, ServiceKey key, InstanceSelector selector) {
        ServiceView service = view.service(key).orElse(null);
        if (service == null) {
            return HealthyCount.NONE;
        }
        if (view.sizeOf(key) < MIN_CACHED_INSTANCES) {
            return count(service, selector);
        }
        Map<Key, Entry> cache = entries.get();
        if (cache == null || cache.size() >= MAX_ENTRIES) {
            cache = new ConcurrentHashMap<>();
            entries = new SoftReference<>(cache);
        }
        Key cacheKey = new Key(remoteName, key, selector);
        Entry entry = cache.get(cacheKey);
        if (entry == null || !entry.service().isIdenticalTo(service)) {
            entry = new Entry(service, count(service, selector));
            cache.put(cacheKey, entry);
        }
        return entry.count();
    }

    private static HealthyCount count(ServiceView service, InstanceSelector selector) {
        int live = 0;
        int all = 0;
        for (InstanceView instance : service.instances()) {
            if (instance.countsAsHealthy()
                    && selector.matches(instance.instance().spec())) {
                all++;
                live += instance.preserved() ? 0 : 1;
            }
        }
        return new HealthyCount(live, all);
    }
}
