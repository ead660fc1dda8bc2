package io.serviceregistry.node.raft;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.raft.storage.AcknowledgedIndexFile;
import io.serviceregistry.node.raft.storage.RaftPaths;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.exceptions.StateMachineException;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/** Creates Raft members with deliberate bugs, to verify that fault injection runs detect them. */
public final class FaultyRaftMembers {
    private static final Duration FSYNC_INTERVAL = Duration.ofSeconds(15);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private FaultyRaftMembers() {}

    /** Returns a member that confirms reads with Ratis' own read index; see {@link #ratisReads}. */
    public static RatisNode withRatisReads(RaftSettings settings, RaftDependencies deps) throws IOException {
        RaftProperties properties = RatisProperties.of(settings);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        return member(settings, deps, properties, LogEntryTransformer.IDENTITY);
    }

    /**
     * Returns a member that acknowledges entries before their fsync. All members fsync at the same moments, {@link #FSYNC_INTERVAL} apart,
     * because a write is lost only if no member has it. The member's marks are deleted, or it would detect the loss itself and stop voting
     * before a checker sees it.
     */
    public static RatisNode withDelayedFsync(RaftSettings settings, RaftDependencies deps) throws IOException {
        RaftProperties properties = RatisProperties.of(settings);
        Files.deleteIfExists(RaftPaths.lowWaterFile(settings.storageDir()));
        Files.deleteIfExists(AcknowledgedIndexFile.file(settings.storageDir()));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, true);
        RatisNode member = member(settings, deps, properties, LogEntryTransformer.IDENTITY);
        delayFsyncs(member.division());
        return member;
    }

    /** Returns a member that truncates a damaged log, and then votes and starts elections as if it had lost nothing. */
    public static RatisNode withoutVotingFence(RaftSettings settings, RaftDependencies deps) throws IOException {
        RatisNode member = new RatisNode(settings, deps);
        if (member.isRepairing()) {
            member.liftFence();
        }
        return member;
    }

    /** Returns the executor on which Ratis fsyncs the log when unsafe flush is enabled. */
    private static ExecutorService fsyncExecutor(RaftLog log) {
        try {
            return (ExecutorService) field(field(log, "fileLogWorker"), "flushExecutor");
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("Ratis has changed", e);
        }
    }

    private static Object field(Object object, String name) throws ReflectiveOperationException {
        Field field = object.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(object);
    }

    private static void delayFsyncs(RaftServer.Division division) {
        Thread slows = new Thread(
                () -> {
                    ExecutorService fsyncExecutor = fsyncExecutor(opened(division));
                    while (!fsyncExecutor.isShutdown()) {
                        CompletableFuture.runAsync(() -> blockFsyncs(division), fsyncExecutor)
                                .join();
                    }
                },
                "planted");
        slows.setDaemon(true);
        slows.start();
    }

    /**
     * Blocks the fsync executor until the next interval. Returns early at the start of a term, when Ratis rolls the segment and waits for
     * pending fsyncs.
     */
    private static void blockFsyncs(RaftServer.Division division) {
        long period = period();
        do {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        } while (period() == period && hasAppliedCurrentTerm(division));
    }

    private static boolean hasAppliedCurrentTerm(RaftServer.Division division) {
        TermIndex applied = division.getStateMachine().getLastAppliedTermIndex();
        return applied != null && applied.getTerm() == division.getInfo().getCurrentTerm();
    }

    private static long period() {
        return System.currentTimeMillis() / FSYNC_INTERVAL.toMillis();
    }

    private static RaftLog opened(RaftServer.Division division) {
        while (true) {
            try {
                return division.getRaftLog();
            } catch (IllegalStateException e) {
                LockSupport.parkNanos(POLL_INTERVAL.toNanos()); // the log is opened when the node starts
            }
        }
    }

    /** Returns a member that treats every entry, and every lease expiry in it, as proposed in the term under which it is logged. */
    public static RatisNode withoutTermCheck(RaftSettings settings, RaftDependencies deps) throws IOException {
        return member(settings, deps, RatisProperties.of(settings), FaultyRaftMembers::current);
    }

    /** Returns a member that alters each command between the log and apply. */
    public static RatisNode withAlteredCommands(
            RaftSettings settings, RaftDependencies deps, UnaryOperator<Command> alter) throws IOException {
        return member(
                settings,
                deps,
                RatisProperties.of(settings),
                (term, entry) -> new LogEntry(
                        entry.proposerTerm(),
                        entry.timeMillis(),
                        entry.commands().stream()
                                .map(logged -> new LoggedCommand(
                                        logged.request(),
                                        logged.notAfterMillis(),
                                        alter.apply(logged.command()),
                                        logged.caller()))
                                .toList(),
                        entry.wallMillis()));
    }

    /** Returns a member whose apply thread runs {@code beforeApply}, which may block, for each entry. */
    public static RatisNode withSlowApply(RaftSettings settings, RaftDependencies deps, Runnable beforeApply)
            throws IOException {
        return member(settings, deps, RatisProperties.of(settings), (term, entry) -> {
            beforeApply.run();
            return entry;
        });
    }

    private static RatisNode member(
            RaftSettings settings, RaftDependencies deps, RaftProperties properties, LogEntryTransformer reading)
            throws IOException {
        return new RatisNode(
                settings, deps, settings.members(), RatisNode.guards(settings.nodeId()), properties, reading);
    }

    private static LogEntry current(long term, LogEntry entry) {
        return new LogEntry(
                term,
                entry.timeMillis(),
                entry.commands().stream()
                        .map(logged -> new LoggedCommand(
                                logged.request(), logged.notAfterMillis(), current(term, logged.command())))
                        .toList());
    }

    private static Command current(long term, Command command) {
        return command instanceof ExpireLeases expire ? new ExpireLeases(term, expire.leases()) : command;
    }

    /**
     * Returns a read barrier that uses Ratis' linearizable reads: its read index, and its wait until that index is applied.
     *
     * <p>Ratis queries the state machine only after both steps, and ours rejects all queries. That rejection therefore means that the read
     * is confirmed, and the current view is the state that the read would have seen.
     */
    public static ReadBarrier ratisReads(RatisNode node, ViewPublisher views) {
        RaftServer.Division division = node.division();
        if (!(division instanceof RaftClientAsynchronousProtocol ratis)) {
            throw new IllegalStateException("this version of Ratis takes no reads within the process");
        }
        ClientId clientId = ClientId.randomId();
        AtomicLong callId = new AtomicLong();
        return timeout -> {
            RaftClientRequest request = RaftClientRequest.newBuilder()
                    .setClientId(clientId)
                    .setServerId(division.getId())
                    .setGroupId(division.getMemberId().getGroupId())
                    .setCallId(callId.incrementAndGet())
                    .setMessage(Message.EMPTY)
                    .setType(RaftClientRequest.readRequestType())
                    .build();
            CompletableFuture<RaftClientReply> reply;
            try {
                reply = ratis.submitClientRequestAsync(request);
            } catch (IOException e) {
                reply = CompletableFuture.failedFuture(e);
            }
            return reply.handle((response, failure) -> {
                        if (response != null && response.getException() instanceof StateMachineException) {
                            return views.current();
                        }
                        throw new NoQuorumException("Ratis did not confirm the read: "
                                + (response == null ? failure : response.getException()));
                    })
                    .orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS);
        };
    }
}
