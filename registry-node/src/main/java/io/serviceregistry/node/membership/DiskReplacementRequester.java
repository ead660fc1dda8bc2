package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.membership.DiskReplacementClient.Done;
import io.serviceregistry.node.membership.DiskReplacementClient.Eligible;
import io.serviceregistry.node.membership.DiskReplacementClient.Pending;
import io.serviceregistry.node.membership.DiskReplacementClient.Redirect;
import io.serviceregistry.node.membership.DiskReplacementClient.Request;
import io.serviceregistry.node.membership.DiskReplacementClient.Response;
import io.serviceregistry.node.time.Clock;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Requests the replacement of this node's lost disk from the leader ({@code membership.auto-replace}).
 *
 * <p>The first request only checks that the node is a member that can be replaced. The node records this on its disk, and then confirms.
 * After a crash or a leader change between removal and addition, that record distinguishes it from a node that an operator has removed.
 *
 * <p>{@link #poll} is called by one thread at a time, and never blocks.
 */
public final class DiskReplacementRequester {
    private static final Logger LOG = LoggerFactory.getLogger(DiskReplacementRequester.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final LocalMembership membership;
    private final DiskReplacementClient client;
    private final Clock clock;
    private final Executor blockingExecutor;

    /** The peer addresses of the configured nodes, and of the leaders to which they have redirected. */
    private final Map<String, HostPort> targets = new ConcurrentHashMap<>();

    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private volatile long nextNanos;
    private volatile String pendingReason = "";

    /** Creates a requester that writes to the disk through {@code blockingExecutor}. */
    public DiskReplacementRequester(
            ClusterTopology configured,
            LocalMembership membership,
            DiskReplacementClient client,
            Clock clock,
            Executor blockingExecutor) {
        this.membership = membership;
        this.client = client;
        this.clock = clock;
        this.blockingExecutor = blockingExecutor;
        this.nextNanos = clock.monotonicNanos();
        configured.members().forEach(member -> targets.put(member.id(), member.peer()));
    }

    /** Adds a node that is not in the configuration. */
    public void addTarget(String nodeId, HostPort address) {
        targets.put(nodeId, address);
    }

    /** Sends a replacement request to each other node that has none in flight, at most once a second. Only the leader acts on it. */
    public void poll() {
        MembershipInfo self = membership.info();
        MembershipRecord record = self.record();
        long now = clock.monotonicNanos();
        if (now - nextNanos < 0 || (record.phase() != NodeMembershipPhase.NEW && !record.replacing())) {
            return;
        }
        nextNanos = now + INTERVAL.toNanos();
        Request request = new Request(self.nodeId(), record.incarnation(), record.replacing());
        targets.forEach((target, address) -> {
            if (!target.equals(self.nodeId()) && inFlight.add(target)) {
                var unused = client.request(target, address, request)
                        .thenAcceptAsync(this::handle, blockingExecutor)
                        .whenComplete((done, failure) -> inFlight.remove(target));
            }
        });
    }

    /** Returns the leader's latest reason for not replacing this node, or an empty string. */
    public String pendingReason() {
        return pendingReason;
    }

    private void handle(Response response) {
        try {
            if (response instanceof Redirect redirect) {
                targets.put(redirect.leaderId(), redirect.address());
            } else if (response instanceof Eligible) {
                membership.startReplacement();
                pendingReason = "";
                nextNanos = clock.monotonicNanos();
            } else if (response instanceof Done) {
                membership.finishReplacement();
            } else if (response instanceof Pending pending && !pending.reason().isEmpty()) {
                pendingReason = pending.reason();
            }
        } catch (IOException e) {
            LOG.warn("Failed to record the progress of this node's replacement: {}", e.toString());
        }
    }
}
