package io.serviceregistry.node.raft;

import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.tls.Tls;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/**
 * What a node gives its Raft member to work with.
 *
 * @param applier through which the log takes effect
 * @param faults told when the node must end
 * @param movedTo the "host:port" of a member that is not where the log has it any more; {@link RatisNode#membersMoved} says that
 *     it may answer otherwise
 * @param tls for its port, and for its calls to other members
 * @param room for the connections of its port
 * @param clock tells snapshots when they are due
 * @param timer runs short tasks
 * @param snapshotWriter runs one task at a time, off every other thread
 * @param requests runs what waits for Ratis' lock, off every other thread; may refuse what it has no room for
 * @param preload the newest snapshot, which may already be in memory
 */
public record RaftSurroundings(
        LogApplier applier,
        FaultHandler faults,
        Function<String, Optional<String>> movedTo,
        Tls tls,
        ConnectionRoom room,
        Clock clock,
        ScheduledExecutorService timer,
        Executor snapshotWriter,
        Executor requests,
        SnapshotPreload preload) {}
