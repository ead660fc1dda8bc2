package io.serviceregistry.client.internal.member;

import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.EndlessLoop;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.call.Scheduler;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Polls the cluster's member list periodically and soon after a node failure, and updates the addresses of the node selector. Polling
 * starts after the first response from any node.
 *
 * <p>A response with a lower log index than an earlier one is ignored, because a removed or partitioned node keeps reporting an outdated
 * list. It is accepted only if no newer one arrives for several minutes, in case the cluster was rolled back.
 *
 * <p>Runs on the scheduler's thread and never blocks.
 */
public final class MemberDiscovery implements NodeSelector.Witness {

    /** Minimum polling interval. Long enough that ten thousand clients put little load on the cluster. */
    static final long SHORTEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(30);

    static final long LONGEST_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Minimum of the random delay before the first poll and after a failure, which keeps a failed node's clients from polling at once. */
    static final long SHORTEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

    static final long LONGEST_WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long OLDER_COUNTS_AFTER_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_MEMBERS = 64; // bounds the members taken from a response

    private static final Logger log = LoggerFactory.getLogger(MemberDiscovery.class);

    private final KnownAddresses known;
    private final NodeSelector selector;
    private final MemberSource source;
    private final EndlessLoop loop;
    private final RandomGenerator random;
    private final Set<String> toldUnreachable = new HashSet<>();
    private volatile boolean begun;
    private boolean underWay;
    private long plan; // id of the scheduled poll; polls with older ids are ignored
    private long plannedNanos;
    private long lookedNanos;
    private @Nullable ResponseHeader newest;
    private long newestNanos;

    /** Creates a poller for the cluster at the {@code configured} addresses. */
    public MemberDiscovery(
            List<String> configured,
            NodeSelector selector,
            MemberSource source,
            Scheduler scheduler,
            RandomGenerator random) {
        this.known = new KnownAddresses(configured);
        this.selector = selector;
        this.source = source;
        this.loop = new EndlessLoop(scheduler, this::done);
        this.random = random;
    }

    @Override
    public void answered() {
        if (!begun) {
            loop.execute(() -> {
                if (!begun) {
                    begun = true; // set first: recovery retries any failure from here on
                    lookIn(between(SHORTEST_WAIT_NANOS, LONGEST_WAIT_NANOS));
                }
            });
        }
    }

    @Override
    public void failed() {
        if (begun) {
            loop.execute(this::lookSooner);
        }
    }

    private void lookSooner() {
        long now = loop.nowNanos();
        if (underWay || plannedNanos - now <= LONGEST_WAIT_NANOS) {
            return;
        }
        long rested = Math.max(0, lookedNanos + LONGEST_WAIT_NANOS - now);
        lookIn(Math.max(rested, between(SHORTEST_WAIT_NANOS, LONGEST_WAIT_NANOS)));
    }

    private void lookIn(long delayNanos) {
        plannedNanos = loop.nowNanos() + delayNanos;
        long mine = ++plan;
        loop.schedule(delayNanos, () -> {
            if (plan == mine) {
                look();
            }
        });
    }

    private void look() {
        underWay = true;
        lookedNanos = loop.nowNanos();
        CompletableFuture<?> unused = source.members()
                .whenComplete((answer, failure) -> loop.execute(() -> {
                    if (failure != null) {
                        log.debug("Failed to list the cluster members: {}", failure.getMessage());
                        done();
                    } else if (isNews(answer)) {
                        take(answer);
                    } else {
                        done();
                    }
                }));
    }

    private void done() {
        underWay = false;
        lookIn(between(SHORTEST_PAUSE_NANOS, LONGEST_PAUSE_NANOS));
    }

    private boolean isNews(ListMembersResponse answer) {
        ResponseHeader before = newest;
        boolean older = before != null
                && ClusterIdentity.of(answer.getHeader()).continues(ClusterIdentity.of(before))
                && answer.getHeader().getLogIndex() < before.getLogIndex()
                && loop.nowNanos() - newestNanos < OLDER_COUNTS_AFTER_NANOS;
        return !older && answer.getMembersCount() > 0;
    }

    private void take(ListMembersResponse answer) {
        newest = answer.getHeader();
        newestNanos = loop.nowNanos();
        Map<String, String> members = new LinkedHashMap<>();
        for (Member member : answer.getMembersList()) {
            if (members.size() < MAX_MEMBERS && !member.getGrpcAddress().isEmpty()) {
                members.put(member.getNodeId(), member.getGrpcAddress());
            }
        }
        known.members(members);
        toldUnreachable.retainAll(members.values());
        // Identify the configured addresses first, so that the advertised addresses of the nodes they reach need not be
        // tried.
        greet(known.doubtful(), () -> greet(known.unmet(), this::use));
    }

    /** Requests the node id from each address, and runs {@code next} once all have responded or failed. */
    private void greet(List<String> addresses, Runnable next) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (String address : addresses) {
            all.add(source.greet(address).handle((header, failure) -> {
                loop.execute(() -> met(address, header, failure));
                return null;
            }));
        }
        CompletableFuture<?> unused = CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> loop.execute(next));
    }

    private void met(String address, @Nullable ResponseHeader header, @Nullable Throwable failure) {
        String expected = known.memberAt(address);
        if (header != null
                && isOfCluster(header)
                && (expected.isEmpty() || header.getNodeId().equals(expected))) {
            known.met(address, header.getNodeId());
            toldUnreachable.remove(address);
        } else if (!expected.isEmpty() && toldUnreachable.add(address)) {
            log.info(
                    "Member {} is unreachable at its advertised client address {}: {}",
                    expected,
                    address,
                    failure == null ? "a different node responded" : failure.getMessage());
        }
    }

    private boolean isOfCluster(ResponseHeader header) {
        return newest != null && header.getClusterId().equals(newest.getClusterId());
    }

    private void use() {
        List<String> before = selector.ring();
        List<String> ring = known.ring(before, random);
        if (!ring.equals(before)) {
            log.info("Updated the node addresses to {}", ring);
            selector.change(ring);
        }
        Set<String> kept = new HashSet<>(ring);
        Optional<String> leader = selector.leader();
        leader.ifPresent(kept::add);
        source.keepOnly(kept);
        done();
    }

    private long between(long shortest, long longest) {
        return shortest + random.nextLong(longest - shortest + 1);
    }
}
