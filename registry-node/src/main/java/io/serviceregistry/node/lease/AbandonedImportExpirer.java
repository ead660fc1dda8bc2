package io.serviceregistry.node.lease;

import io.serviceregistry.internal.sync.KubeImportMarks;
import io.serviceregistry.internal.sync.Reconciler;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.write.LeaderTask;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Leader task that marks the imported instances of a Kubernetes bridge as DOWN if the bridge's own lease has been expired for {@link
 * Reconciler#MAX_COPY_AGE}. A bridge that returns reverts that. The instances have no TTL of their own, because self-preservation would take
 * thousands of long leases for evidence about the network. Confined to the proposer thread.
 */
public final class AbandonedImportExpirer implements LeaderTask {
    static final long POLL_MILLIS = 60_000;

    /** Limits for one tick, so that a scan does not delay renewals. */
    private static final int MAX_SCANNED = 5_000;

    static final int MAX_UPDATES = 256;

    /** Sorts after every service name. */
    private static final String LAST_NAME = "~";

    private long polledAtMillis;
    private Iterator<Instance> scan = Collections.emptyIterator();

    /** The sources that the last scan looked for, or none if it found an instance, whose update may have been rejected. */
    private Set<String> settled = Set.of();

    @Override
    public void beginTerm(long term, Supplier<CatalogView> current) {
        endTerm();
    }

    @Override
    public void endTerm() {
        polledAtMillis = 0;
        scan = Collections.emptyIterator();
        settled = Set.of();
    }

    @Override
    public List<Command> dueCommands(CatalogView view, long timeMillis) {
        if (!scan.hasNext() && timeMillis - polledAtMillis < POLL_MILLIS) {
            return List.of();
        }
        polledAtMillis = timeMillis;
        Set<String> abandoned = abandonedSources(view, timeMillis);
        if (!scan.hasNext()) {
            if (!settled.containsAll(abandoned)) {
                scan = view.image().services().values().stream()
                        .flatMap(service -> service.instances().values().stream())
                        .iterator();
            }
            settled = abandoned;
        }
        List<Command> updates = new ArrayList<>();
        for (int scanned = 0; scanned < MAX_SCANNED && updates.size() < MAX_UPDATES && scan.hasNext(); scanned++) {
            Instance instance = scan.next();
            if (instance.spec().status() != DeclaredInstanceStatus.DOWN
                    && abandoned.contains(instance.spec().metadata().getOrDefault(KubeImportMarks.SOURCE_KEY, ""))) {
                settled = Set.of();
                if (timeMillis - instance.modifiedAtMillis() < Reconciler.MAX_COPY_AGE.toMillis()) {
                    continue; // a bridge that may not renew its own instance can still import
                }
                updates.add(new UpdateInstance(
                        instance.key(),
                        instance.leaseId(),
                        instance.modifiedRevision(),
                        DeclaredInstanceStatus.DOWN,
                        null,
                        null,
                        UpdateInstance.KEEP_WEIGHT));
            }
        }
        return updates;
    }

    /** Returns the sources whose bridge is gone in every namespace, so that a namesake elsewhere cannot affect a running bridge. */
    private static Set<String> abandonedSources(CatalogView view, long timeMillis) {
        Map<String, Boolean> gone = new HashMap<>();
        for (ServiceKey first = view.image().services().ceilingKey(new ServiceKey("", ""));
                first != null;
                first = view.image().services().higherKey(new ServiceKey(first.namespace(), LAST_NAME))) {
            view.findService(new ServiceKey(first.namespace(), KubeImportMarks.BRIDGE_SERVICE))
                    .ifPresent(service -> service.instances()
                            .values()
                            .forEach(bridge -> gone.merge(
                                    KubeImportMarks.source(bridge.key().instanceId()),
                                    bridge.expired()
                                            && timeMillis - bridge.expiredAtMillis()
                                                    >= Reconciler.MAX_COPY_AGE.toMillis(),
                                    Boolean::logicalAnd)));
        }
        gone.values().removeIf(isGone -> !isGone);
        return gone.keySet();
    }
}
