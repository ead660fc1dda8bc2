package io.serviceregistry.node.replica.source;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.replication.CommittedLog;
import io.serviceregistry.proto.peer.v1.FollowRequest;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LogFeedTest {
    private final FeedingVoter voter = new FeedingVoter();
    private final Semaphore images = new Semaphore(1);
    private final CommittedLog.Entry first = voter.register("web/a");

    @Test
    void aNewReplicaGetsTheWholeState() throws IOException {
        var call = start(newReplica());

        assertThat(digestOfImage(call)).isEqualTo(voter.state.digest());
        assertThat(call.messages.get(0).getFeatureLevel())
                .isEqualTo(voter.state.image().featureLevel());
        assertThat(call.status).isNull();
        assertThat(images.availablePermits()).isOne();
    }

    @Test
    void anEntryThatIsAppliedDuringAnImageFollowsIt() {
        var call = feed(newReplica(), message -> {
            if (!message.getImageChunk().isEmpty()) {
                voter.register("web/b");
            }
            return message.getEntriesCount() > 0;
        });

        assertThat(entriesOf(call)).containsExactly(voter.log.get(first.index() + 1));
    }

    @Test
    void aResumingReplicaGetsEachLaterEntryOnceAndTheVotersOnce() {
        var later = Stream.of("web/b", "web/c", "web/d").map(voter::register).toList();
        long last = later.get(2).index();

        var call = feed(
                after(first),
                message -> message.getEntriesList().stream().anyMatch(entry -> entry.getLogIndex() == last));

        assertThat(entriesOf(call)).isEqualTo(later);
        assertThat(call.messages).extracting(FollowResponse::getVotersCount).containsExactly(1, 0, 0);
        assertThat(call.messages)
                .extracting(FollowResponse::getLeaderId, FollowResponse::getTerm, FollowResponse::getLogIndex)
                .containsOnly(tuple("n2", 4L, last));
    }

    @Test
    void aReplicaThatHasOnlyLoadedAnImageResumesWithoutAChecksum() {
        assertResumes(after(first).clearChecksum());
    }

    @Test
    void aVoterThatLagsCatchesUpBeforeItJudgesAReplica() {
        voter.barrier = timeout -> {
            voter.register("web/b");
            return CompletableFuture.completedFuture(voter.views.current());
        };

        assertResumes(after(first).setLogIndex(first.index() + 1).clearChecksum());
    }

    @Test
    void aReplicaGetsAnImageIfItAsksForOneOrItsEntryWasPurged() throws IOException {
        assertThat(digestOfImage(start(after(first).setNeedsImage(true)))).isEqualTo(voter.state.digest());

        voter.log.clear();
        assertThat(digestOfImage(start(after(first)))).isEqualTo(voter.state.digest());
    }

    @Test
    void aReplicaWithOtherDataAtTheSameTermAndIndexIsRejected() {
        var other = new CommittedLog.Entry(first.term(), first.index(), ByteBuffer.wrap(new byte[] {1}));

        assertRejected(after(other), Status.Code.DATA_LOSS, "its log lacks entry 1:" + first.index());
    }

    @Test
    void aReplicaWithAnotherTermAtTheSameIndexIsRejected() {
        voter.state.changeLeader();

        assertRejected(after(voter.register("web/b")).setTerm(first.term()), Status.Code.DATA_LOSS, "its log lacks");
    }

    @Test
    void noImageTakesAReplicaBackThatIsAheadOfTheCluster() {
        assertRejected(newReplica().setLogIndex(first.index() + 1), Status.Code.DATA_LOSS, "its log lacks");
        assertRejected(newReplica().setTerm(first.term() + 1), Status.Code.DATA_LOSS, "its log lacks");
    }

    @Test
    void aDivergedVoterSendsItsLogButNotItsState() {
        voter.consensus.isTrusted(false);

        assertRejected(newReplica(), Status.Code.UNAVAILABLE, "its state differs");
        assertResumes(after(first));
    }

    @Test
    void theLimitOfImagesDelaysOnlyReplicasThatNeedOne() {
        images.drainPermits();

        assertRejected(newReplica(), Status.Code.RESOURCE_EXHAUSTED, "it is busy");
        assertResumes(after(first));
        assertThat(images.availablePermits()).isZero();
    }

    @Test
    void aReplicaThatLeavesDuringAnImageMakesRoomForAnother() {
        var call = new RecordingReplicaCall<FollowResponse>();
        call.cancel();

        new LogFeed(voter.source(), images, newReplica().build(), call).run();

        assertThat(call.status.getDescription()).isEqualTo("the replica stopped reading");
        assertThat(images.availablePermits()).isOne();
    }

    @Test
    void aVoterWithoutAQuorumSendsNothing() {
        voter.barrier = timeout -> CompletableFuture.failedFuture(new TimeoutException());

        assertRejected(after(first), Status.Code.UNAVAILABLE, "it has no quorum");
    }

    @Test
    void anUnreadableLogEndsOnlyTheFeed() {
        voter.reader = (index, applied, maxBytes) -> {
            throw new IOException("closed");
        };

        assertRejected(after(first), Status.Code.UNAVAILABLE, "it cannot read its log");
    }

    @Test
    void aFeedEndsInsteadOfSkippingAPurgedEntry() {
        voter.log.remove(voter.register("web/b").index());
        voter.register("web/c");

        var call = feed(after(first), message -> false);

        assertThat(entriesOf(call)).isEmpty();
        assertThat(call.status.getCode()).isEqualTo(Status.Code.OUT_OF_RANGE);
        assertThat(call.status.getDescription()).endsWith("entry " + (first.index() + 1));
    }

    @Test
    void aShutdownEndsTheWaitForAnEntry() {
        var call = feed(after(first), message -> {
            Thread.currentThread().interrupt();
            return false;
        });
        Thread.interrupted();

        assertThat(call.status.getDescription()).isEqualTo("it is stopping");
    }

    private void assertResumes(FollowRequest.Builder request) {
        assertThat(start(request).messages)
                .singleElement()
                .matches(message -> message.getImageChunk().isEmpty());
    }

    private void assertRejected(FollowRequest.Builder request, Status.Code code, String reason) {
        var call = start(request);
        assertThat(call.messages).isEmpty();
        assertThat(call.status.getCode()).isEqualTo(code);
        assertThat(call.status.getDescription()).startsWith(reason);
    }

    /** Runs a feed up to the point from which it would send entries. */
    private RecordingReplicaCall<FollowResponse> start(FollowRequest.Builder request) {
        return feed(request, message -> message.getImageChunk().isEmpty());
    }

    private RecordingReplicaCall<FollowResponse> feed(
            FollowRequest.Builder request, Predicate<FollowResponse> cancelsAfter) {
        var call = new RecordingReplicaCall<>(cancelsAfter);
        new LogFeed(voter.source(), images, request.build(), call).run();
        return call;
    }

    private static FollowRequest.Builder newReplica() {
        return FollowRequest.newBuilder().setNeedsImage(true);
    }

    private static FollowRequest.Builder after(CommittedLog.Entry entry) {
        return FollowRequest.newBuilder()
                .setTerm(entry.term())
                .setLogIndex(entry.index())
                .setChecksum(LogFeed.checksum(entry.data()));
    }

    private static List<CommittedLog.Entry> entriesOf(RecordingReplicaCall<FollowResponse> call) {
        return call.messages.stream()
                .flatMap(message -> message.getEntriesList().stream())
                .map(entry -> new CommittedLog.Entry(
                        entry.getTerm(), entry.getLogIndex(), entry.getData().asReadOnlyByteBuffer()))
                .toList();
    }

    private static long digestOfImage(RecordingReplicaCall<FollowResponse> call) throws IOException {
        ByteString bytes = ByteString.copyFrom(
                call.messages.stream().map(FollowResponse::getImageChunk).toList());
        return new RegistryState(StateImageCodec.read(bytes.newInput(), "test")).digest();
    }
}
