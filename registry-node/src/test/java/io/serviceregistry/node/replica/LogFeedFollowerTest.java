package io.serviceregistry.node.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.node.codec.LogEntryCodec;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.replica.source.LogFeed;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.proto.peer.v1.CommittedEntry;
import io.serviceregistry.proto.peer.v1.FollowRequest;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.assertj.core.groups.Tuple;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The follower runs on the test's thread. It receives the scripted feeds in turn, and is interrupted when it requests one more. */
class LogFeedFollowerTest {
    private static final Status LOST = Status.UNAVAILABLE.withDescription("it is stopping");
    private static final FollowResponse NO_DATA = FollowResponse.getDefaultInstance();

    /** @param end null if the feed stays open */
    private record Feed(List<FollowResponse> messages, Status end) {}

    private final Queue<Feed> feeds = new ConcurrentLinkedQueue<>();
    private final List<FollowRequest> requests = new CopyOnWriteArrayList<>();
    private final List<String> problems = new CopyOnWriteArrayList<>();
    private final StateMachineDriver leader = StateMachineDriver.started();

    @AutoClose
    private final ScriptedVoters voters = new ScriptedVoters(new ScriptedFeeds());

    private final ReplicaStateFixture replica = new ReplicaStateFixture(voters.cluster, voters.tracker);
    private final LogFeedFollower follower = new LogFeedFollower(
            voters.peers, voters.tracker, replica.consensus, replica.applier, voters.faults, new SplittableRandom(1));
    private volatile Thread applyThread;
    private volatile Runnable onRequest = () -> {};

    @BeforeEach
    void theLeaderResponds() {
        leader.register("web/first");
        voters.respond("n1");
    }

    @Test
    void loadsAnImageAndAppliesTheEntriesAfterIt() throws IOException {
        feed(LOST, image(), entries(register("web/a"), register("web/b")), entries(register("web/c")));

        follow();

        assertThat(requests.get(0).getNeedsImage()).isTrue();
        assertThat(replica.image().instances()).isEqualTo(4);
        assertThat(new RegistryState(replica.image()).digest()).isEqualTo(leader.digest());
        assertThat(replica.batchSizes)
                .as("watchers are woken once for each message")
                .containsExactly(2, 1);
        assertThat(replica.consensus.commitIndex()).isEqualTo(leader.image().logIndex());
        assertThat(voters.faults.faults()).isEmpty();
    }

    @Test
    void resumesAfterItsLastEntryAndIdentifiesIt() throws IOException {
        List<FollowResponse> image = image();
        CommittedEntry last = register("web/a");
        feed(LOST, image, entries(last));
        feed(LOST, List.of(NO_DATA), entries(register("web/b")));

        follow();

        assertThat(requests.get(1).toBuilder().clearOrigin().build())
                .isEqualTo(FollowRequest.newBuilder()
                        .setTerm(last.getTerm())
                        .setLogIndex(last.getLogIndex())
                        .setChecksum(LogFeed.checksum(last.getData().asReadOnlyByteBuffer()))
                        .build());
        assertThat(replica.image().instances()).isEqualTo(3);
    }

    @Test
    void requestsAnImageAgainIfALaterOneBreaksOff() throws IOException {
        feed(LOST, image());
        leader.register("web/a");
        feed(LOST, image().subList(0, 2));

        follow();

        assertThat(requests).extracting(FollowRequest::getNeedsImage).containsExactly(true, false, true);
        assertThat(replica.image().instances())
                .as("the former state is still served")
                .isEqualTo(1);
        assertThat(voters.faults.faults()).isEmpty();
    }

    @Test
    void anImageDiscardsTheChecksumOfAnEarlierEntry() throws IOException {
        feed(LOST, image(), entries(register("web/a")));
        leader.changeLeader();
        feed(LOST, image());

        follow();

        assertThat(requests.get(2).toBuilder().clearOrigin().build())
                .isEqualTo(FollowRequest.newBuilder()
                        .setTerm(leader.term())
                        .setLogIndex(leader.image().logIndex())
                        .build());
    }

    @Test
    void anInternalEntryOfRaftAdvancesTheAppliedIndex() throws IOException {
        long next = leader.image().logIndex() + 1;
        feed(
                LOST,
                image(),
                entries(CommittedEntry.newBuilder().setTerm(2).setLogIndex(next).build()));

        follow();

        assertThat(replica.consensus.appliedIndex()).isEqualTo(next);
        assertThat(requests.get(1).getTerm()).isEqualTo(2);
    }

    @Test
    void learnsTheLeaderFromTheFirstMessageAndDuringAnImage() throws IOException {
        voters.respond("n2");
        List<FollowResponse> image = image();
        image.set(0, image.get(0).toBuilder().setTerm(1).setLeaderId("n1").build());
        image.set(1, image.get(1).toBuilder().setTerm(2).setLeaderId("n2").build());
        feed(LOST, image);

        follow();

        assertThat(replica.leaders).containsExactly("n1", "n2");
    }

