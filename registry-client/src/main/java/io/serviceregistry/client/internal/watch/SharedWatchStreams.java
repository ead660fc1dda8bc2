package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.proto.v1.WatchBookmark;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.io.Reader;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Lets identical watches on the same node share one stream, however many views of a service an application has.
 *
 * <p>Each watch starts with its own stream, because its snapshot must meet the freshness that it requested at that time. Two streams merge
 * when their readers have the same state: the next response on one goes to the readers of both, and the other is cancelled. Idle streams
 * merge at the next bookmark. Each reader thus receives responses that its own stream could have delivered.
 *
 * <p>Confined to the scheduler's thread.
 */
public final class SharedWatchStreams implements WatchStreams {

    /** Identifies watches that can share a stream: the node, and the request without its resume point and read options. */
    private record StreamKey(String node, WatchRequest query) {}

    private final WatchStreams streams;
    private final Map<StreamKey, List<SharedStream>> byKey = new HashMap<>();

    public SharedWatchStreams(WatchStreams streams) {
        this.streams = streams;
    }

    @Override
    public Stream open(String node, WatchRequest request, Reader reader) {
        StreamKey key = new StreamKey(
                node, request.toBuilder().clearResume().clearRead().build());
        SharedStream shared = new SharedStream(key, request);
        Subscriber subscriber = new Subscriber(shared, reader);
        shared.subscribers.add(subscriber);
        shared.stream = streams.open(node, request, shared);
        byKey.computeIfAbsent(key, unused -> new ArrayList<>()).add(shared);
        return subscriber;
    }

    /** One reader's subscription to the shared stream that currently serves it. */
    private static final class Subscriber implements Stream {
        private SharedStream shared;
        private final Reader reader;

        Subscriber(SharedStream shared, Reader reader) {
            this.shared = shared;
            this.reader = reader;
        }

        @Override
        public void cancel() {
            shared.unsubscribe(this);
        }
    }

    /** One underlying watch stream, its readers, and the revision that they all have reached. */
    private final class SharedStream implements Reader {
        private final StreamKey key;
        private final List<Subscriber> subscribers = new ArrayList<>();
        private Stream stream = () -> {};
        private ClusterIdentity cluster;
        private long revision; // all matching changes up to this revision were delivered
        private boolean complete; // false in the middle of a multi-part snapshot or change

        SharedStream(StreamKey key, WatchRequest request) {
            this.key = key;
            this.cluster = new ClusterIdentity(
                    request.getResume().getClusterId(), request.getResume().getFoundingId());
            this.revision = request.getResume().getRevision();
            this.complete = request.hasResume();
        }

        @Override
        public void onWatchResponse(WatchResponse response) {
            switch (response.getContentCase()) {
                case SYNCED -> {
                    cluster = ClusterIdentity.of(response.getSynced().getHeader());
                    revision = response.getSynced().getHeader().getRevision();
                    complete = true;
                }
                case CHANGES -> {
                    long from = response.getChanges().getFromRevision();
                    mergeStreams(from, from);
                    revision = response.getChanges().getToRevision();
                    complete = !response.getChanges().getContinues();
                }
                case BOOKMARK -> {
                    WatchBookmark bookmark = response.getBookmark();
                    long from = bookmark.getFromRevision(); // 0 in a watch of a mirror
                    mergeStreams(from == 0 ? bookmark.getRevision() : from, bookmark.getRevision());
                    revision = Math.max(revision, bookmark.getRevision());
                }
                case SNAPSHOT, RESYNC -> complete = false;
                case CONTENT_NOT_SET -> {} // content from a newer schema
            }
            for (Subscriber subscriber : List.copyOf(subscribers)) {
                if (subscribers.contains(subscriber)) { // a callback may have cancelled another reader
                    subscriber.reader.onWatchResponse(response);
                }
            }
        }

        /**
         * Merges the streams whose readers have the same state into this one: those at this stream's revision, and those in a range in which
         * no matching instance changed. Before that range, another stream may have seen changes that the node coalesced for this one.
         */
        private void mergeStreams(long from, long upTo) {
            // Never merge namespace-wide watches: streams with different tokens may see different services.
            // Nor federated ones: the content of a mirror and the choice of failover can change without a new revision.
            WatchRequest query = key.query();
            if (!complete
                    || query.getServicesCount() == 0
                    || !query.getCluster().isEmpty()
                    || query.getMinHealthy() > 0) {
                return;
            }
            for (SharedStream other : List.copyOf(byKey.getOrDefault(key, List.of()))) {
                if (other != this
                        && other.complete
                        && other.cluster.equals(cluster)
                        && (other.revision == revision || other.revision >= Math.max(revision, from))
                        && other.revision <= upTo) {
                    other.subscribers.forEach(subscriber -> subscriber.shared = this);
                    subscribers.addAll(other.subscribers);
                    other.subscribers.clear();
                    other.unregister();
                    other.stream.cancel();
                }
            }
        }

        @Override
        public void onWatchFailure(AttemptFailure failure) {
            unregister();
            List<Subscriber> all = List.copyOf(subscribers);
            subscribers.clear();
            all.forEach(subscriber -> subscriber.reader.onWatchFailure(failure));
        }

        void unsubscribe(Subscriber subscriber) {
            if (subscribers.remove(subscriber) && subscribers.isEmpty()) {
                unregister();
                stream.cancel();
            }
        }

        private void unregister() {
            byKey.computeIfPresent(key, (unused, all) -> {
                all.remove(this);
                return all.isEmpty() ? null : all;
            });
        }
    }
}
