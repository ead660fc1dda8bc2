package io.serviceregistry.node.protocol.grpc.service;

import io.serviceregistry.node.api.message.InstanceProtoMapper;
import io.serviceregistry.node.api.message.ResponseHeaderMapper;
import io.serviceregistry.node.api.operation.WatchOperations;
import io.serviceregistry.node.api.operation.WatchParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.OtherNamespaces;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.mapper.ProtoEnumMapper;
import io.serviceregistry.node.watch.BookmarkSharing;
import io.serviceregistry.node.watch.WatchEvent;
import io.serviceregistry.node.watch.WatchMessage;
import io.serviceregistry.proto.door.v1.EncodedWatchChanges;
import io.serviceregistry.proto.door.v1.EncodedWatchEvent;
import io.serviceregistry.proto.door.v1.EncodedWatchResponse;
import io.serviceregistry.proto.door.v1.EncodedWatchSnapshot;
import io.serviceregistry.proto.v1.ResponseHeader;
import io.serviceregistry.proto.v1.ResyncReason;
import io.serviceregistry.proto.v1.SharedBookmark;
import io.serviceregistry.proto.v1.SharedBookmarks;
import io.serviceregistry.proto.v1.WatchBookmark;
import io.serviceregistry.proto.v1.WatchEventKind;
import io.serviceregistry.proto.v1.WatchResync;
import io.serviceregistry.proto.v1.WatchSynced;
import io.serviceregistry.proto.v1.WatchedService;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** Converts watch output to the messages of the public API. Instance encodings are cached, and shared by all watches and lookups. */
record WatchResponseMapper(ResponseHeaderMapper headers, ProtobufInstanceCache encoded, WatchOperations watches) {
    private static final Map<WatchEvent.Kind, WatchEventKind> KINDS =
            ProtoEnumMapper.toSchema(WatchEvent.Kind.class, WatchEventKind.class, "WATCH_EVENT_KIND_");
    private static final Map<WatchMessage.Resync.Reason, ResyncReason> RESYNCS =
            ProtoEnumMapper.toSchema(WatchMessage.Resync.Reason.class, ResyncReason.class, "RESYNC_REASON_");
    private static final Map<ChangeReason, io.serviceregistry.proto.v1.ChangeReason> REASONS = ProtoEnumMapper.toSchema(
            ChangeReason.class, io.serviceregistry.proto.v1.ChangeReason.class, "CHANGE_REASON_");

    /**
     * The catalog that the messages of a watch come from.
     *
     * @param remoteName empty for the local catalog
     * @param bookmarkHeader supplies the header of the catalog's current state
     * @param syncedHeader returns the header of a snapshot
     */
    record Source(
            String remoteName,
            Supplier<ResponseHeader> bookmarkHeader,
            Function<CatalogView, ResponseHeader> syncedHeader) {}

    /** Returns the source of a plain watch of the local catalog. Its headers name the cluster if {@code federated} is true. */
    Source local(boolean federated) {
        if (federated) {
            return new Source(
                    "", () -> headers.withCluster(watches.now()), view -> headers.withCluster(at(view, watches.now())));
        }
        return new Source("", () -> headers.of(watches.now()), view -> {
            AuthorizedReadView now = watches.now();
            return now.isAgeUnknown() ? headers.of(at(view, now)) : headers.of(view);
        });
    }

    Source federated(AuthorizedReadView from, long resumeTag) {
        // The stream keeps its source between messages, and must not retain old leases.
        AuthorizedReadView now = at(from.view().catalogOnly(), from);
        Function<CatalogView, ResponseHeader> header = view -> headers.withCluster(at(view, now)).toBuilder()
                .setResumeTag(resumeTag)
                .build();
        return new Source(now.origin().remoteName(), () -> header.apply(now.view()), header);
    }

    private static AuthorizedReadView at(CatalogView view, AuthorizedReadView now) {
        return new AuthorizedReadView(view, now.ageMillis(), now.permissions(), now.origin());
    }

