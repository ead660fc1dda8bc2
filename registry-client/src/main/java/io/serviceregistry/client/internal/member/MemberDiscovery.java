package io.serviceregistry.client.internal.member;

import io.serviceregistry.client.internal.call.AttemptFailure;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.RecoveringScheduler;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import io.serviceregistry.proto.v1.ListMembersResponse;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Polls the cluster's member list periodically and soon after a node failure, and updates the addresses of the node selector. Polling
 * starts after the first response from any node. A poll sends no request if renewals or bookmarks have confirmed the list since
 * the last poll or failure.
 *
 * <p>A client learns members only if it was given the address of one. Otherwise its addresses are those of load balancers or replicas, and
 * it learns none.
 *
 * <p>A response with a lower log index than an earlier one is ignored, because a removed or partitioned node keeps reporting an outdated
 * list. It is accepted only if no newer one arrives for several minutes, in case the cluster was rolled back.
 *
 * <p>Runs on the scheduler's thread and never blocks.
 */
public final class MemberDiscovery implements NodeSelector.HealthListener {

    /** Minimum polling interval. Long enough that ten thousand clients put little load on the cluster. */
    static final long MIN_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(30);

    static final long MAX_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** Minimum of the random delay before the first poll and after a failure, which keeps a failed node's clients from polling at once. */
    static final long MIN_DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    static final long MAX_DELAY_NANOS = TimeUnit.SECONDS.toNanos(10);

    private static final long ACCEPT_OLDER_AFTER_NANOS = TimeUnit.MINUTES.toNanos(5);
    private static final int MAX_MEMBERS = 64; // bounds the members taken from a response

    private static final ClientLog log = ClientLog.of(MemberDiscovery.class);

    private final List<String> configured;
    private final KnownNodeAddresses known;
    private final NodeSelector selector;
    private final ClusterMemberLister source;
    private final ConnectionGate gate;
    private final RecoveringScheduler loop;
    private final RandomGenerator random;
    private final Set<String> loggedUnreachable = new HashSet<>();
    private volatile boolean started;
    private volatile boolean stopped;
    private boolean polling;
    private boolean givenMember; // stays true after that member is removed
    private long plan; // id of the scheduled poll; polls with older ids are ignored
    private long plannedNanos;
    private long lastPollNanos;
    private volatile long reportedVersion; // since the last poll or failure; 0 for none
    private volatile @Nullable ListMembersResponse newest;
    private long newestNanos;

    public MemberDiscovery(
            List<String> configured,
            NodeSelector selector,
            ClusterMemberLister source,
            ConnectionGate gate,
            SerialScheduler scheduler,
            RandomGenerator random) {
        this.configured = List.copyOf(configured);
        this.known = new KnownNodeAddresses(configured);
        this.selector = selector;
        this.source = source;
        this.gate = gate;
        this.loop = new RecoveringScheduler(scheduler, this::finishPoll);
        this.random = random;
    }

    /** Stops polling and updating the selector. Thread-safe. */
    public void stop() {
        stopped = true;
    }

    @Override
    public void onNodeResponse() {
        if (!started) {
            loop.execute(() -> {
                if (!started) {
                    started = true; // set first: recovery retries any failure from here on
                    schedulePoll(between(MIN_DELAY_NANOS, MAX_DELAY_NANOS));
                }
            });
        }
    }

    @Override
    public void onMembersVersion(long version) {
        if (reportedVersion != version) {
            reportedVersion = version;
            ListMembersResponse list = newest;
            if (list != null && list.getMembersVersion() != version) {
                loop.execute(this::pollSooner);
            }
        }
    }

    @Override
    public void onNodeFailure() {
        reportedVersion = 0;
        if (started) {
            loop.execute(this::pollSooner);
        }
    }

    private void pollSooner() {
        long now = loop.nowNanos();
        if (polling || plannedNanos - now <= MAX_DELAY_NANOS) {
            return;
        }
        long cooldown = Math.max(0, lastPollNanos + MAX_DELAY_NANOS - now);
        schedulePoll(Math.max(cooldown, between(MIN_DELAY_NANOS, MAX_DELAY_NANOS)));
    }

    private void schedulePoll(long delayNanos) {
        plannedNanos = loop.nowNanos() + delayNanos;
        long mine = ++plan;
        loop.schedule(delayNanos, () -> {
            if (plan == mine && !stopped) {
                poll();
            }
        });
    }

    private void poll() {
        polling = true;
        if (!gate.await(selector.ringFromPreferred().get(0), new WaitingPoll())) {
            requestMembers();
        }
    }

