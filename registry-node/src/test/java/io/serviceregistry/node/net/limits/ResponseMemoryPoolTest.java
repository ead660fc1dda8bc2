package io.serviceregistry.node.net.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.PlaintextFixtures;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Tests a response memory pool of 8 MiB, of which one kind of response may use 6 MiB. */
class ResponseMemoryPoolTest {
    private static final int MIB = 1 << 20;

    private final ManualClock clock = new ManualClock();
    private final ResponseMemoryPool pool = ResponseMemoryFixtures.of(8 * MIB, clock);
    private final List<String> built = new ArrayList<>();
    private final List<String> disconnected = new ArrayList<>();

    @Test
    void aResponseIsBuiltOnlyOnceItsMemoryIsFree() {
        MemoryReservation first = send("a1", 4 * MIB);
        send("a2", 4 * MIB);
        assertThat(built).containsExactly("a1");

        first.close();
        first.close();

        assertThat(built).containsExactly("a1", "a2");
        assertThat(pool.usedBytes()).isEqualTo(4 * MIB);
        assertThat(disconnected).isEmpty();
    }

    @Test
    void servesCallersRoundRobin() {
        MemoryReservation first = send("a1", 6 * MIB);
        List.of("a2", "a3", "a4", "b1").forEach(name -> send(name, MIB));
        first.close();
        assertThat(built).containsExactly("a1", "a2", "b1", "a3", "a4");
    }

    @Test
    void largeResponsesDelayNeitherSmallOnesNorStreams() {
        send("a1", 100 * MIB);
        send("a2", MIB);
        send("a3", 10_000);
        send("a4", 10_000);
        assertThat(built).containsExactly("a1", "a3", "a4");
        assertThat(open("a5").tryReservePart(10_000, () -> {})).isTrue();
    }

    @Test
    void responsesThatExceedTheirEstimatesStopFurtherBuilds() {
        MemoryReservation first = send("a0", 6 * MIB);
        for (int i = 1; i <= 6; i++) {
            var unused = build(open("a" + i), "a" + i, MIB, 7 * MIB);
        }
        first.close();
        assertThat(built).containsExactly("a0", "a1");
    }

    @Test
    void readersAreDisconnectedOnlyIfOthersWaitAndTheSlowestFirst() {
        MemoryReservation reading = send("a1", 2 * MIB);
        MemoryReservation slowest = send("a2", 2 * MIB);
        send("a3", 2 * MIB);
        clock.advance(ResponseMemoryPool.GRACE);
        reading.onRead(MIB);
        pool.tick();
        assertThat(disconnected).isEmpty();

        send("b1", 2 * MIB);
        pool.tick();
        pool.tick();
        assertThat(disconnected).containsExactly("a2");
        assertThat(built).as("the memory is in use until the call has ended").doesNotContain("b1");

        slowest.close();
        assertThat(built).contains("b1");
    }

    @Test
    void timeSpentWaitingForMemoryDoesNotCountAsAStall() {
        MemoryReservation others = ResponseMemoryFixtures.fillLarge(pool);
        send("a1", 6 * MIB);
        send("a2", 6 * MIB);
        clock.advance(ResponseMemoryPool.GRACE);
        others.close();
        pool.tick();
        assertThat(disconnected).isEmpty();
    }

    @Test
    void nothingWaitsOrStallsForever() {
        send("a1", 6 * MIB).onRead(MIB);
        clock.advance(ResponseMemoryPool.MAX_STALL);
        pool.tick();
        assertThat(disconnected).containsExactly("a1");

        CompletableFuture<Boolean> waiting = build(open("a2"), "a2", MIB, MIB);
        clock.advance(ResponseMemoryPool.MAX_WAIT);
        pool.tick();
        assertThat(waiting).isCompletedExceptionally();
        assertThat(pool.waiting()).isZero();
    }

    @Test
    void aSharedResponseCountsOnceAndIsDroppedBeforeAnyCallWaits() {
        List<MemoryReservation> readers = List.of(open("a1"), open("a2"));
        try (MemoryReservation builder = open("a0")) {
            builder.tryReserve(MIB, () -> {});
            builder.publish("key", "body", 3 * MIB);
            readers.forEach(reader ->
                    assertThat(reader.share("key", String.class, any -> true)).contains("body"));
        }
        assertThat(pool.usedBytes()).isEqualTo(3 * MIB);
        readers.forEach(MemoryReservation::close);

        send("b1", 6 * MIB);

        assertThat(built).containsExactly("b1");
        assertThat(open("a3").share("key", String.class, any -> true)).isEmpty();
    }

    @Test
    void theReaderOfATinySharedResponseDoesNotHoldItForever() {
        MemoryReservation reader = open("a1");
        reader.publish("key", "body", 2_000);
        reader.charge(100);
        clock.advance(ResponseMemoryPool.MAX_STALL);
        pool.tick();
        assertThat(disconnected).containsExactly("a1");
    }

    @Test
    void aCallWhoseEstimateHasGrownWaitsForTheNewSize() {
        send("a1", 3 * MIB);
        MemoryReservation second = send("a2", 3 * MIB);
        MemoryReservation growing = open("a3");
        growing.tryReserve(MIB, () -> built.add("a3"));
        second.close();

        assertThat(growing.tryReserve(5 * MIB, () -> built.add("a3"))).isFalse();

        assertThat(built).containsExactly("a1", "a2", "a3");
        assertThat(pool.waiting()).isOne();
    }

    @Test
    void beyondTheLimitOfCallsOnlyRenewalsAndIdleConnectionsAreAdmitted() {
        ResponseMemoryPool few = new ResponseMemoryPool(MIB, 16, Runnable::run, clock);
        Supplier<ConnectionSlot> connect = () -> PlaintextFixtures.quotas()
                .clients()
                .acquire(InetAddress.getLoopbackAddress())
                .orElseThrow();
        ConnectionSlot busy = connect.get();
        MemoryReservation all = few.admit(busy, 16, false, () -> {});
        assertRejected(() -> few.admit(busy, 1, false, () -> {}));
        few.admit(connect.get(), 1, false, () -> {});
        assertRejected(() -> few.admit(connect.get(), 1, false, () -> {}));
        few.admit(busy, 1, true, () -> {});
        assertRejected(() -> few.admit(busy, 1, true, () -> {}));
        all.close();
        few.admit(busy, 1, false, () -> {});
    }

    private static void assertRejected(Runnable call) {
        assertThatExceptionOfType(ResponseMemoryException.class).isThrownBy(call::run);
    }

    /** Opens a reservation. The first letter of the name identifies the caller. */
    private MemoryReservation open(String name) {
        return pool.open(name.substring(0, 1), () -> disconnected.add(name));
    }

    private MemoryReservation send(String name, long bytes) {
        MemoryReservation call = open(name);
        var unused = build(call, name, bytes, bytes);
        return call;
    }

    private CompletableFuture<Boolean> build(MemoryReservation call, String name, long estimate, long bytes) {
        return call.build(estimate, () -> {
            built.add(name);
            call.charge(bytes);
            return true;
        });
    }
}
