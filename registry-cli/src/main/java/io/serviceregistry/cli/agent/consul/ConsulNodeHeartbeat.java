package io.serviceregistry.cli.agent.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.handler.codec.http.EmptyHttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.cli.agent.consul.config.ConsulAgentConfig;
import io.serviceregistry.cli.agent.consul.upstream.ConsulCredential;
import io.serviceregistry.cli.agent.consul.upstream.ConsulReply;
import io.serviceregistry.cli.agent.consul.upstream.ConsulUpstream;
import io.serviceregistry.cli.agent.consul.upstream.UpstreamRequest;
import io.serviceregistry.cli.time.CliClock;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Keeps the agent's Consul node alive in the registry, in place of Consul's gossip. Thread-safe; its methods block. */
final class ConsulNodeHeartbeat {
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(4);
    /** The interval and the timeout of an attempt as a fraction of the TTL, so that a heartbeat gets past two unresponsive nodes in time. */
    private static final int ATTEMPTS_PER_TTL = 5;

    private static final Duration MIN_PAUSE = Duration.ofMillis(250);
    /** The timeout of an attempt while the node has no lease to save, when all nodes may be slow rather than one of them gone. */
    private static final Duration PATIENT_TIMEOUT = Duration.ofSeconds(5);

    /** Heartbeats are due at multiples of this period on the wall clock, so that they share log entries with the renewals of all clients. */
    private static final long SLOT_MILLIS = 500;
    /** A shorter interval is not aligned, because that could take more than a quarter off it. */
    private static final long MIN_ALIGNED_INTERVAL_MILLIS = 4 * SLOT_MILLIS;

    private final ConsulUpstream upstream;
    private final String namespace;
    private final CliClock clock;
    private final Duration ttl;
    private boolean stopped;
    private boolean lastSucceeded;
    /** False until a heartbeat is accepted, and while another agent has the node's name. */
    private boolean ownsNode;

    private OptionalLong renewedNanos = OptionalLong.empty();

    ConsulNodeHeartbeat(ConsulUpstream upstream, String namespace, CliClock clock, Duration ttl) {
        this.namespace = namespace;
        this.clock = clock;
        this.upstream = upstream;
        this.ttl = ttl;
    }

    /** Returns the time until the next heartbeat. After a failure, it is shorter while the lease may still be saved. */
    synchronized Duration pause() {
        if (lastSucceeded) {
            return alignedInterval();
        }
        Duration left = leaseLeft();
        if (stopped || left.plus(interval()).isNegative()) {
            return interval();
        }
        return Collections.min(List.of(interval(), longer(MIN_PAUSE, left.dividedBy(4))));
    }

    /** Shortens the interval so that it ends at the start of a slot. No value of the wall clock makes it longer. */
    private Duration alignedInterval() {
        long millis = interval().toMillis();
        return millis < MIN_ALIGNED_INTERVAL_MILLIS
                ? interval()
                : Duration.ofMillis(millis - Math.floorMod(clock.now().toEpochMilli() + millis, SLOT_MILLIS));
    }

    private Duration interval() {
        return ttl.dividedBy(ATTEMPTS_PER_TTL);
    }

    /** Returns the time until the lease expires, which is negative if it has expired or was never granted. */
    private Duration leaseLeft() {
        return renewedNanos.isEmpty()
                ? ttl.negated()
                : ttl.minusNanos(clock.monotonicNanos() - renewedNanos.getAsLong());
    }

    private static Duration longer(Duration first, Duration second) {
        return Collections.max(List.of(first, second));
    }

    /** Sends a heartbeat, and returns the reply. Returns empty once the heartbeats have stopped. */
    synchronized Optional<ConsulReply> send(ConsulAgentConfig config, String address, String nodeId) {
        if (stopped) {
            return Optional.empty();
        }
        Duration left = leaseLeft();
        Duration attemptTimeout =
                longer(interval(), left.isNegative() ? PATIENT_TIMEOUT : UpstreamRequest.MIN_HEARTBEAT_ATTEMPT);
        Duration timeout = left.isNegative() ? attemptTimeout.multipliedBy(3) : longer(left, attemptTimeout);
        ConsulReply reply = upstream.call(new UpstreamRequest(
                                HttpMethod.PUT,
                                UpstreamRequest.HEARTBEAT,
                                EmptyHttpHeaders.INSTANCE,
                                body(config, address, nodeId).getBytes(UTF_8),
                                ConsulCredential.AGENT,
                                attemptTimeout,
                                timeout)
                        .in(namespace))
                .join();
        lastSucceeded = reply.isOk();
        ownsNode = lastSucceeded || (ownsNode && reply.status() != 409);
        if (lastSucceeded) {
            renewedNanos = OptionalLong.of(clock.monotonicNanos());
        }
        return Optional.of(reply);
    }

    /** Removes the node and its services from the catalog. If that succeeds, no heartbeat follows, because it would restore the node. */
    synchronized ConsulReply leave(ConsulCredential caller) {
        stopped |= !ownsNode; // the node of another agent must stay
        if (stopped) {
            return ConsulReply.OK;
        }
        ConsulReply reply = upstream.call(UpstreamRequest.of(HttpMethod.PUT, "agent/leave", "", caller, LEAVE_TIMEOUT)
                        .in(namespace))
                .join();
        stopped = reply.isOk();
        return reply;
    }

    private String body(ConsulAgentConfig config, String address, String nodeId) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("ID", config.nodeId().isEmpty() ? nodeId : config.nodeId())
                .put("Address", address)
                .put("TTL", ttl.toMillis() + "ms");
        config.nodeMeta().forEach(json.putObject("NodeMeta")::put);
        config.taggedAddresses().forEach(json.putObject("TaggedAddresses")::put);
        return json.toString();
    }
}