    private void requestMembers() {
        lastPollNanos = loop.nowNanos();
        long version = reportedVersion;
        reportedVersion = 0;
        ListMembersResponse list = newest;
        if (list != null && version != 0 && list.getMembersVersion() == version) {
            applyMembers(list); // retries the addresses that are not verified yet
            return;
        }
        CompletableFuture<?> unused = source.members()
                .whenComplete((response, failure) -> loop.execute(() -> {
                    if (failure != null) {
                        log.debug("Failed to list the cluster members: {}", failure.getMessage());
                        finishPoll();
                    } else if (isAcceptable(response)) {
                        applyMembers(response);
                    } else {
                        finishPoll();
                    }
                }));
    }

    private void finishPoll() {
        polling = false;
        schedulePoll(between(MIN_INTERVAL_NANOS, MAX_INTERVAL_NANOS));
    }

    private boolean isAcceptable(ListMembersResponse response) {
        ListMembersResponse list = newest;
        ResponseHeader before = list == null ? null : list.getHeader();
        boolean older = before != null
                && ClusterIdentity.of(response.getHeader()).continues(ClusterIdentity.of(before))
                && response.getHeader().getLogIndex() < before.getLogIndex()
                && loop.nowNanos() - newestNanos < ACCEPT_OLDER_AFTER_NANOS;
        return !older && response.getMembersCount() > 0;
    }

    private void applyMembers(ListMembersResponse response) {
        newest = response;
        newestNanos = loop.nowNanos();
        Map<String, String> members = new LinkedHashMap<>();
        for (Member member : response.getMembersList()) {
            if (members.size() < MAX_MEMBERS && !member.getGrpcAddress().isEmpty()) {
                members.put(member.getNodeId(), member.getGrpcAddress());
            }
        }
        known.members(members);
        loggedUnreachable.retainAll(members.values());
        List<String> advertised = List.copyOf(members.values());
        givenMember = givenMember || configured.stream().anyMatch(advertised::contains);
        if (givenMember) {
            verifyAddresses();
            return;
        }
        CompletableFuture<?> unused = source.isAnyAdvertised(configured, advertised)
                .whenComplete((found, failure) -> loop.execute(() -> {
                    givenMember = failure == null && found;
                    verifyAddresses();
                }));
    }

    /** Identifies the configured addresses first, so that the advertised addresses of the nodes they reach need not be tried. */
    private void verifyAddresses() {
        identifyAll(
                known.unconfirmedConfigured(),
                () -> identifyAll(givenMember ? known.unverifiedMembers() : List.of(), this::updateRing));
    }

    /** Requests the node id from each address, and runs {@code next} once all have responded or failed. */
    private void identifyAll(List<String> addresses, Runnable next) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (String address : addresses) {
            all.add(source.identify(address).handle((header, failure) -> {
                loop.execute(() -> onIdentified(address, header, failure));
                return null;
            }));
        }
        CompletableFuture<?> unused = CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> loop.execute(next));
    }

    private void onIdentified(String address, @Nullable ResponseHeader header, @Nullable Throwable failure) {
        String expected = known.memberAt(address);
        if (header != null
                && isOfCluster(header)
                && (expected.isEmpty() || header.getNodeId().equals(expected))) {
            known.verified(address, header.getNodeId());
            loggedUnreachable.remove(address);
        } else if (!expected.isEmpty() && loggedUnreachable.add(address)) {
            log.info(
                    "Member {} is unreachable at its advertised client address {}: {}",
                    expected,
                    address,
                    failure == null ? "a different node responded" : failure.getMessage());
        }
    }

    private boolean isOfCluster(ResponseHeader header) {
        ListMembersResponse list = newest;
        return list != null && header.getClusterId().equals(list.getHeader().getClusterId());
    }

    private void updateRing() {
        if (stopped) {
            return;
        }
        List<String> before = selector.ring();
        List<String> ring = known.ring(before, random);
        if (!ring.equals(before)) {
            log.info("Updated the node addresses to {}", ring);
            selector.setRing(ring);
        }
        Set<String> needed = new HashSet<>(ring);
        selector.leader().ifPresent(needed::add);
        source.retainConnections(needed);
        finishPoll();
    }

    private long between(long shortest, long longest) {
        return shortest + random.nextLong(longest - shortest + 1);
    }

    /** A poll that waits for a connection, and then lets the renewals and watches go first. */
    private final class WaitingPoll implements ConnectionGate.Waiter {
        private boolean failed;

        @Override
        public boolean isWaiting() {
            return !stopped && !failed;
        }

        @Override
        public void onUnreachable(String address, AttemptFailure failure) {
            if (isWaiting()) {
                failed = true;
                loop.runStep(MemberDiscovery.this::finishPoll);
            }
        }

        @Override
        public long redialNanos(int failures) {
            return MAX_DELAY_NANOS;
        }

        @Override
        public long handshakeNanos(boolean restarting) {
            return MIN_INTERVAL_NANOS;
        }

        @Override
        public void onConnected(String address) {
            loop.schedule(MAX_DELAY_NANOS, () -> {
                if (isWaiting()) {
                    requestMembers();
                }
            });
        }
    }
}
