package io.serviceregistry.node.api.federation;

import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.api.operation.WatchParameters;
import io.serviceregistry.node.api.operation.WatchParameters.ResumePoint;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.watch.WatchEvent;
import io.serviceregistry.node.watch.WatchHandle;
import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.node.watch.WatchMessage.Resync;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The client of a federated watch. It applies each update when its last message arrives, and can resume on any node. */
final class FederatedWatcher {
    final List<Resync.Reason> resyncs = new ArrayList<>();
    Map<InstanceKey, InstanceView> instances = new TreeMap<>();
    ApiCaller caller = FederatedNode.ANONYMOUS;
    List<String> services = List.of("orders");
    Runnable onUpdate = () -> {};

    @Nullable
    ResumePoint position;

    @Nullable
    AuthorizedReadView source;

    @Nullable
    RuntimeException end;

    int snapshots;

    /** The name of the remote, or empty for a watch with failover. */
    final String cluster;

    final int minHealthy;
    private int credit = Integer.MAX_VALUE;
    private @Nullable WatchHandle handle;

    private FederatedWatcher(String cluster, int minHealthy) {
        this.cluster = cluster;
        this.minHealthy = minHealthy;
    }

    static FederatedWatcher of(String cluster) {
        return new FederatedWatcher(cluster, 0);
    }

    static FederatedWatcher withFailover(int minHealthy) {
        return new FederatedWatcher("", minHealthy);
    }

    /** Opens a new stream, which resumes if an earlier one has delivered an update. */
    FederatedWatcher open(FederatedNode node) {
        close();
        end = null;
        WatchParameters query = new WatchParameters(
                "", services, HealthFilter.ALL, "", ReadConsistencyParameters.LOCAL, Optional.ofNullable(position));
        handle = cluster.isEmpty()
                ? node.federation
                        .watchWithFailover(caller, query, minHealthy, new Sink())
                        .join()
                : node.federation
                        .watchInCluster(caller, cluster, query, new Sink())
                        .join();
        return this;
    }

    FederatedWatcher openAndSettle(FederatedNode node) {
        open(node);
        node.settle();
        return this;
    }

    void close() {
        if (handle != null) {
            handle.cancel();
        }
    }

    /** Sets the number of messages that the watcher reads before it stalls. */
    void read(int messages) {
        credit = messages;
        handle.wake();
    }

    List<String> ids() {
        return instances.keySet().stream().map(InstanceKey::instanceId).toList();
    }

    private final class Sink implements FederatedWatchSink {
        private Map<InstanceKey, InstanceView> snapshot = new TreeMap<>();
        private final List<WatchEvent> events = new ArrayList<>();
        private long tag;

        @Override
        public void setSource(AuthorizedReadView from, long resumeTag) {
            source = from;
            tag = resumeTag;
        }

        @Override
        public boolean isReady() {
            return credit > 0;
        }

        @Override
        public void send(WatchMessage message) {
            credit--;
            if (message instanceof Resync resync) {
                resyncs.add(resync.reason());
                snapshot = new TreeMap<>();
                events.clear();
            } else if (message instanceof WatchMessage.Snapshot part) {
                part.instances().forEach(each -> snapshot.put(each.instance().key(), each));
            } else if (message instanceof WatchMessage.Synced synced) {
                instances = snapshot;
                snapshot = new TreeMap<>();
                snapshots++;
                String id = source.origin().isLocal() ? "east" : source.origin().clusterId();
                position = new ResumePoint(
                        id, synced.view().bootstrapId(), synced.view().image().revision(), tag);
                onUpdate.run();
            } else if (message instanceof WatchMessage.Bookmark bookmark) {
                moveTo(bookmark.revision(), tag);
            } else if (message instanceof WatchMessage.Changes changes) {
                events.addAll(changes.events());
                if (!changes.continues()) {
                    events.forEach(event -> instances.compute(event.key(), (key, before) -> event.instance()));
                    events.clear();
                    moveTo(changes.toRevision(), position.tag());
                    onUpdate.run();
                }
            }
        }

        private void moveTo(long revision, long resumeTag) {
            position = new ResumePoint(position.clusterId(), position.foundingId(), revision, resumeTag);
        }

        @Override
        public void end(RuntimeException cause) {
            end = cause;
        }
    }
}
