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
 * Lets equal watches at one node share one stream, however many views an application has of a service.
 *
 * <p>Each begins with a stream of its own, since it is promised a state as fresh as it asks for when it asks. Streams join where their
 * readers have the same state: what one of them is told next is told to the readers of both, and the other is given up. Quiet ones join
 * at the next bookmark. So each reader is told what a stream of its own could have told it.
 *
 * <p>Confined to the scheduler's thread.
 */
public final class SharedWatchStreams implements WatchStreams {

    /** What makes watches equal: all that is asked for, but not from where on. */
    private record Subject(String node, WatchRequest asked) {}

    private final WatchStreams streams;
    private final Map<Subject, List<Shared>> bySubject = new HashMap<>();

    /** Shares what is opened by way of this. */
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

    /** One reader's place at the stream that it shares now. */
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

    /** One stream, its readers, and the state that all of them have. */
    private final class Shared implements Reader {
        private final Subject subject;
        private final List<Seat> seats = new ArrayList<>();
        private Stream stream = () -> {};
        private ClusterIdentity cluster;
        private long revision; // every change up to it that matches was told
        private boolean whole; // no part of a state or of a change is still to come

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
                case CONTENT_NOT_SET -> {} // of a later schema
            }
            for (Seat seat : List.copyOf(seats)) {
                if (seats.contains(seat)) { // one reader's news may make another leave
                    seat.reader.received(response);
                }
            }
        }

        /**
         * Nothing that matches changed from the revision told last up to this one: whoever has a state in between has the state that
         * this stream goes on from.
         */
        private void joinedBy(long upTo) {
            // Of a whole namespace, streams that began with different tokens may see different services.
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
