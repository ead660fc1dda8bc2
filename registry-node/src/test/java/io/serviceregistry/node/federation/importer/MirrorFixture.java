package io.serviceregistry.node.federation.importer;

import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.RevisionAndTime;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.mirror.MirrorQuota;
import io.serviceregistry.node.mirror.MirrorSet;
import io.serviceregistry.node.mirror.MirrorView;
import io.serviceregistry.node.mirror.MirrorWriter;
import io.serviceregistry.node.mirror.NamespaceMirror;
import io.serviceregistry.node.mirror.RemotePosition;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.watch.WatchEvent;
import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.WatchBookmark;
import io.serviceregistry.proto.v1.WatchChanges;
import io.serviceregistry.proto.v1.WatchEventKind;
import io.serviceregistry.proto.v1.WatchResponse;
import io.serviceregistry.proto.v1.WatchResync;
import io.serviceregistry.proto.v1.WatchSnapshot;
import io.serviceregistry.proto.v1.WatchSynced;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** A mirror of the namespace {@code default} of {@code west}, without a network, and the messages that a remote would send to it. */
final class MirrorFixture {
    static final String NAMESPACE = "default";
    static final Duration STALE_AFTER = Duration.ofSeconds(30);

    final ManualClock clock = new ManualClock();
    final MirrorSet set = new MirrorSet(
            STALE_AFTER, STALE_AFTER.toMillis(), clock, remote -> CompletableFuture.completedFuture(Optional.empty()));
    final NamespaceMirror mirror;
    final MirrorQuota.Share share;
    final MirrorWriter writer;
    final WatchStreamApplier applier;

    MirrorFixture() {
        this(new MirrorQuota(1_000, 1 << 20));
    }

    MirrorFixture(MirrorQuota quota) {
        set.configure(List.of(remote("127.0.0.1:1", "")));
        mirror = set.all().get(0);
        share = quota.newShare("west");
        writer = new MirrorWriter(mirror, share, clock);
        applier = new WatchStreamApplier(NAMESPACE, writer);
    }

    static RemoteCluster remote(String address, String token) {
        return new RemoteCluster("west", List.of(address), false, "", "", token, List.of(NAMESPACE), List.of(), 0, 1);
    }

    static RemotePosition position(long bootstrapId, long revision) {
        return new RemotePosition("west", bootstrapId, revision, 0);
    }

    /** Delivers a complete snapshot on a new stream. */
    void load(RemotePosition position, String credentials, List<InstanceView> instances) {
        applier.start(position, credentials);
        applier.onRead(clock.monotonicNanos(), position.revision());
        applier.apply(snapshot(instances));
        applier.apply(synced(position));
    }

    MirrorView current() {
        return mirror.current().orElseThrow();
    }

    List<String> ids() {
        return current()
                .view()
                .instances(NAMESPACE)
                .map(each -> each.instance().key().instanceId())
                .toList();
    }

    /** Returns the instances as the public API sends them. */
    static List<Instance> encoded(CatalogView view) {
        return view.instances(NAMESPACE).map(InstanceProtoMapper::withoutLease).toList();
    }

    static WatchResponse snapshot(List<InstanceView> instances) {
        return WatchResponse.newBuilder()
                .setSnapshot(WatchSnapshot.newBuilder()
                        .addAllInstances(instances.stream()
                                .map(InstanceProtoMapper::withoutLease)
                                .toList()))
                .build();
    }

    static WatchResponse synced(RemotePosition position) {
        return WatchResponse.newBuilder()
                .setSynced(WatchSynced.newBuilder().setHeader(header(position)))
                .build();
    }

    /** Returns a bookmark after which every skipped revision may have had changes. */
    static WatchResponse bookmark(RemotePosition position) {
        return bookmark(position.revision(), position);
    }

    static WatchResponse bookmark(long fromRevision, RemotePosition position) {
        return WatchResponse.newBuilder()
                .setBookmark(WatchBookmark.newBuilder()
                        .setHeader(header(position))
                        .setFromRevision(fromRevision)
                        .setRevision(position.revision()))
                .build();
    }

    static WatchResponse resync() {
        return WatchResponse.newBuilder()
                .setResync(WatchResync.getDefaultInstance())
                .build();
    }

    static WatchResponse changes(WatchMessage.Changes changes) {
        WatchChanges.Builder message = WatchChanges.newBuilder()
                .setFromRevision(changes.fromRevision())
                .setToRevision(changes.toRevision())
                .setCoalesced(changes.coalesced())
                .setContinues(changes.continues());
        for (WatchEvent event : changes.events()) {
            var mapped = message.addEventsBuilder()
                    .setKind(WatchEventKind.valueOf("WATCH_EVENT_KIND_" + event.kind()))
                    .setRevision(event.revision())
                    .setReason(ChangeReason.forNumber(event.reason().number()))
                    .setKey(InstanceKey.newBuilder()
                            .setNamespace(event.key().service().namespace())
                            .setService(event.key().service().service())
                            .setInstanceId(event.key().instanceId()));
            if (event.instance() != null) {
                mapped.setInstance(InstanceProtoMapper.withoutLease(event.instance()));
            }
        }
        return WatchResponse.newBuilder().setChanges(message).build();
    }

    static ResponseHeader header(RemotePosition position) {
        return ResponseHeader.newBuilder()
                .setClusterId(position.clusterId())
                .setFoundingId(position.bootstrapId())
                .setRevision(position.revision())
                .build();
    }

    static InstanceView instance(String id) {
        return instance(Fixtures.spec("orders/" + id));
    }

    static InstanceView instance(InstanceSpec spec) {
        return new InstanceView(
                io.serviceregistry.node.core.catalog.Instance.registered(
                        spec,
                        1,
                        new RevisionAndTime(1, 1),
                        io.serviceregistry.node.core.catalog.ChangeReason.REGISTERED),
                null,
                false);
    }
}
