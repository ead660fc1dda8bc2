package io.serviceregistry.node.identity;

import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Looks for outdated copies at the addresses from which members have moved, where an old machine may start again. The queries carry no
 * identity, so they do not affect an unrelated node that has taken over an address. Confined to one thread, never blocks.
 */
public final class FormerAddresses implements AutoCloseable {
    /** How long an address is queried after this process has learned of the move. */
    static final Duration LIFETIME = Duration.ofDays(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final MemberIdentity identity;
    private final IdentityProbeClient anonymous;
    private final Clock clock;
    private final Map<HostPort, Long> sinceNanos = new HashMap<>();
    private final Map<HostPort, CompletableFuture<?>> probes = new HashMap<>();
    private final Set<HostPort> copies = ConcurrentHashMap.newKeySet();

    /** @param anonymous a client that does not send this node's identity */
    public FormerAddresses(MemberIdentity identity, IdentityProbeClient anonymous, Clock clock) {
        this.identity = identity;
        this.anonymous = anonymous;
        this.clock = clock;
    }

    /** Queries the addresses that have not expired, and returns those at which a directory of this cluster responded last. */
    public Set<HostPort> poll(Set<HostPort> former) {
        long nowNanos = clock.monotonicNanos();
        sinceNanos.keySet().retainAll(former);
        Set<HostPort> targets = new HashSet<>(former);
        targets.removeIf(
                address -> nowNanos - sinceNanos.computeIfAbsent(address, first -> nowNanos) >= LIFETIME.toNanos());
        anonymous.retainConnections(targets);
        probes.values().removeIf(CompletableFuture::isDone);
        for (HostPort target : targets) {
            var unused = probes.computeIfAbsent(target, this::probe);
        }
        copies.retainAll(targets);
        return Set.copyOf(copies);
    }

    private CompletableFuture<?> probe(HostPort address) {
        return anonymous
                .probe(address, TIMEOUT)
                .handle((response, failure) ->
                        failure == null && isRelated(response) ? copies.add(address) : copies.remove(address));
    }

    private boolean isRelated(IdentityProbeClient.Response response) {
        return response.lineage() != IdentityProbeClient.Lineage.SAME || !identity.isForeign(response.bootstrap());
    }

    @Override
    public void close() {
        anonymous.close();
    }
}
