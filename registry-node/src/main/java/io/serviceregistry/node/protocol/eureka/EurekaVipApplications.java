package io.serviceregistry.node.protocol.eureka;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.DerivedCatalogIndex;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry.Name;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.protocol.eureka.model.EurekaVipIndex;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Finds the applications that may have a VIP, so that a query by VIP reads no others. Most VIPs equal the name of their application, and
 * only the others are indexed. The index is built by the first query. Thread-safe and non-blocking.
 */
final class EurekaVipApplications extends DerivedCatalogIndex<EurekaVipApplications.Index> {
    /** Limits the memory for one instance. The application of an instance with more VIPs is read by every query. */
    static final int MAX_INDEXED_VIPS = 8;

    /** Stands for all VIPs. No instance has it, because commas separate the VIPs of a field. */
    private static final String ANY_VIP = ",";

    /**
     * The index at one revision.
     *
     * @param instances the number of instances by VIP and application
     * @param completeSince the oldest revision at which the catalog had no pair of VIP and application that this index lacks
     */
    record Index(TreePMap<String, TreePMap<String, Integer>> instances, long completeSince) {
        private Index add(@Nullable InstanceView instance, int delta, long revision) {
            Index result = this;
            if (instance != null) {
                String app = Name.of(instance.instance().key()).app();
                for (String vip : indexedVips(instance, app)) {
                    result = result.add(vip, app, delta, revision);
                }
            }
            return result;
        }

        private Index add(String vip, String app, int delta, long revision) {
            int count = of(vip).getOrDefault(app, 0) + delta;
            TreePMap<String, Integer> apps = count == 0 ? of(vip).minus(app) : of(vip).plus(app, count);
            return new Index(
                    apps.isEmpty() ? instances.minus(vip) : instances.plus(vip, apps),
                    count == 0 ? revision : completeSince);
        }

        private TreePMap<String, Integer> of(String vip) {
            return instances.getOrDefault(vip, TreePMap.empty());
        }
    }

    private final String namespace;

    EurekaVipApplications(CatalogReadSource catalog, String namespace, Executor thread) {
        super(subscriber -> catalog.subscribe(subscriber, thread));
        this.namespace = namespace;
    }

    /**
     * Returns the names of all applications that have a VIP in a view, and possibly others. The result is empty if the index no longer
     * knows them, because an application has lost a VIP since that view.
     */
    CompletableFuture<Optional<SortedSet<String>>> find(String vip, AuthorizedReadView from) {
        SortedSet<String> apps = new TreeSet<>(List.of(Name.appOf(vip)));
        if (!from.origin().isLocal()) {
            return completedFuture(Optional.of(apps)); // in a mirror, every VIP is the name of its service
        }
        long revision = from.state().revision();
        return atLeast(revision).thenApply(index -> {
            apps.addAll(index.of(vip).keySet());
            apps.addAll(index.of(ANY_VIP).keySet());
            return index.completeSince() <= revision ? Optional.of(apps) : Optional.empty();
        });
    }

    @Override
    protected Index build(CatalogView view) {
        long revision = StateVersion.of(view).revision();
        Index index = new Index(TreePMap.empty(), revision);
        for (Iterator<InstanceView> all = view.instances(namespace).iterator(); all.hasNext(); ) {
            index = index.add(all.next(), 1, revision);
        }
        return index;
    }

    @Override
    protected Index update(Index before, List<ChangeSet> changes, CatalogView view) {
        Index index = before;
        for (ChangeSet set : changes) {
            for (InstanceChange change : set.changes()) {
                if (change.key().service().namespace().equals(namespace) && !keepsDocument(change)) {
                    index = index.add(change.after(), 1, set.revision()).add(change.before(), -1, set.revision());
                }
            }
        }
        return index;
    }

    private static boolean keepsDocument(InstanceChange change) {
        InstanceView before = change.before();
        InstanceView after = change.after();
        return before != null
                && after != null
                && before.instance()
                        .spec()
                        .origin()
                        .equals(after.instance().spec().origin());
    }

    private static List<String> indexedVips(InstanceView instance, String app) {
        if (!EurekaMapper.isEurekaRegistered(instance.instance())) {
            return List.of();
        }
        List<String> vips = EurekaVipIndex.allOf(EurekaMapper.instance(instance.instance()))
                .filter(vip -> !vip.isEmpty() && !Name.appOf(vip).equals(app))
                .distinct()
                .toList();
        return vips.size() > MAX_INDEXED_VIPS ? List.of(ANY_VIP) : vips;
    }
}
