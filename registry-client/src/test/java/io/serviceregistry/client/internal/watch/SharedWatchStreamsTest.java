package io.serviceregistry.client.internal.watch;

import static io.serviceregistry.client.testkit.WatchWire.bookmark;
import static io.serviceregistry.client.testkit.WatchWire.changes;
import static io.serviceregistry.client.testkit.WatchWire.joined;
import static io.serviceregistry.client.testkit.WatchWire.left;
import static io.serviceregistry.client.testkit.WatchWire.snapshot;
import static io.serviceregistry.client.testkit.WatchWire.synced;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.testkit.Seeds;
import io.serviceregistry.client.testkit.SimWatchStreams;
import io.serviceregistry.client.testkit.SimWatchStreams.Opened;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Tests stream sharing between identical watches of one client on one node. */
class SharedWatchStreamsTest {

    private final SimWatchStreams node = new SimWatchStreams();
    private final SharedWatchStreams streams = new SharedWatchStreams(node);
    private final WatchRequest payments =
            WatchRequest.newBuilder().addServices("payments").build();

    @Test
    void equalWatchesShareOneStreamFromTheNextBookmarkOn() {
        List<Follower> followers = List.of(follow(7, "i-1"), follow(8, "i-1"), follow(8, "i-1"));
        node.opened().get(0).send(bookmark(9, 0));
        assertThat(open()).containsExactly(node.opened().get(0));
        node.opened().get(0).send(changes(9, 10, false, joined("i-2", 10)));
        assertThat(followers).allSatisfy(each -> assertThat(each.ids()).containsExactly("i-1", "i-2"));
    }

    @Test
    void whoIsAheadIsToldNothingTwice() {
        Follower behind = follow(7, "i-1");
        Follower ahead = follow(8, "i-1", "i-2");
        node.opened().get(0).send(changes(7, 8, false, joined("i-2", 8)));
        assertThat(ahead.responses).as("a snapshot and synced").hasSize(2);
        node.opened().get(0).send(changes(8, 9, false, left("i-1", 9)));
        assertThat(open()).hasSize(1);
        assertThat(List.of(behind, ahead))
                .allSatisfy(each -> assertThat(each.ids()).containsExactly("i-2"));
    }

    @Test
    void theStreamLivesForAsLongAsOneIsThere() {
        Follower first = follow(7, "i-1");
        Follower second = follow(7, "i-1");
        node.opened().get(1).send(bookmark(7, 0));
        first.stream.cancel();
        assertThat(open()).hasSize(1);
        open().get(0).send(changes(7, 8, false, joined("i-2", 8)));
        assertThat(second.ids()).containsExactly("i-1", "i-2");
        assertThat(first.ids()).containsExactly("i-1");
        second.stream.cancel();
        assertThat(open()).isEmpty();
    }

    @Test
    void allHearThatItBroke() {
        List<Follower> followers = List.of(follow(7, "i-1"), follow(7, "i-1"));
        node.opened().get(0).send(bookmark(7, 0));
        open().get(0).breakOff(Status.UNAVAILABLE.asRuntimeException());
        assertThat(followers).allSatisfy(each -> assertThat(each.broken).isEqualTo(1));
    }

    @Test
    void whoAsksForSomethingElseHasAStreamOfHisOwn() {
        follow(7, "i-1");
        new Follower("a", payments.toBuilder().setSelector("version=2").build());
        node.last().send(synced(7));
        new Follower("b", payments);
        node.last().send(synced(7));
        node.opened().get(0).send(bookmark(7, 0));
        assertThat(open()).hasSize(3);
    }

    /** For any interleaving of changes and responses, each reader has the correct state for its revision. */
    @Test
    void eachIsToldWhatAStreamOfItsOwnWouldTellIt() {
        SplittableRandom random = new SplittableRandom(Seeds.seed());
        List<SortedSet<String>> states = new ArrayList<>(List.of(new TreeSet<>())); // indexed by revision
        Map<Opened, Integer> positions = new HashMap<>();
        List<Follower> followers = new ArrayList<>();
        int shared = 0;
        for (int step = 0; step < 20_000; step++) {
            int last = states.size() - 1;
            switch (random.nextInt(8)) {
                case 0 -> {
                    if (followers.size() < 6) {
                        followers.add(follow(last, states.get(last).toArray(String[]::new)));
                        positions.put(node.last(), last);
                    }
                }
                case 1 -> {
                    if (followers.size() > 1 && random.nextInt(4) == 0) {
                        followers
                                .remove(random.nextInt(followers.size()))
                                .stream
                                .cancel();
                    }
                }
                case 2, 3 -> {
                    SortedSet<String> next = new TreeSet<>(states.get(last));
                    String id = "i-" + random.nextInt(5);
                    // about half of the revisions do not affect this service
                    if (random.nextBoolean() && !next.remove(id)) {
                        next.add(id);
                    }
                    states.add(next);
                }
                default -> {
                    List<Opened> open = open();
                    if (!open.isEmpty()) {
                        Opened stream = open.get(random.nextInt(open.size()));
                        positions.compute(stream, (unused, from) -> tell(stream, from, states));
                    }
                }
            }
            shared += open().size() < followers.size() ? 1 : 0;
            assertThat(followers)
                    .as("seed %s, step %s", Seeds.seed(), step)
                    .allSatisfy(each -> assertThat(each.ids())
                            .isEqualTo(states.get((int) each.state.current().revision())));
        }
        assertThat(shared).as("steps with a shared stream").isGreaterThan(5_000);
    }

    /** Sends the next matching change, or a bookmark if there is none, as a node would. Returns the stream's new revision. */
    private static int tell(Opened stream, int from, List<SortedSet<String>> states) {
        int before = from;
        while (before + 1 < states.size() && states.get(before + 1).equals(states.get(before))) {
            before++;
        }
        int to = before + 1;
        if (to == states.size()) {
            stream.send(bookmark(before, 0));
            return before;
        }
        List<WatchEvent> events = new ArrayList<>();
        for (String id : List.of("i-0", "i-1", "i-2", "i-3", "i-4")) {
            boolean is = states.get(to).contains(id);
            if (is != states.get(before).contains(id)) {
                events.add(is ? joined(id, to) : left(id, to));
            }
        }
        stream.send(changes(before, to, false, events.toArray(WatchEvent[]::new)));
        return to;
    }

    private Follower follow(long revision, String... ids) {
        Follower follower = new Follower("a", payments);
        node.last().send(snapshot(ids));
        node.last().send(synced(revision));
        return follower;
    }

    private List<Opened> open() {
        return node.opened().stream().filter(each -> !each.isCancelled()).toList();
    }

    private final class Follower implements WatchStreams.Reader {
        private final WatchedState state = new WatchedState();
        private final List<WatchResponse> responses = new ArrayList<>();
        private final WatchStreams.Stream stream;
        private int broken;

        Follower(String node, WatchRequest request) {
            stream = streams.open(node, request, this);
        }

        @Override
        public void received(WatchResponse response) {
            responses.add(response);
            if (response.hasChanges()) {
                assertThat(response.getChanges().getFromRevision())
                        .as("no change is delivered twice")
                        .isGreaterThanOrEqualTo(state.current().revision());
            }
            state.take(response);
        }

        @Override
        public void broken(AttemptFailure failure) {
            broken++;
        }

        SortedSet<String> ids() {
            return state.current().all().stream()
                    .map(each -> each.key().instanceId())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }
}
