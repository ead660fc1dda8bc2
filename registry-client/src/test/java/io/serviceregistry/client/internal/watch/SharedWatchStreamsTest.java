package io.serviceregistry.client.internal.watch;

import static io.serviceregistry.client.testkit.TestWatchResponses.bookmark;
import static io.serviceregistry.client.testkit.TestWatchResponses.changes;
import static io.serviceregistry.client.testkit.TestWatchResponses.joined;
import static io.serviceregistry.client.testkit.TestWatchResponses.left;
import static io.serviceregistry.client.testkit.TestWatchResponses.snapshot;
import static io.serviceregistry.client.testkit.TestWatchResponses.synced;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeWatchStreams;
import io.serviceregistry.client.testkit.FakeWatchStreams.OpenedStream;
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

    private final FakeWatchStreams node = new FakeWatchStreams();
    private final SharedWatchStreams streams = new SharedWatchStreams(node);
    private final WatchRequest payments =
            WatchRequest.newBuilder().addServices("payments").build();

    @Test
    void equalWatchesShareOneStreamFromTheNextBookmarkOn() {
        List<RecordingReader> readers = List.of(openSynced(7, "i-1"), openSynced(8, "i-1"), openSynced(8, "i-1"));
        node.opened().get(0).send(unchangedBetween(7, 9));
        assertThat(open()).containsExactly(node.opened().get(0));
        node.opened().get(0).send(changes(9, 10, false, joined("i-2", 10)));
        assertThat(readers).allSatisfy(each -> assertThat(each.ids()).containsExactly("i-1", "i-2"));
    }

    @Test
    void readerThatSawChangesWhichAnotherStreamCoalescedKeepsItsOwnStream() {
        openSynced(7, "i-1");
        RecordingReader ahead = openSynced(8, "i-1", "brief");

        node.opened().get(0).send(unchangedBetween(9, 9));
        node.opened().get(1).send(changes(8, 9, false, left("brief", 9)));

        assertThat(ahead.ids()).containsExactly("i-1");
    }

    @Test
    void readerThatIsAheadGetsNoDuplicates() {
        RecordingReader behind = openSynced(7, "i-1");
        RecordingReader ahead = openSynced(8, "i-1", "i-2");
        node.opened().get(0).send(changes(7, 8, false, joined("i-2", 8)));
        assertThat(ahead.responses).as("a snapshot and synced").hasSize(2);
        node.opened().get(0).send(changes(8, 9, false, left("i-1", 9)));
        assertThat(open()).hasSize(1);
        assertThat(List.of(behind, ahead))
                .allSatisfy(each -> assertThat(each.ids()).containsExactly("i-2"));
    }

    @Test
    void streamStaysOpenUntilItsLastReaderCancels() {
        RecordingReader first = openSynced(7, "i-1");
        RecordingReader second = openSynced(7, "i-1");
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
    void notifiesAllReadersOfAFailure() {
        List<RecordingReader> readers = List.of(openSynced(7, "i-1"), openSynced(7, "i-1"));
        node.opened().get(0).send(bookmark(7, 0));
        open().get(0).failWith(Status.UNAVAILABLE.asRuntimeException());
        assertThat(readers).allSatisfy(each -> assertThat(each.broken).isEqualTo(1));
    }

    @Test
    void differentWatchesDoNotShareAStream() {
        openSynced(7, "i-1");
        new RecordingReader("a", payments.toBuilder().setSelector("version=2").build());
        node.last().send(synced(7));
        new RecordingReader("b", payments);
        node.last().send(synced(7));
        node.opened().get(0).send(bookmark(7, 0));
        assertThat(open()).hasSize(3);
    }

    /** For any interleaving of changes and responses, each reader has the correct state for its revision. */
    @Test
    void eachReaderSeesTheSameStateAsWithItsOwnStream() {
        SplittableRandom random = new SplittableRandom(ClientTestSeeds.seed());
        List<SortedSet<String>> states = new ArrayList<>(List.of(new TreeSet<>())); // indexed by revision
        Map<OpenedStream, Integer> positions = new HashMap<>();
        List<RecordingReader> readers = new ArrayList<>();
        int shared = 0;
        for (int step = 0; step < 20_000; step++) {
            int last = states.size() - 1;
            switch (random.nextInt(8)) {
                case 0 -> {
                    if (readers.size() < 6) {
                        readers.add(openSynced(last, states.get(last).toArray(String[]::new)));
                        positions.put(node.last(), last);
                    }
                }
                case 1 -> {
                    if (readers.size() > 1 && random.nextInt(4) == 0) {
                        readers.remove(random.nextInt(readers.size())).stream.cancel();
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
                    List<OpenedStream> open = open();
                    if (!open.isEmpty()) {
                        OpenedStream stream = open.get(random.nextInt(open.size()));
                        int from = positions.get(stream);
                        // Coalesced changes that cancel each other advance a stream without a response.
                        int skipped = random.nextBoolean() ? from : states.lastIndexOf(states.get(from));
                        positions.put(stream, sendNext(stream, skipped, states));
                    }
                }
            }
            shared += open().size() < readers.size() ? 1 : 0;
            assertThat(readers)
                    .as("seed %s, step %s", ClientTestSeeds.seed(), step)
                    .allSatisfy(each -> assertThat(each.ids())
                            .isEqualTo(states.get((int) each.state.current().revision())));
        }
        assertThat(shared).as("steps with a shared stream").isGreaterThan(5_000);
    }

    /** Sends the next matching change, or a bookmark if there is none, as a node would. Returns the stream's new revision. */
    private static int sendNext(OpenedStream stream, int from, List<SortedSet<String>> states) {
        int before = from;
        while (before + 1 < states.size() && states.get(before + 1).equals(states.get(before))) {
            before++;
        }
        int to = before + 1;
        if (to == states.size()) {
            stream.send(unchangedBetween(from, before));
            return before;
        }
        List<WatchEvent> events = new ArrayList<>();
        for (String id : List.of("i-0", "i-1", "i-2", "i-3", "i-4")) {
            boolean is = states.get(to).contains(id);
            if (is != states.get(before).contains(id)) {
                events.add(is ? joined(id, to) : left(id, to));
            }
        }
        stream.send(changes(from, to, false, events.toArray(WatchEvent[]::new)));
        return to;
    }

    private static WatchResponse unchangedBetween(long from, long to) {
        WatchResponse.Builder response = bookmark(to, 0).toBuilder();
        response.getBookmarkBuilder().setFromRevision(from);
        return response.build();
    }

    private RecordingReader openSynced(long revision, String... ids) {
        RecordingReader reader = new RecordingReader("a", payments);
        node.last().send(snapshot(ids));
        node.last().send(synced(revision));
        return reader;
    }

    private List<OpenedStream> open() {
        return node.opened().stream().filter(each -> !each.isCancelled()).toList();
    }

    private final class RecordingReader implements WatchStreams.Reader {
        private final WatchResponseAssembler state = new WatchResponseAssembler(header -> false, false);
        private final List<WatchResponse> responses = new ArrayList<>();
        private final WatchStreams.Stream stream;
        private int broken;

        RecordingReader(String node, WatchRequest request) {
            stream = streams.open(node, request, this);
        }

        @Override
        public void onWatchResponse(WatchResponse response) {
            responses.add(response);
            if (response.hasChanges()) {
                assertThat(response.getChanges().getFromRevision())
                        .as("no change is delivered twice")
                        .isGreaterThanOrEqualTo(state.current().revision());
            }
            state.applyResponse(response);
        }

        @Override
        public void onWatchFailure(AttemptFailure failure) {
            broken++;
        }

        SortedSet<String> ids() {
            return state.current().all().stream()
                    .map(each -> each.key().instanceId())
                    .collect(Collectors.toCollection(TreeSet::new));
        }
    }
}
