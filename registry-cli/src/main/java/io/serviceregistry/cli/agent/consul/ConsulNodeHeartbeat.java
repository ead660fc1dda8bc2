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
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;

/** Keeps the agent's Consul node alive in the registry, in place of Consul's gossip. Thread-safe; its methods block. */
final class ConsulNodeHeartbeat {
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(4);
    /** The interval and the timeout of an attempt as a fraction of the TTL, so that a heartbeat gets past two unresponsive nodes in time. */
    private static final int ATTEMPTS_PER_TTL = 5;

    private static final Duration MIN_TIMEOUT = Duration.ofSeconds(1);
    /** The timeout of the first heartbeat and of one after a failure, when all nodes may be slow rather than one of them gone. */
    private static final Duration PATIENT_TIMEOUT = Duration.ofSeconds(5);

    private final ConsulUpstream upstream;
    private final Duration ttl;
    private boolean stopped;
    private boolean lastSucceeded;

    ConsulNodeHeartbeat(ConsulUpstream upstream, Duration ttl) {
        this.upstream = upstream;
        this.ttl = ttl;
    }

    Duration interval() {
        return ttl.dividedBy(ATTEMPTS_PER_TTL);
    }

    /** Sends a heartbeat, and returns the reply. Returns empty once the heartbeats have stopped. */
    synchronized Optional<ConsulReply> send(ConsulAgentConfig config, String address) {
        if (stopped) {
            return Optional.empty();
        }
        Duration attemptTimeout = Collections.max(List.of(interval(), lastSucceeded ? MIN_TIMEOUT : PATIENT_TIMEOUT));
        ConsulReply reply = upstream.call(new UpstreamRequest(
                        HttpMethod.PUT,
                        UpstreamRequest.HEARTBEAT,
                        EmptyHttpHeaders.INSTANCE,
                        body(config, address).getBytes(UTF_8),
                        ConsulCredential.AGENT,
                        attemptTimeout,
                        attemptTimeout.multipliedBy(3)))
                .join();
        lastSucceeded = reply.isOk();
        return Optional.of(reply);
    }

    /** Removes the node and its services from the catalog. If that succeeds, no heartbeat follows, because it would restore the node. */
    synchronized ConsulReply leave(ConsulCredential caller) {
        if (stopped) {
            return ConsulReply.OK;
        }
        ConsulReply reply = upstream.call(UpstreamRequest.of(HttpMethod.PUT, "agent/leave", "", caller, LEAVE_TIMEOUT))
                .join();
        stopped = reply.isOk();
        return reply;
    }

    private String body(ConsulAgentConfig config, String address) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("ID", config.nodeId())
                .put("Address", address)
                .put("TTL", ttl.toMillis() + "ms");
        config.nodeMeta().forEach(json.putObject("NodeMeta")::put);
        config.taggedAddresses().forEach(json.putObject("TaggedAddresses")::put);
        return json.toString();
    }
}
