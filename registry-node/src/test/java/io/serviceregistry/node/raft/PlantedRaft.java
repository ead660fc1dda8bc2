package io.serviceregistry.node.raft;

import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.Entry;
import io.serviceregistry.node.core.command.ExpireLeases;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.ReadBarrier;
import io.serviceregistry.node.replication.Views;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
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
public final class PlantedRaft {
    private static final Duration FORCES_EVERY = Duration.ofSeconds(15);
    private static final Duration A_MOMENT = Duration.ofMillis(10);

    private PlantedRaft() {}

    /** Returns a member that confirms reads with Ratis' own read index; see {@link #ratisReads}. */
    public static RatisNode withRatisReads(RaftSettings settings, RaftSurroundings surroundings) throws IOException {
        RaftProperties properties = RatisProperties.of(settings);
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        return member(settings, surroundings, properties, EntryReading.AS_LOGGED);
    }

    /**
     * Returns a member that acknowledges entries before their fsync. All members fsync at the same moments, {@link #FORCES_EVERY} apart,
     * because a write is lost only if no member has it. The member's marks are deleted, or it would detect the loss itself and stop voting
     * before a checker sees it.
     */
    public static RatisNode withLateForces(RaftSettings settings, RaftSurroundings surroundings) throws IOException {
        RaftProperties properties = RatisProperties.of(settings);
        Files.deleteIfExists(RaftPaths.lowWaterFile(settings.storageDir()));
        Files.deleteIfExists(AcknowledgedMark.file(settings.storageDir()));
        RaftServerConfigKeys.Log.setUnsafeFlushEnabled(properties, true);
        RatisNode member = member(settings, surroundings, properties, EntryReading.AS_LOGGED);
        slowDownForces(member.division());
        return member;
    }

    /** Returns a member that truncates a damaged log, and then votes and starts elections as if it had lost nothing. */
    public static RatisNode withoutVotingFence(RaftSettings settings, RaftSurroundings surroundings)
            throws IOException {
        RatisNode member = new RatisNode(settings, surroundings);
        if (member.isRepairing()) {
            member.liftFence();
        }
        return member;
    }

    /** Returns the executor on which Ratis fsyncs the log when unsafe flush is enabled. */
    private static ExecutorService forcer(RaftLog log) {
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

    private static void slowDownForces(RaftServer.Division division) {
        Thread slows = new Thread(
                () -> {
                    ExecutorService forcer = forcer(opened(division));
                    while (!forcer.isShutdown()) {
                        CompletableFuture.runAsync(() -> holdForces(division), forcer)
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
    private static void holdForces(RaftServer.Division division) {
        long period = period();
        do {
            LockSupport.parkNanos(A_MOMENT.toNanos());
        } while (period() == period && hasBegunItsTerm(division));
    }

    private static boolean hasBegunItsTerm(RaftServer.Division division) {
        TermIndex applied = division.getStateMachine().getLastAppliedTermIndex();
        return applied != null && applied.getTerm() == division.getInfo().getCurrentTerm();
    }

    private static long period() {
        return System.currentTimeMillis() / FORCES_EVERY.toMillis();
    }

    private static RaftLog opened(RaftServer.Division division) {
        while (true) {
            try {
                return division.getRaftLog();
            } catch (IllegalStateException e) {
                LockSupport.parkNanos(A_MOMENT.toNanos()); // the log is opened when the node starts
            }
        }
    }

    /** Returns a member that treats every entry, and every lease expiry in it, as proposed in the term under which it is logged. */
    public static RatisNode withoutTermCheck(RaftSettings settings, RaftSurroundings surroundings) throws IOException {
        return member(settings, surroundings, RatisProperties.of(settings), PlantedRaft::current);
    }

    /** Returns a member that drops the expected revision of each registration before apply. */
    public static RatisNode withUnconditionalRegistrations(RaftSettings settings, RaftSurroundings surroundings)
            throws IOException {
        return member(
                settings,
                surroundings,
                RatisProperties.of(settings),
                (term, entry) -> new Entry(
                        entry.proposerTerm(),
                        entry.timeMillis(),
                        entry.commands().stream()
                                .map(logged -> new LoggedCommand(
                                        logged.request(),
                                        logged.notAfterMillis(),
                                        logged.command().asAppliedAt(FeatureLevel.PROBES),
                                        logged.caller()))
                                .toList(),
                        entry.wallMillis()));
    }

    private static RatisNode member(
            RaftSettings settings, RaftSurroundings surroundings, RaftProperties properties, EntryReading reading)
            throws IOException {
        return new RatisNode(
                settings, surroundings, settings.members(), RatisNode.guards(settings.nodeId()), properties, reading);
    }

    private static Entry current(long term, Entry entry) {
        return new Entry(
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
    public static ReadBarrier ratisReads(RatisNode node, Views views) {
        RaftServer.Division division = node.division();
        if (!(division instanceof RaftClientAsynchronousProtocol ratis)) {
            throw new IllegalStateException("this version of Ratis takes no reads within the process");
        }
        ClientId clientId = ClientId.randomId();
        AtomicLong callId = new AtomicLong();
        return budget -> {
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
            return reply.handle((answer, failure) -> {
                        if (answer != null && answer.getException() instanceof StateMachineException) {
                            return views.current();
                        }
                        throw new NoQuorumException("Ratis did not confirm the read: "
                                + (answer == null ? failure : answer.getException()));
                    })
                    .orTimeout(budget.toNanos(), TimeUnit.NANOSECONDS);
        };
    }
}