    EncodedWatchResponse response(WatchMessage content, WatchParameters query, Source source, BookmarkSharing sharing) {
        EncodedWatchResponse.Builder response = EncodedWatchResponse.newBuilder();
        if (content instanceof WatchMessage.Changes changes) {
            response.setChanges(changes(changes, source));
        } else if (content instanceof WatchMessage.Snapshot snapshot) {
            response.setSnapshot(snapshot(snapshot, source));
        } else if (content instanceof WatchMessage.Synced synced) {
            response.setSynced(synced(synced, query, source));
        } else if (content instanceof WatchMessage.Bookmark bookmark) {
            WatchBookmark.Builder mapped = bookmark(
                            bookmark.shared(), source.bookmarkHeader().get())
                    // A mirror's change log lacks the changes that its remote has coalesced.
                    .setFromRevision(source.remoteName().isEmpty() ? bookmark.fromRevision() : 0)
                    .setRevision(bookmark.revision());
            response.setBookmark(sharing.isEnabled() ? mapped.setMembersVersion(headers.membersVersion()) : mapped);
        } else if (content instanceof WatchMessage.Resync resync) {
            response.setResync(WatchResync.newBuilder().setReason(ProtoEnumMapper.of(RESYNCS, resync.reason())));
        }
        return response.build();
    }

    /** Takes the bookmarks of a caller's idle watches for a renewal response. Returns empty if none is due. */
    Optional<WatchBookmark> takeBookmarks(String caller, long groupId) {
        List<WatchMessage.Bookmark.Shared> shared = watches.takeBookmarks(caller, groupId);
        return shared.isEmpty()
                ? Optional.empty()
                : Optional.of(bookmark(shared, headers.of(watches.now())).build());
    }

    private WatchBookmark.Builder bookmark(List<WatchMessage.Bookmark.Shared> shared, ResponseHeader header) {
        WatchBookmark.Builder mapped =
                WatchBookmark.newBuilder().setHeader(header).setReconnectSpreadMillis(watches.reconnectSpreadMillis());
        if (shared.isEmpty()) {
            return mapped;
        }
        SharedBookmarks.Builder others = SharedBookmarks.newBuilder();
        for (WatchMessage.Bookmark.Shared other : shared) {
            others.addBookmarks(SharedBookmark.newBuilder()
                    .setWatchId(other.watchId())
                    .setMessagesSent(other.messagesSent())
                    .setFromRevision(other.fromRevision())
                    .setRevision(other.revision()));
        }
        return mapped.setShared(others);
    }

    private EncodedWatchChanges changes(WatchMessage.Changes changes, Source source) {
        EncodedWatchChanges.Builder mapped = EncodedWatchChanges.newBuilder()
                .setFromRevision(changes.fromRevision())
                .setToRevision(changes.toRevision())
                .setCoalesced(changes.coalesced())
                .setContinues(changes.continues());
        changes.events().forEach(event -> mapped.addEvents(event(event, source)));
        return mapped.build();
    }

    private EncodedWatchEvent event(WatchEvent event, Source source) {
        EncodedWatchEvent.Builder mapped = EncodedWatchEvent.newBuilder()
                .setKind(ProtoEnumMapper.of(KINDS, event.kind()))
                .setRevision(event.revision())
                .setKey(InstanceProtoMapper.key(event.key()))
                .setReason(ProtoEnumMapper.of(REASONS, event.reason()));
        InstanceView instance = event.instance();
        if (instance != null) {
            mapped.setInstance(encoded.withoutLease(source.remoteName(), instance));
        }
        EffectiveStatus previous = event.previousStatus();
        if (previous != null) {
            mapped.setPreviousStatus(InstanceProtoMapper.status(previous));
        }
        return mapped.build();
    }

    private EncodedWatchSnapshot snapshot(WatchMessage.Snapshot snapshot, Source source) {
        EncodedWatchSnapshot.Builder mapped = EncodedWatchSnapshot.newBuilder();
        snapshot.instances()
                .forEach(instance -> mapped.addInstances(encoded.withoutLease(source.remoteName(), instance)));
        return mapped.build();
    }

    private WatchSynced synced(WatchMessage.Synced synced, WatchParameters query, Source source) {
        WatchSynced.Builder mapped = WatchSynced.newBuilder()
                .setHeader(source.syncedHeader().apply(synced.view()))
                .setReconnectSpreadMillis(watches.reconnectSpreadMillis());
        WatchOperations.explain(synced.view(), query).forEach((name, selection) -> {
            WatchedService.Builder service = WatchedService.newBuilder()
                    .setService(name)
                    .setHeld(selection.held())
                    .setTotal(selection.total());
            selection.emptyReason().ifPresent(reason -> service.setEmptyReason(LookupResponder.emptyReason(reason)));
            if (selection.total() == 0) {
                service.addAllOtherNamespaces(OtherNamespaces.of(synced.view(), name, synced.visible()));
            }
            mapped.addServices(service);
        });
        return mapped.build();
    }
}
