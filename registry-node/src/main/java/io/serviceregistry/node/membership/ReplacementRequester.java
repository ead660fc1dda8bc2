package io.serviceregistry.node.membership;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.Cluster;
import io.serviceregistry.node.membership.ReplacementCalls.Done;
import io.serviceregistry.node.membership.ReplacementCalls.Eligible;
import io.serviceregistry.node.membership.ReplacementCalls.Pending;
import io.serviceregistry.node.membership.ReplacementCalls.Redirect;
import io.serviceregistry.node.membership.ReplacementCalls.Request;
import io.serviceregistry.node.membership.ReplacementCalls.Response;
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
public final class ReplacementRequester {
    private static final Logger LOG = LoggerFactory.getLogger(ReplacementRequester.class);
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Membership membership;
    private final ReplacementCalls calls;
    private final Clock clock;
    private final Executor mayBlock;

    /** The peer addresses of the configured nodes, and of the leaders to which they have redirected. */
    private final Map<String, Address> targets = new ConcurrentHashMap<>();

    private final Set<String> inFlight = ConcurrentHashMap.newKeySet();
    private volatile long nextNanos;
    private volatile String obstacle = "";

    /** Creates a requester that writes to the disk through {@code mayBlock}. */
    public ReplacementRequester(
            Cluster configured, Membership membership, ReplacementCalls calls, Clock clock, Executor mayBlock) {
        this.membership = membership;
        this.calls = calls;
        this.clock = clock;
        this.mayBlock = mayBlock;
        this.nextNanos = clock.monotonicNanos();
        configured.members().forEach(member -> targets.put(member.id(), member.peer()));
    }

    /** Sends a replacement request to each other node that has none in flight, at most once a second. Only the leader acts on it. */
    public void poll() {
        Standing self = membership.standing();
        MembershipRecord record = self.record();
        long now = clock.monotonicNanos();
        if (now - nextNanos < 0 || (record.phase() != Phase.NEW && !record.replacing())) {
            return;
        }
        nextNanos = now + INTERVAL.toNanos();
        Request request = new Request(self.nodeId(), record.incarnation(), record.replacing());
        targets.forEach((target, address) -> {
            if (!target.equals(self.nodeId()) && inFlight.add(target)) {
                var unused = calls.request(target, address, request)
                        .thenAcceptAsync(this::handle, mayBlock)
                        .whenComplete((done, failure) -> inFlight.remove(target));
            }
        });
    }

    /** Returns the leader's latest reason for not replacing this node, or an empty string. */
    public String obstacle() {
        return obstacle;
    }

    private void handle(Response response) {
        try {
            if (response instanceof Redirect redirect) {
                targets.put(redirect.leaderId(), redirect.address());
            } else if (response instanceof Eligible) {
                membership.startReplacement();
                obstacle = "";
                nextNanos = clock.monotonicNanos();
            } else if (response instanceof Done) {
                membership.finishReplacement();
            } else if (response instanceof Pending pending && !pending.reason().isEmpty()) {
                obstacle = pending.reason();
            }
        } catch (IOException e) {
            LOG.warn("Failed to record the progress of this node's replacement: {}", e.toString());
        }
    }
}
