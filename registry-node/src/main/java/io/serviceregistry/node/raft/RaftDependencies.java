package io.serviceregistry.node.raft;

import io.serviceregistry.node.fault.FaultHandler;
import io.serviceregistry.node.identity.IdentityCheck;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.raft.storage.SnapshotPreload;
import io.serviceregistry.node.replication.LogApplier;
import io.serviceregistry.node.time.Clock;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;

/**
 * The components that a node provides to its Raft member.
 *
 * @param applier applies committed entries to the state
 * @param faults handles fatal errors
 * @param movedTo returns the "host:port" of a member whose address differs from the Raft configuration; {@link RatisNode#onAddressChange}
 *     signals changes
 * @param tls secures the Raft port and the calls to other members
 * @param identity identifies this node in its requests, and checks those of other nodes
 * @param connections limits the connections of the Raft port
 * @param clock measures snapshot intervals and timeouts
 * @param timer runs short tasks
 * @param snapshotWriter runs one task at a time, on a dedicated thread
 * @param requests runs calls that wait for Ratis' lock, on a dedicated thread; may reject tasks if its queue is full
 * @param preload the newest snapshot, which may already be in memory
 */
public record RaftDependencies(
        LogApplier applier,
        FaultHandler faults,
        Function<String, Optional<String>> movedTo,
        NodeTls tls,
        IdentityCheck identity,
        ConnectionQuota connections,
        Clock clock,
        ScheduledExecutorService timer,
        Executor snapshotWriter,
        Executor requests,
        SnapshotPreload preload) {}
