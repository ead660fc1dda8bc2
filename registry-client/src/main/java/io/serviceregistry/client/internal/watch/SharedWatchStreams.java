package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.ClusterIdentity;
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
    private record Subject(String node, WatchRequest asked) {}

    private final WatchStreams streams;
    private final Map<Subject, List<Shared>> bySubject = new HashMap<>();

    public SharedWatchStreams(WatchStreams streams) {
        this.streams = streams;
    }

    @Override
    public Stream open(String node, WatchRequest request, Reader reader) {
        Subject subject =
                new Subject(node, request.toBuilder().clearResume().clearRead().build());
        Shared shared = new Shared(subject, request);
        Seat seat = new Seat(shared, reader);
        shared.seats.add(seat);
        shared.stream = streams.open(node, request, shared);
        bySubject.computeIfAbsent(subject, unused -> new ArrayList<>()).add(shared);
        return seat;
    }

    /** One reader's subscription to the shared stream that currently serves it. */
    private static final class Seat implements Stream {
        private Shared shared;
        private final Reader reader;

        Seat(Shared shared, Reader reader) {
            this.shared = shared;
            this.reader = reader;
        }

        @Override
        public void cancel() {
            shared.leave(this);
        }
    }

    /** One underlying watch stream, its readers, and the revision that they all have reached. */
    private final class Shared implements Reader {
        private final Subject subject;
        private final List<Seat> seats = new ArrayList<>();
        private Stream stream = () -> {};
        private ClusterIdentity cluster;
        private long revision; // all matching changes up to this revision were delivered
        private boolean whole; // false in the middle of a multi-part snapshot or change

        Shared(Subject subject, WatchRequest request) {
            this.subject = subject;
            this.cluster = new ClusterIdentity(
                    request.getResume().getClusterId(), request.getResume().getFoundingId());
            this.revision = request.getResume().getRevision();
            this.whole = request.hasResume();
        }

        @Override
        public void received(WatchResponse response) {
            switch (response.getContentCase()) {
                case SYNCED -> {
                    cluster = ClusterIdentity.of(response.getSynced().getHeader());
                    revision = response.getSynced().getHeader().getRevision();
                    whole = true;
                }
                case CHANGES -> {
                    joinedBy(response.getChanges().getFromRevision());
                    revision = response.getChanges().getToRevision();
                    whole = !response.getChanges().getContinues();
                }
                case BOOKMARK -> {
                    joinedBy(response.getBookmark().getRevision());
                    revision = Math.max(revision, response.getBookmark().getRevision());
                }
                case SNAPSHOT, RESYNC -> whole = false;
                case CONTENT_NOT_SET -> {} // content from a newer schema
            }
            for (Seat seat : List.copyOf(seats)) {
                if (seats.contains(seat)) { // a callback may have cancelled another reader
                    seat.reader.received(response);
                }
            }
        }

        /**
         * Merges the streams that are between this stream's revision and {@code upTo} into this one. No matching instance changed in that
         * range, so their readers have the same state.
         */
        private void joinedBy(long upTo) {
            // Never merge namespace-wide watches: streams with different tokens may see different services.
            if (!whole || subject.asked().getServicesCount() == 0) {
                return;
            }
            for (Shared other : List.copyOf(bySubject.getOrDefault(subject, List.of()))) {
                if (other != this
                        && other.whole
                        && other.cluster.equals(cluster)
                        && other.revision >= revision
                        && other.revision <= upTo) {
                    other.seats.forEach(seat -> seat.shared = this);
                    seats.addAll(other.seats);
                    other.seats.clear();
                    other.end();
                    other.stream.cancel();
                }
            }
        }

        @Override
        public void broken(AttemptFailure failure) {
            end();
            List<Seat> all = List.copyOf(seats);
            seats.clear();
            all.forEach(seat -> seat.reader.broken(failure));
        }

        void leave(Seat seat) {
            if (seats.remove(seat) && seats.isEmpty()) {
                end();
                stream.cancel();
            }
        }

        private void end() {
            bySubject.computeIfPresent(subject, (unused, all) -> {
                all.remove(this);
                return all.isEmpty() ? null : all;
            });
        }
    }
}
