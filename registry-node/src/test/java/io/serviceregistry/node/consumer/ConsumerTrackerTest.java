package io.serviceregistry.node.consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.consumer.NodeConsumerReport.Coverage;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the retention and the memory limits of the consumer records. */
class ConsumerTrackerTest {
    private static final int MAX_BYTES = 256 << 10;
    private static final int FLOOD = 5_000;
    private static final Permissions OPEN = new Permissions(true, List.of());
    private static final FixedContext REGISTERED = new FixedContext(OPEN, true);
    private static final FixedContext UNKNOWN = new FixedContext(OPEN, false);

    private record FixedContext(Permissions permissions, boolean registered) implements ConsumerTracker.ReadContext {
        @Override
        public boolean isRegistered(ServiceKey service, boolean ignoreCase) {
            return registered;
        }
    }

    private final ManualClock clock = new ManualClock();
    private final ConsumerTracker tracker = new ConsumerTracker(clock, MAX_BYTES);

    @Test
    void servicesOnOneHostAreSeparateRows() {
        Stream.of("orders", "", "cart").forEach(name -> tracker.recordRead(key("ledger"), named(name), REGISTERED));

        assertThat(reportedServices()).containsExactly("", "cart", "orders");
    }

    @Test
    void aWatchThatResumesUnderANameIsListedOnce() {
        Runnable unnamed = tracker.recordWatch(List.of(key("ledger")), named(""), REGISTERED);
        var unused = tracker.recordWatch(List.of(key("ledger")), named("orders"), REGISTERED);
        assertThat(reportedServices()).containsExactly("", "orders");
        unnamed.run();
        pass(1);
        assertThat(reportedServices()).containsExactly("orders");

        tracker.recordRead(key("ledger"), named(""), REGISTERED);
        assertThat(reportedServices()).containsExactly("", "orders");
    }

    @Test
    void inventedServiceNamesStayWithinTheMemoryLimit() {
        for (int i = 0; i < FLOOD; i++) {
            tracker.recordRead(key("ledger"), named("x".repeat(250) + i), REGISTERED);
        }
        assertThat(reportedServices()).hasSizeBetween(1, MAX_BYTES / 3 / 500);
    }

    @Test
    void aServiceIsInUseWhileItIsWatchedAndForAMinuteAfterARead() {
        tracker.recordRead(key("ledger"), grpc("a"), REGISTERED);
        Runnable watch = tracker.recordWatch(List.of(key("cart")), grpc("a"), REGISTERED);
        tracker.recordRead(key(ConsumerTracker.ALL_SERVICES), grpc("a"), REGISTERED);
        assertThat(tracker.isInUse(key("ledger"))).isTrue();
        assertThat(tracker.isInUse(key("Ledger"))).isFalse();
        assertThat(tracker.isInUse(key("mail"))).isFalse();

        pass(1);
        assertThat(tracker.isInUse(key("ledger"))).isFalse();
        assertThat(tracker.isInUse(key("cart"))).isTrue();
        watch.run();
        pass(1);
        assertThat(tracker.isInUse(key("cart"))).isFalse();
    }

    @Test
    void aReaderIsListedForAnHourAfterItsLastRead() {
        tracker.recordRead(key("ledger"), grpc("a"), REGISTERED);
        pass(40);
        assertThat(report("ledger").recordedMillis()).isEqualTo(40 * 60_000);
        tracker.recordRead(key("ledger"), grpc("a"), UNKNOWN);
        pass(10);
        tracker.recordRead(key("ledger"), grpc("a"), UNKNOWN);
        pass(59);
        assertThat(report("ledger").consumers())
                .extracting(ConsumerUsage::idleMillis)
                .containsExactly(59 * 60_000L);

        pass(1);
        assertThat(addresses("ledger")).isEmpty();
        assertThat(tracker.usedBytes()).isZero();
    }

    @Test
    void aWatcherIsListedWhileItWatchesAndThenLikeAReader() {
        Runnable first = tracker.recordWatch(List.of(key("ledger")), grpc("a"), REGISTERED);
        Runnable second = tracker.recordWatch(List.of(key("ledger")), grpc("a"), REGISTERED);
        first.run();
        first.run();
        pass(600);
        assertThat(report("ledger").consumers())
                .extracting(ConsumerUsage::openWatches, ConsumerUsage::idleMillis)
                .containsExactly(tuple(1, 0L));

        second.run();
        pass(10);
        assertThat(report("ledger").consumers())
                .extracting(ConsumerUsage::openWatches, ConsumerUsage::idleMillis)
                .containsExactly(tuple(0, 600_000L));
    }

    @Test
    void aFloodOfUnknownNamesDoesNotAffectAServiceThatHasOrHadInstances() {
        tracker.recordRead(key("dead"), grpc("before"), REGISTERED);
        floodNames();
        tracker.recordRead(key("dead"), dns("after"), UNKNOWN);
        tracker.recordRead(key("live"), grpc("after"), REGISTERED);

        assertThat(addresses("dead")).containsExactly("before", "after");
        assertThat(report("dead").coverage()).isEqualTo(Coverage.COMPLETE);
        assertThat(addresses("live")).containsExactly("after");
        assertThat(tracker.usedBytes()).isLessThanOrEqualTo(MAX_BYTES / 7);
    }

