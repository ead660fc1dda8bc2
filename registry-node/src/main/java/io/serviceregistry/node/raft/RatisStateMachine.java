package io.serviceregistry.node.raft;

import io.serviceregistry.node.codec.CommittedEntryReader;
import io.serviceregistry.node.codec.UnknownCommandException;
import io.serviceregistry.node.codec.file.SnapshotFile;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.fault.FaultKind;
import io.serviceregistry.node.raft.storage.AcknowledgedIndexFile;
import io.serviceregistry.node.raft.storage.RaftConfigurationFile;
import io.serviceregistry.node.raft.storage.RaftFileSync;
import io.serviceregistry.node.raft.storage.SnapshotDirectory;
import io.serviceregistry.node.raft.storage.SnapshotInstaller;
import io.serviceregistry.node.raft.storage.SnapshotPreload;
import io.serviceregistry.node.raft.storage.StorageRecovery;
import io.serviceregistry.node.raft.storage.TermAndVoteFile;
import io.serviceregistry.node.raft.storage.VoteBlockAfterLogLoss;
import io.serviceregistry.node.raft.workaround.ConflictingLogTruncation;
import io.serviceregistry.node.raft.workaround.LogReadFailureListener;
import io.serviceregistry.node.raft.workaround.election.AppendVoteOrderGuard;
import io.serviceregistry.node.raft.workaround.election.CandidacyPeriod;
import io.serviceregistry.node.raft.workaround.election.ElectionBackoff;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.replication.UnsupportedFeatureLevelException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects Ratis to the registry state: decodes each entry, passes it to {@link LogApplier}, and triggers snapshots. Contains no registry
 * logic.
 *
 * <p>Entries are applied on Ratis' single apply thread, in log order. An exception during apply is a fatal error, because this node may
 * have diverged.
 */
final class RatisStateMachine extends BaseStateMachine implements LogReadFailureListener {
    private static final Logger LOG = LoggerFactory.getLogger(RatisStateMachine.class);

    /** With this many committed entries left to apply, the node is replaying its log or catching up. */
    private static final int BACKLOG_ENTRIES = 100;

    private final SnapshotDirectory storage;
    private final String clusterId;
    private final LogApplier applier;
    private final BackgroundSnapshots snapshots;
    private final SnapshotPreload preload;
    private final FaultHandler faults;
    private final AcknowledgedIndexFile acknowledged;
    private final VoteBlockAfterLogLoss fence;
    private final RaftConfigurationFile configurationFile;
    private @Nullable SnapshotInstaller install;
    private final LogEntryTransformer transformer;
    private final AppendVoteOrderGuard order;
    private final CommittedEntryReader entries = new CommittedEntryReader();
    private volatile RaftServer.@Nullable Division division;
    private volatile @Nullable TermAndVoteFile votes;
    private volatile long configurationTerm;
    private volatile long readyTerm;

