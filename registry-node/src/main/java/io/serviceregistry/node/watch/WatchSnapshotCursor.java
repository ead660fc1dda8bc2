package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.InstanceSizeEstimator;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Iterates over the instances of a view that match a watch filter, in chunks of bounded size. Not thread-safe. */
final class WatchSnapshotCursor {
    private static final int PAGE_SIZE = 100;

    private final CatalogView view;
    private final WatchFilter filter;
    private final WatchBatchLimits limits;
    private Iterator<Service> services;
    private Iterator<InstanceView> instances = Collections.emptyIterator();
    private @Nullable ServiceKey lastService;

    /** True if the current service is in self-preservation and has a live instance that the filter selects. */
    private boolean anyLive;

    WatchSnapshotCursor(CatalogView view, WatchFilter filter, WatchBatchLimits limits) {
        this.view = view.catalogOnly();
        this.filter = filter;
        this.limits = limits;
        this.services = filter.namesServices() ? named() : page();
    }

    CatalogView view() {
        return view;
    }

    /** Returns the next chunk of matching instances, or an empty list at the end of the snapshot. */
    List<InstanceView> next() {
        List<InstanceView> part = new ArrayList<>();
        long bytes = 0;
        while (part.size() < limits.maxEvents() && bytes < limits.messageBytes() && advance()) {
            InstanceView instance = instances.next().besideLive(anyLive);
            if (filter.matches(instance)) {
                part.add(instance);
                bytes += InstanceSizeEstimator.of(instance);
            }
        }
        return part;
    }

    /** Advances to the next non-empty service if needed. Returns true if another instance remains, whether or not it matches. */
    private boolean advance() {
        while (!instances.hasNext()) {
            if (!services.hasNext()) {
                if (filter.namesServices()) {
                    return false;
                }
                services = page();
                if (!services.hasNext()) {
                    return false;
                }
            }
            Service service = services.next();
            lastService = service.key();
            instances = view.iterate(service);
            anyLive = view.isPreserved(service.key()) && view.hasLive(service.key(), filter.selector());
        }
        return true;
    }

    private Iterator<Service> named() {
        return filter.services().stream()
                .map(service -> new ServiceKey(filter.namespace(), service))
                .flatMap(key -> view.findService(key).stream())
                .iterator();
    }

    private Iterator<Service> page() {
        return view.servicesAfter(filter.namespace(), lastService, PAGE_SIZE, filter::covers)
                .iterator();
    }
}