    @Test
    void aFloodOfDnsAddressesDisplacesNoConsumerAndIsReported() {
        tracker.recordRead(key("ledger"), dns("before"), REGISTERED);
        for (int i = 0; i < FLOOD; i++) {
            tracker.recordRead(key("ledger"), dns("10." + i), REGISTERED);
        }
        tracker.recordRead(key("ledger"), grpc("after"), REGISTERED);
        tracker.recordRead(key("other"), dns("after"), REGISTERED);

        assertThat(addresses("ledger")).startsWith("after").contains("before");
        assertThat(report("ledger").coverage()).isEqualTo(Coverage.OVERFLOWED);
        assertThat(addresses("other")).containsExactly("after");
        assertThat(report("other").coverage()).isEqualTo(Coverage.COMPLETE);

        pass(60);
        assertThat(report("ledger").coverage()).isEqualTo(Coverage.COMPLETE);
        assertThat(tracker.usedBytes()).isZero();
    }

    @Test
    void anUnrecordedWatchMarksItsServiceForAsLongAsItWouldBeListed() {
        floodNames();
        Runnable end = tracker.recordWatch(List.of(key("not-yet-registered")), grpc("unrecorded"), UNKNOWN);
        pass(600);
        var unused = tracker.recordWatch(List.of(key("not-yet-registered")), grpc("a"), REGISTERED);
        end.run();
        pass(59);
        assertThat(addresses("not-yet-registered")).containsExactly("a");
        assertThat(report("not-yet-registered").coverage()).isEqualTo(Coverage.OVERFLOWED);

        pass(1);
        assertThat(report("not-yet-registered").coverage()).isEqualTo(Coverage.COMPLETE);
    }

    @Test
    void everyConcurrentReaderIsListedOrItsServiceIsMarked() {
        IntStream.range(0, FLOOD)
                .parallel()
                .forEach(i -> tracker.recordRead(
                        key("s" + i / 10),
                        i % 2 == 0 ? grpc("a" + i) : dns("a" + i),
                        i / 10 % 3 == 0 ? UNKNOWN : REGISTERED));

        assertThat(IntStream.range(0, FLOOD / 10).mapToObj(i -> report("s" + i)))
                .allMatch(report -> report.consumers().size() == 10 || report.coverage() == Coverage.OVERFLOWED);
        assertThat(tracker.usedBytes()).isBetween(MAX_BYTES / 2L, (long) MAX_BYTES);
    }

    @Test
    void aReaderOfTheNamespaceIsListedOnlyForServicesThatItMayDiscover() {
        tracker.recordRead(key(ConsumerTracker.ALL_SERVICES), grpc("allowed"), REGISTERED);
        tracker.recordRead(key(ConsumerTracker.ALL_SERVICES), grpc("denied"), new FixedContext(Permissions.NONE, true));
        tracker.recordRead(new ServiceKey("other", ConsumerTracker.ALL_SERVICES), grpc("elsewhere"), REGISTERED);

        assertThat(report("ledger").consumers())
                .extracting(ConsumerUsage::address, ConsumerUsage::wholeNamespace)
                .containsExactly(tuple("allowed", true));
    }

    @Test
    void caseIsIgnoredOnlyForProtocolsThatIgnoreIt() {
        tracker.recordRead(key("LEDGER"), dns("any-case"), REGISTERED);
        tracker.recordRead(key("ledger"), grpc("lower"), REGISTERED);
        tracker.recordRead(key("Ledger"), grpc("exact"), REGISTERED);

        assertThat(addresses("Ledger")).containsExactly("exact", "any-case");
    }

    private void floodNames() {
        for (int i = 0; i < FLOOD; i++) {
            tracker.recordRead(key("x" + i), grpc("flood"), UNKNOWN);
            tracker.recordRead(key("y" + i), dns("flood"), UNKNOWN);
        }
    }

    private void pass(int minutes) {
        clock.advance(Duration.ofMinutes(minutes));
        tracker.sweep();
    }

    private List<String> addresses(String service) {
        return report(service).consumers().stream().map(ConsumerUsage::address).toList();
    }

    private NodeConsumerReport report(String service) {
        return tracker.report("n1", new ConsumerRange(key(service), "", FLOOD));
    }

    private static ServiceKey key(String service) {
        return new ServiceKey("default", service);
    }

    private List<String> reportedServices() {
        return report("ledger").consumers().stream()
                .map(ConsumerUsage::reportedService)
                .toList();
    }

    private static ConsumerId named(String service) {
        return new ConsumerId("anonymous", "a", ConsumerProtocol.GRPC, "", service);
    }

    private static ConsumerId grpc(String address) {
        return new ConsumerId("anonymous", address, ConsumerProtocol.GRPC, "", "");
    }

    private static ConsumerId dns(String address) {
        return new ConsumerId("anonymous", ConsumerProtocol.DNS_ADDRESS_PREFIX + address, ConsumerProtocol.DNS, "", "");
    }
}