    RatisStateMachine(
            String clusterId,
            RaftDependencies deps,
            BackgroundSnapshots snapshots,
            StorageRecovery recovered,
            LogEntryTransformer transformer,
            AppendVoteOrderGuard order) {
        this.clusterId = clusterId;
        this.applier = deps.applier();
        this.preload = deps.preload();
        this.snapshots = snapshots;
        this.acknowledged = recovered.acknowledged();
        this.fence = recovered.fence();
        this.configurationFile = recovered.configuration();
        this.faults = deps.faults();
        this.storage = new SnapshotDirectory(snapshots::onSend);
        this.transformer = transformer;
        this.order = order;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId groupId, RaftStorage raftStorage) throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, groupId, raftStorage);
                            RaftServer.Division own = server.getDivision(groupId);
                            division = own;
                            open(server, own, raftStorage);
                        },
                        IOException.class);
    }

    private void open(RaftServer server, RaftServer.Division division, RaftStorage raftStorage) throws IOException {
        RaftFileSync.makeDurable(raftStorage);
        TermAndVoteFile file =
                TermAndVoteFile.install(raftStorage, server.getId(), () -> beforeOwnVote(division), faults);
        file.setListener(ElectionBackoff.install(division)::onVoteWritten);
        votes = file;
        SnapshotInstaller ours =
                SnapshotInstaller.in(raftStorage.getStorageDir().getRoot().toPath());
        install = ours;
        storage.init(raftStorage);
        snapshots.start(storage, ours);
        load();
    }

    /**
     * Waits for appends in progress before this node votes for itself, and returns whether it is still a candidate. A fenced node gets here
     * only by replaying an old configuration in which it was the sole voter, which is a fatal error.
     */
    private boolean beforeOwnVote(RaftServer.Division division) {
        if (fence.isActive()) {
            faults.onFault(FaultKind.BROKEN_INVARIANT, "became a candidate while it is repairing its log", null);
            return false;
        }
        return order.awaitAppends(new CandidacyPeriod(division)::isOngoing);
    }

    /**
     * Verifies a received snapshot before Ratis replaces the local ones with it, and discards log entries that conflict with it. If this
     * method throws, Ratis replies with the failure, and the leader resends the snapshot.
     */
    @Override
    public void pause() {
        SnapshotInstaller ours = install;
        RaftServer.Division own = division;
        if (ours == null || own == null) {
            throw new IllegalStateException("not initialized");
        }
        try {
            if (getLifeCycleState() != LifeCycle.State.RUNNING) {
                ours.discardReceived();
                throw new IOException("the previous snapshot is still being loaded");
            }
            for (TermIndex received : ours.verify()) {
                ConflictingLogTruncation.beforeInstall(own.getRaftLog(), received);
            }
        } catch (IOException e) {
            LOG.warn("Rejected a snapshot from the leader: {}", e.getMessage());
            throw new UncheckedIOException(e);
        }
        snapshots.suspend();
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        try {
            storage.reload();
            load();
        } catch (IOException e) {
            faults.onDiskFailure("an installed snapshot cannot be read or made durable", e);
            throw e;
        } catch (UnsupportedFeatureLevelException e) {
            faults.onFault(FaultKind.NEWER_LEVEL, String.valueOf(e.getMessage()), null);
            throw e;
        } catch (RuntimeException e) {
            faults.onDiskFailure("an installed snapshot cannot be read", e);
            throw e;
        }
        LOG.info("Installed a snapshot from the leader at index {}", snapshots.durableIndex());
        getLifeCycle().startAndTransition(() -> {}, IOException.class);
    }

    /** Restores the state from the newest snapshot. {@link StorageRecovery} has already removed damaged ones. */
    private void load() throws IOException {
        SnapshotInfo latest = storage.getLatestSnapshot();
        if (latest == null) {
            preload.discard();
            return;
        }
        Path file = storage.file(latest.getTermIndex());
        // Ratis fsyncs neither an installed snapshot nor its directory.
        SnapshotFile.fsync(file);
        RegistryState restored = preload.readState(file, clusterId, applier.prepareRestore());
        restored.skipTo(latest.getTerm(), latest.getIndex());
        setLastAppliedTermIndex(latest.getTermIndex());
        snapshots.onRestored(latest.getTermIndex(), applier.restore(restored), Files.size(file));
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) {
        TransactionContext.Builder builder = TransactionContext.newBuilder()
                .setClientRequest(request)
                .setStateMachine(this)
                .setLogData(request.getMessage().getContent());
        if (request.getMessage() instanceof PendingLogEntry pending) {
            return builder.setStateMachineContext(pending).build();
        }
        // Entries are only proposed in-process, so this request came from an external Ratis client.
        TransactionContext rejected = builder.build();
        rejected.setException(new StateMachineException("only the node itself may submit entries"));
        return rejected;
    }

    @Override
    public TransactionContext preAppendTransaction(TransactionContext transaction) {
        if (transaction.getStateMachineContext() instanceof PendingLogEntry pending) {
            pending.markAppended();
        }
        return transaction;
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto logged = transaction.getLogEntry();
        try {
            apply(logged, transaction.getStateMachineContext() instanceof PendingLogEntry own ? own : null);
        } catch (UnsupportedFeatureLevelException | UnknownCommandException e) {
            faults.onFault(FaultKind.NEWER_LEVEL, String.valueOf(e.getMessage()), null);
            throw e;
        } catch (RuntimeException | Error e) {
            faults.onFault(
                    FaultKind.BROKEN_INVARIANT, "cannot apply entry " + logged.getTerm() + ':' + logged.getIndex(), e);
            throw e;
        }
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    private void apply(LogEntryProto logged, @Nullable PendingLogEntry own) {
        var data = logged.getStateMachineLogEntry().getLogData();
        LogEntry entry = transformer.transform(
                logged.getTerm(), entries.read(data.asReadOnlyByteBuffer(), own == null ? null : own.entry()));
        updateLastAppliedTermIndex(logged.getTerm(), logged.getIndex());
        acknowledged.raise(logged.getTerm(), logged.getIndex());
        var results = own == null ? null : own.results();
        long index = logged.getIndex();
        StateImage image = applier.apply(logged.getTerm(), index, entry, results, isCommitted(index + 1));
        if (isCommitted(index + BACKLOG_ENTRIES)) {
            snapshots.onBacklog();
        }
        snapshots.onApplied(image, entry.commands().size(), data.size());
    }

    /**
     * Returns whether the entry at {@code index} is committed. If so, this thread reaches it without waiting, in {@link #applyTransaction} or
     * {@link #notifyTermIndexUpdated} ({@code StateMachineUpdater.applyLog}).
     */
    private boolean isCommitted(long index) {
        RaftServer.Division own = division;
        return own != null && own.getRaftLog().getLastCommittedIndex() >= index;
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        super.notifyTermIndexUpdated(term, index);
        applier.skipTo(term, index);
    }

    /** Returns the index of the newest durable snapshot without writing one, because snapshots are written in the background. */
    @Override
    public long takeSnapshot() {
        return snapshots.durableIndex();
    }

    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.failedFuture(new StateMachineException("reads do not go through Ratis"));
    }

    @Override
    public CompletableFuture<Message> queryStale(Message request, long minIndex) {
        return query(request);
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        configurationTerm = term;
        try {
            configurationFile.afterWrite(LogEntryProto.newBuilder()
                    .setTerm(term)
                    .setIndex(index)
                    .setConfigurationEntry(configuration)
                    .build());
        } catch (IOException e) {
            faults.onDiskFailure("the membership cannot be written", e);
        }
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId self, @Nullable RaftPeerId leaderId) {
        if (self.getPeerId().equals(leaderId)) {
            requireElection();
        }
        applier.listener().onLeaderChange(leaderId == null ? "" : RaftPeerMapper.nodeId(leaderId));
    }

    /**
     * Stops the node if it became the leader of a term in which it was not a candidate. A Ratis thread that has counted a majority promotes
     * the node if it is a candidate at that moment ({@code RaftServerImpl.changeToLeader}). If that thread was delayed, the node may be in
     * a later term, which may have another leader. No other node has been notified at this point.
     */
    private void requireElection() {
        RaftServer.Division own = division;
        TermAndVoteFile ours = votes;
        if (own != null
                && ours != null
                && ours.lastCandidateTerm() != own.getInfo().getCurrentTerm()) {
            faults.onFault(
                    FaultKind.BROKEN_INVARIANT,
                    "became the leader of term " + own.getInfo().getCurrentTerm()
                            + ", but was last a candidate in term " + ours.lastCandidateTerm(),
                    null);
        }
    }

    @Override
    public void notifyLeaderReady() {
        // This thread has just applied the configuration entry of the leader's own term.
        readyTerm = configurationTerm;
        applier.listener().onLeaderReady();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto failedEntry) {
        // Ratis would remain the leader although it cannot write its log.
        faults.onFault(FaultKind.DISK_FAILED, "the Raft log cannot be written", cause);
    }

    /** Stops the node, so that another one becomes the leader and the next start repairs the log. */
    @Override
    public void onLogReadFailure(Throwable cause) {
        faults.onFault(FaultKind.DISK_FAILED, "the Raft log cannot be read", cause);
    }

    @Override
    public void close() {
        getLifeCycle().checkStateAndClose();
        snapshots.stop();
    }

    /** Returns the file of term and vote, or null before startup. */
    @Nullable
    TermAndVoteFile votes() {
        return votes;
    }

    /** Returns the last term in which this node became ready as the leader. */
    long readyTerm() {
        return readyTerm;
    }
}
