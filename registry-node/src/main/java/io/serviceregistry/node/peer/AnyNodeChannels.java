package io.serviceregistry.node.peer;

import io.grpc.MethodDescriptor;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** The channels to peer addresses at which any node of the cluster may respond. Connects lazily. Thread-safe and non-blocking. */
final class AnyNodeChannels {
    /** Maximum age of a connection. The client cannot detect otherwise that the host name now resolves to another host. */
    private static final Duration MAX_AGE = Duration.ofSeconds(30);

    private final NodeTls tls;
    private final Clock clock;
    private final Map<HostPort, PeerChannel> channels = new HashMap<>();
    private long renewedAtNanos;
    private boolean closed;

    AnyNodeChannels(NodeTls tls, Clock clock) {
        this.tls = tls;
        this.clock = clock;
        this.renewedAtNanos = clock.monotonicNanos();
    }

    /** Closes the channels to all other addresses, and those that have reached their maximum age. Calls in flight complete. */
    synchronized void retain(Set<HostPort> addresses) {
        long nowNanos = clock.monotonicNanos();
        boolean renew = nowNanos - renewedAtNanos >= MAX_AGE.toNanos();
        if (renew) {
            renewedAtNanos = nowNanos;
        }
        channels.entrySet().removeIf(channel -> {
            boolean gone = renew || !addresses.contains(channel.getKey());
            if (gone) {
                channel.getValue().closeWhenIdle();
            }
            return gone;
        });
    }

    synchronized <Q, R> CompletableFuture<R> call(
            HostPort address, MethodDescriptor<Q, R> method, Q request, Duration timeout) {
        if (closed) {
            return CompletableFuture.failedFuture(new IllegalStateException("the node is stopping"));
        }
        return channels.computeIfAbsent(address, to -> new PeerChannel(NodeTls.ANY_NODE, to, tls, clock))
                .call(method, request, timeout);
    }

    synchronized void close() {
        closed = true;
        channels.values().forEach(PeerChannel::close);
    }
}
