package io.serviceregistry.node.net.limits;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.section.LimitsConfig;
import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConnectionQuotaTest {
    private static final Duration TIME = Duration.ofSeconds(20);
    private static final PortLimits LIMITS = new PortLimits(3, 2, 4, 1, 1, 1, TIME, TIME, TIME);
    private static final LimitsConfig DEFAULTS = NodeConfigs.with("").limits();

    private final ManualClock clock = new ManualClock();
    private final ConnectionQuota quota = PortQuotas.of(LIMITS, LIMITS, clock).clients();
    private final List<ConnectionSlot> closed = new ArrayList<>();

    @Test
    void aFloodFromOneAddressEvictsNoHandshakeOfAnother() throws Exception {
        ConnectionSlot slow = connect(1);
        for (int i = 0; i < 1_000; i++) {
            connect(2);
            clock.runReady();
        }

        assertThat(closed).hasSize(997).doesNotContain(slow);
    }

    @Test
    void queuedHandshakesUseTheFreeSlotsOfServedConnections() throws Exception {
        fillQueue();
        assertThat(closed).isEmpty();

        connect(100);
        clock.runReady();
        assertThat(closed).hasSize(1);
    }

    @Test
    void handshakesThatLeaveTheQueueAndStallStayWithinTheLimit() throws Exception {
        fillQueue();

        clock.advance(TIME.dividedBy(2));

        assertThat(closed).hasSize(LIMITS.connections());
    }

    @Test
    void evictedSocketsCountUntilTheyAreClosed() throws Exception {
        for (int i = 0; i < LIMITS.maxSockets(); i++) {
            connect(1);
        }

        assertThat(quota.acquire(InetAddress.getLoopbackAddress())).isEmpty();
        clock.runReady();
        assertThat(quota.acquire(InetAddress.getLoopbackAddress())).isPresent();
    }

    @Test
    void aRejectedConnectionTimesOutAndIsCountedOnce() throws Exception {
        List<ConnectionSlot> slots = List.of(connect(1), connect(1), connect(1), connect(2));
        slots.forEach(slot -> slot.handshakeCompleted(true));

        clock.advance(TIME);

        assertThat(closed).containsExactly(slots.get(2));
        assertThat(quota.served()).isEqualTo(3);
        assertThat(quota.rejections().count(PortLimitKind.CONNECTIONS_PER_ADDRESS))
                .isOne();
        assertThat(quota.rejections().count(PortLimitKind.HANDSHAKE_TIME)).isZero();
    }

    @Test
    void aRejectedConnectionIsAdmittedWhenASlotBecomesFree() throws Exception {
        List<ConnectionSlot> slots = List.of(connect(1), connect(1), connect(1), connect(1));
        slots.forEach(slot -> slot.handshakeCompleted(true));
        assertThat(slots.get(2).findRejection()).isPresent();

        slots.get(0).onClosed();

        assertThat(slots.get(2).findRejection()).isEmpty();
        assertThat(slots.get(3).findRejection()).isPresent();
        clock.advance(TIME);
        assertThat(closed).containsExactly(slots.get(3));
    }

    @ParameterizedTest
    @ValueSource(ints = {4_096, 20_000, 65_536})
    void allPortsTogetherLeaveAThousandFileDescriptors(int files) {
        PortLimits clients = PortLimits.forClients(DEFAULTS, NodeTlsMode.OFF, files, 64L << 30);

        assertThat(files - clients.maxSockets() - clients.filesForProbes(files) - 2 * PortLimits.FOR_NODES.maxSockets())
                .isBetween(1_000, 1_200);
    }

    @ParameterizedTest
    @CsvSource({
        "4096, 512, 1177, 513",
        "16384, 512, 9779, 2048",
        "18432, 512, 11417, 2048",
        "65536, 4096, 49100, 2048",
        "8192, 32, 1024, 2048"
    })
    void clientsLeaveFileDescriptorsForProbes(int files, long heapMiB, int connections, int probes) {
        PortLimits clients = PortLimits.forClients(DEFAULTS, NodeTlsMode.OFF, files, heapMiB << 20);

        assertThat(clients.connections()).isEqualTo(connections);
        assertThat(clients.filesForProbes(files)).isEqualTo(probes);
    }

    @Test
    void aSmallHeapAllowsFewerConnections() {
        assertThat(PortLimits.forClients(DEFAULTS, NodeTlsMode.ACCEPT, 65_536, 512 << 20)
                        .connections())
                .isEqualTo(8_192);
        assertThat(PortLimits.forClients(DEFAULTS, NodeTlsMode.OFF, 65_536, 512 << 20))
                .returns(16_384, PortLimits::connections)
                .returns(14_746, PortLimits::perAddress)
                .returns(4_096, PortLimits::handshakes)
                .returns(50_000, PortLimits::resets);
    }

    @Test
    void aConfiguredLimitOverridesTheHeapBasedOne() {
        LimitsConfig more = NodeConfigs.with("limits: {max-connections: 20000}").limits();

        assertThat(PortLimits.forClients(more, NodeTlsMode.ACCEPT, 65_536, 512 << 20)
                        .connections())
                .isEqualTo(20_000);
    }

    /** Queues a handshake for every slot. None of them ever completes. */
    private void fillQueue() throws IOException {
        ManualScheduler eventLoop = new ManualScheduler(clock);
        quota.backlog().attach(List.of(), () -> true);
        quota.backlog().pacerOf(eventLoop).enableSlowStart();
        for (int i = 0; i < HandshakePacer.MAX_PER_SLOW_ROUND; i++) {
            quota.backlog().pacerOf(eventLoop).submit(() -> {});
        }
        for (int host = 1; host <= LIMITS.handshakes() + LIMITS.connections(); host++) {
            connect(host).queueHandshake(eventLoop, () -> {});
        }
        clock.runReady();
    }

    private ConnectionSlot connect(int host) throws IOException {
        ConnectionSlot slot = quota.acquire(InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host}))
                .orElseThrow();
        slot.attach(new ManualScheduler(clock), () -> {
            closed.add(slot);
            slot.onClosed();
        });
        return slot;
    }
}
