package io.serviceregistry.node.replica;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.serviceregistry.node.codec.CommittedEntryReader;
import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.codec.UnknownCommandException;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.peer.PeerGrpcClient;
import io.serviceregistry.node.replica.source.LogFeed;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.UnsupportedFeatureLevelException;
import io.serviceregistry.proto.peer.v1.CommittedEntry;
import io.serviceregistry.proto.peer.v1.FollowRequest;
import io.serviceregistry.proto.peer.v1.FollowResponse;
import io.serviceregistry.proto.peer.v1.ReplicaServiceGrpc;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.random.RandomGenerator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Takes the place of Raft on a replica: applies the feed of one voter at a time. Runs as the apply thread until it is interrupted. */
public final class LogFeedFollower implements Runnable {
    private static final Logger LOG = LoggerFactory.getLogger(LogFeedFollower.class);

    /** A leader writes an entry at least once a second, so a feed that is silent for longer is of no use. */
    private static final Duration ENTRY_TIMEOUT = Duration.ofMillis(1_500);

    /** For the first message, which needs a read barrier. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(4);

    /** For each part of an image, which is costly to start again. */
    private static final Duration IMAGE_TIMEOUT = Duration.ofSeconds(10);

    private static final Duration RETRY_DELAY = Duration.ofMillis(100);

    /** The delay while the voters send images to other replicas. Each attempt costs them a read round. */
    private static final Duration BUSY_DELAY = Duration.ofSeconds(1);

    private final PeerGrpcClient peers;
    private final VoterTracker voters;
    private final ReplicaConsensusView consensus;
    private final LogApplier applier;
    private final FaultHandler faults;
    private final RandomGenerator random;
    private final CommittedEntryReader entries = new CommittedEntryReader();
    private final FollowRequest.Builder position = FollowRequest.newBuilder().setNeedsImage(true);
    private volatile String sourceId = "";
    private volatile String problem = "";
    private volatile boolean applying;

    public LogFeedFollower(
            PeerGrpcClient peers,
            VoterTracker voters,
            ReplicaConsensusView consensus,
            LogApplier applier,
            FaultHandler faults,
            RandomGenerator random) {
        this.peers = peers;
        this.voters = voters;
        this.consensus = consensus;
        this.applier = applier;
        this.faults = faults;
        this.random = random;
    }

    /** Returns the voter whose feed is open, or an empty string. */
    public String sourceId() {
        return sourceId;
    }

    /** Returns why no entries are being applied, or empty if they are. */
    public Optional<String> problem() {
        return Optional.of(problem).filter(text -> !text.isEmpty());
    }

    public boolean isApplying() {
        return applying;
    }

    @Override
    public void run() {
        try {
            while (!Thread.currentThread().isInterrupted()) {
                List<String> sources = voters.sources();
                Duration delay =
                        sources.isEmpty() ? RETRY_DELAY : tryToFollow(sources.get(random.nextInt(sources.size())));
                LockSupport.parkNanos(delay.toNanos());
            }
        } catch (UnsupportedFeatureLevelException | UnknownCommandException e) {
            faults.onFault(FaultKind.NEWER_LEVEL, String.valueOf(e.getMessage()), null);
        } catch (IOException | RuntimeException | Error e) {
            faults.onFault(FaultKind.BROKEN_INVARIANT, "cannot apply the log after index " + position.getLogIndex(), e);
        }
    }

    /** Follows a voter until its feed fails or another is better, and returns the delay before the next attempt. */
    private Duration tryToFollow(String voter) throws IOException {
        FollowRequest request = position.setOrigin(peers.origin(voter)).build();
        try (FeedReader feed = new FeedReader(
                peers.newStream(voter, ReplicaServiceGrpc.getFollowMethod()).orElseThrow(), request)) {
            follow(voter, feed);
            return Duration.ZERO;
        } catch (StatusRuntimeException e) {
            return onFailure(voter, e.getStatus());
        } finally {
            sourceId = "";
        }
    }

    private void follow(String voter, FeedReader feed) throws IOException {
        FollowResponse first = feed.next(START_TIMEOUT, () -> voters.isWorthWaitingFor(voter));
        sourceId = voter;
        consensus.onMessage(first);
        if (!first.getImageChunk().isEmpty()) {
            applier.requireSupported(first.getFeatureLevel());
            load(voter, feed.image(first, IMAGE_TIMEOUT, consensus::onMessage));
        }
        problem = "";
        LOG.info("Following the log of {} from index {}", voter, position.getLogIndex());
        do {
            FollowResponse message = feed.next(ENTRY_TIMEOUT);
            consensus.onMessage(message);
            apply(message.getEntriesList());
        } while (!voters.prefersOtherThan(voter));
    }

    private void load(String voter, InputStream bytes) throws IOException {
        problem = "the state is being loaded from " + voter;
        position.setNeedsImage(true); // Only a restore may follow its preparation.
        StateImage image = applier.restore(
                StateImageCodec.readState(bytes, position.getOrigin().getClusterId(), applier.prepareRestore()));
        position.setNeedsImage(false)
                .setLogIndex(image.logIndex())
                .setTerm(image.scalars().term())
                .clearChecksum();
        LOG.info("Loaded the state from {}, with {} instances", voter, image.instances());
    }

    private void apply(List<CommittedEntry> batch) {
        applying = true;
        for (int i = 0; i < batch.size(); i++) {
            CommittedEntry entry = batch.get(i);
            if (entry.getLogIndex() != position.getLogIndex() + 1) {
                throw new IllegalStateException("the feed continues at index " + entry.getLogIndex());
            }
            ByteBuffer data = entry.getData().asReadOnlyByteBuffer();
            int checksum = LogFeed.checksum(data);
            if (data.hasRemaining()) {
                applier.apply(
                        entry.getTerm(), entry.getLogIndex(), entries.read(data, null), null, i + 1 < batch.size());
            } else {
                applier.skipTo(entry.getTerm(), entry.getLogIndex());
            }
            position.setLogIndex(entry.getLogIndex()).setTerm(entry.getTerm()).setChecksum(checksum);
        }
        applying = false;
    }

    private Duration onFailure(String voter, Status status) {
        problem = "cannot follow " + voter + " (" + status.getDescription() + ')';
        if (!sourceId.isEmpty()) {
            LOG.info("The feed of {} has ended: {}", voter, status.getDescription());
        }
        if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
            return BUSY_DELAY;
        }
        if (status.getCode() == Status.Code.DATA_LOSS) {
            faults.onFault(
                    FaultKind.CLUSTER_REPLACED, "the cluster has returned to an earlier state: " + problem, null);
        }
        voters.onFeedFailure(voter);
        return RETRY_DELAY;
    }
}