    @Test
    void reportsItsSourceAndWhyItAppliesNothing() throws IOException {
        List<Tuple> seen = new ArrayList<>();
        replica.afterChange = () -> seen.add(tuple(follower.sourceId(), follower.problem(), follower.isApplying()));
        feed(LOST, image(), entries(register("web/a")));

        follow();

        assertThat(seen)
                .containsExactly(
                        tuple("n1", Optional.of("the state is being loaded from n1"), false),
                        tuple("n1", Optional.empty(), true));
        assertThat(problems).containsExactly("", "cannot follow n1 (it is stopping)");
        assertThat(follower.sourceId()).isEmpty();
        assertThat(follower.isApplying()).isFalse();
    }

    @Test
    void leavesTheLeaderOnceAFollowerCanFeedIt() throws IOException {
        feed(LOST, image(), entries(register("web/a")), entries(register("web/b")));
        replica.afterChange = () -> voters.respond("n2");

        follow();

        assertThat(replica.image().instances()).isEqualTo(2);
        assertThat(problems).containsExactly("", "");
    }

    @ParameterizedTest
    @CsvSource({"UNAVAILABLE, n1", "RESOURCE_EXHAUSTED, n2"})
    void avoidsAVoterWhoseFeedFailsUnlessItIsOnlyBusy(Status.Code failure, String next) throws IOException {
        List<String> sources = new ArrayList<>();
        replica.afterChange = () -> sources.add(follower.sourceId());
        voters.respond("n2");
        feed(failure.toStatus(), List.of());
        feed(LOST, image());

        follow();

        assertThat(sources).containsExactly(next);
    }

    @Test
    void stopsWaitingForASilentVoterOnceOnlyAnotherIsReady() {
        onRequest = () -> {
            voters.tracker.onResponse(
                    "n1", ScriptedVoters.ready("n1").setReady(false).build(), 0);
            voters.respond("n2");
        };
        feed(null, List.of());

        follow();

        assertThat(problems.get(1))
                .startsWith("cannot follow n1 (it has sent nothing")
                .doesNotContain("4000 ms");
    }

    @Test
    void aGapInTheFeedIsFatal() throws IOException {
        List<FollowResponse> image = image();
        register("web/missed");
        feed(LOST, image, entries(register("web/a")));

        assertFatal(FaultKind.BROKEN_INVARIANT);
        assertThat(replica.image().instances()).isEqualTo(1);
    }

    @Test
    void anImageOfANewerFeatureLevelIsRejectedBeforeItIsRead() {
        feed(
                LOST,
                List.of(FollowResponse.newBuilder()
                        .setFeatureLevel(FeatureLevel.NEWEST + 1)
                        .setImageChunk(ByteString.copyFromUtf8("a later format"))
                        .build()));

        assertFatal(FaultKind.NEWER_LEVEL);
    }

    @Test
    void aClusterThatLacksAnAppliedEntryIsFatal() {
        feed(Status.DATA_LOSS, List.of());

        assertFatal(FaultKind.CLUSTER_REPLACED);
    }

    private void assertFatal(FaultKind kind) {
        follow();
        assertThat(voters.faults.faults())
                .extracting(RecordingFaultHandler.Fault::kind)
                .containsExactly(kind);
    }

    private void follow() {
        applyThread = Thread.currentThread();
        follower.run();
        Thread.interrupted();
    }

    private void feed(Status end, List<FollowResponse> start, FollowResponse... more) {
        feeds.add(new Feed(Stream.concat(start.stream(), Stream.of(more)).toList(), end));
    }

    /** Returns the leader's state in more chunks than the replica buffers, and the message that ends it. */
    private List<FollowResponse> image() throws IOException {
        ByteString.Output out = ByteString.newOutput();
        StateImageCodec.write(leader.image(), "test", out);
        ByteString bytes = out.toByteString();
        List<FollowResponse> messages = new ArrayList<>();
        int chunks = 40;
        for (int i = 0; i < chunks; i++) {
            messages.add(FollowResponse.newBuilder()
                    .setImageChunk(bytes.substring(bytes.size() * i / chunks, bytes.size() * (i + 1) / chunks))
                    .build());
        }
        messages.add(NO_DATA);
        return messages;
    }

    private CommittedEntry register(String path) {
        LogEntry entry = new LogEntry(
                leader.term(), leader.timeMillis(), List.of(LoggedCommand.internal(Fixtures.register(path))));
        leader.apply(leader.nextHeader(entry.timeMillis()), entry.commands());
        return CommittedEntry.newBuilder()
                .setTerm(leader.term())
                .setLogIndex(leader.image().logIndex())
                .setData(ByteString.copyFrom(LogEntryCodec.encode(entry)))
                .build();
    }

    private FollowResponse entries(CommittedEntry... entries) {
        return FollowResponse.newBuilder()
                .setLogIndex(leader.image().logIndex())
                .addAllEntries(List.of(entries))
                .build();
    }

    private final class ScriptedFeeds extends ReplicaServiceGrpc.ReplicaServiceImplBase {
        @Override
        public void follow(FollowRequest request, StreamObserver<FollowResponse> call) {
            requests.add(request);
            onRequest.run();
            problems.add(follower.problem().orElse(""));
            Feed feed = feeds.poll();
            if (feed == null) {
                applyThread.interrupt();
                return;
            }
            feed.messages().forEach(call::onNext);
            if (feed.end() != null) {
                call.onError(feed.end().asException());
            }
        }
    }
}
