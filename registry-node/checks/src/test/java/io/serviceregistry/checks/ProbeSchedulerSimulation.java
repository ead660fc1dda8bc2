package io.serviceregistry.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.serviceregistry.checks.HealthCheckEngine.ProbeCounters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Simulates mass failures on a manual clock, with Consul's default check timing and the few slots of a small open file limit. Runs one
 * fixed seed and a random one; {@code -Dseed=N} runs only seed N, and {@code -Dseeds=N} runs N fixed seeds.
 */
@ParameterizedClass(name = "-Dseed={0}")
@MethodSource("seeds")
class ProbeSchedulerSimulation {
    private static final int SLOTS = 256;
    private static final int MASS = 1_500;
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration STEP = Duration.ofMillis(25);
    /** The longest time between two probes of a check that never waits for a slot. */
    private static final Duration ON_TIME = INTERVAL.plus(STEP.multipliedBy(4));
    /** Long enough for every check of a mass failure to become long-dead. */
    private static final Duration OUTAGE = Duration.ofMinutes(8);

    private final EmbeddedChannel thread = new EmbeddedChannel();
    private final ProbeCounters counters = new ProbeCounters();
    private final List<String> warnings = new ArrayList<>();
    private final SplittableRandom random;
    private final ProbeScheduler scheduler;
    private long nowNanos;
    private int openSockets;
    private int maxOpenSockets;

    ProbeSchedulerSimulation(long seed) {
        thread.freezeTime();
        random = new SplittableRandom(seed);
        scheduler =
                new ProbeScheduler(thread.eventLoop(), () -> nowNanos, random.split(), SLOTS, counters, warnings::add);
    }

    static LongStream seeds() {
        Long given = Long.getLong("seed");
        return given != null
                ? LongStream.of(given)
                : LongStream.concat(
                        LongStream.rangeClosed(1, Integer.getInteger("seeds", Boolean.getBoolean("thorough") ? 5 : 1)),
                        LongStream.of(new SplittableRandom().nextLong(1_000_000_000)));
    }

    @AfterEach
    void theLimitHeldAndNoProbeStaysQueued() {
        assertThat(maxOpenSockets).isLessThanOrEqualTo(SLOTS);
        scheduler.close();
        advance(STEP);
        assertThat(counters.queued().sum()).isZero();
    }

    @Test
    void aServiceThatJustDiedDelaysNoOtherService() {
        List<Target> gone = start(MASS, i -> new ProbeGroup("shop", "gone"));
        List<Target> others = start(100, i -> new ProbeGroup("shop", "other-" + i % 5));
        kill(gone);
        missSingleProbes(others, Duration.ofMinutes(2)); // twice the time in which all slots probe every target once
        assertThat(passing(gone)).isZero();
        missSingleProbes(others, Duration.ofMinutes(1));
        assertThat(longestGap(others)).isLessThanOrEqualTo(ON_TIME);
    }

    @Test
    void aNamespaceThatJustDiedDelaysNoOtherNamespace() {
        int services = random.nextInt(3, MASS);
        List<Target> gone = start(MASS, i -> new ProbeGroup("shop", "gone-" + i % services));
        List<Target> others = start(100, i -> new ProbeGroup("bank", "other-" + i % 5));
        kill(gone);
        missSingleProbes(others, Duration.ofMinutes(3));
        assertThat(longestGap(others)).isLessThanOrEqualTo(ON_TIME);
    }

    @Test
    void aHealthyServiceDoesNotWaitForTheBacklogOfItsNamespace() {
        int services = random.nextInt(3, 30);
        List<Target> gone = start(MASS, i -> new ProbeGroup("shop", "gone-" + i % services));
        List<Target> cart = start(100, i -> new ProbeGroup("shop", "cart"));
        kill(gone);
        advance(Duration.ofMinutes(3));
        assertThat(longestGap(cart)).isLessThanOrEqualTo(ON_TIME.plus(TIMEOUT.multipliedBy(2)));
    }

    @Test
    void survivorsAndNewInstancesComeBeforeTheLongDeadOfTheirService() {
        ProbeGroup web = new ProbeGroup("shop", "web");
        List<Target> survivors = start(20, i -> web);
        kill(start(MASS, i -> web));
        advance(OUTAGE);
        survivors.forEach(Target::forgetGaps);

        Target added = new Target(web);
        advance(Duration.ofSeconds(1));
        assertThat(added.passing).isTrue();
        missSingleProbes(survivors, Duration.ofMinutes(1));
        assertThat(longestGap(survivors)).isLessThanOrEqualTo(ON_TIME);
    }

    @Test
    void longDeadChecksBackOffWithinTheBoundAndReturnTogether() {
        List<Target> gone = start(MASS, i -> new ProbeGroup("shop", i % 2 == 0 ? "large" : "small-" + i));
        kill(gone);
        advance(OUTAGE);
        gone.forEach(Target::forgetGaps);
        Duration bound =
                INTERVAL.plus(TIMEOUT).plus(TIMEOUT.multipliedBy(4L * MASS).dividedBy(SLOTS));
        advance(bound.plus(INTERVAL));
        assertThat(longestGap(gone)).isBetween(INTERVAL.multipliedBy(2), bound);
        assertThat(counters.queued().sum()).isGreaterThan(MASS / 2);
        assertThat(warnings)
                .hasSizeBetween(5, (int) Duration.ofNanos(nowNanos).toMinutes() + 1)
                .allMatch(warning -> warning.startsWith("Health checks run late") && warning.contains("at most 256"));

        gone.forEach(target -> target.dead = false);
        advance(TIMEOUT.plusSeconds(1));
        assertThat(passing(gone)).isEqualTo(gone.size());
        long late = counters.late().sum();
        advance(Duration.ofMinutes(1));
        assertThat(counters.late().sum()).isEqualTo(late);
    }

    @Test
    void aServiceReturnsWhileAnotherStaysDead() {
        List<Target> returning = start(MASS / 2, i -> new ProbeGroup("shop", "returning"));
        List<Target> gone = start(MASS / 2, i -> new ProbeGroup("shop", "gone"));
        kill(returning);
        kill(gone);
        advance(OUTAGE);
        returning.forEach(target -> target.dead = false);
        advance(INTERVAL.plus(TIMEOUT));
        assertThat(passing(returning)).isEqualTo(returning.size());
    }

    @Test
    void deadChecksKeepTheirIntervalWhileSlotsAreFree() {
        List<Target> gone = start(SLOTS / 3, i -> new ProbeGroup("shop", "gone"));
        kill(gone);
        advance(Duration.ofMinutes(2));
        assertThat(longestGap(gone)).isLessThanOrEqualTo(ON_TIME);
        assertThat(counters.late().sum()).isZero();
        assertThat(warnings).isEmpty();
    }

    @Test
    void aBackOffOfLessThanAMinuteIsNotLate() {
        kill(start(2 * SLOTS, i -> new ProbeGroup("shop", "gone")));
        advance(Duration.ofMinutes(3));
        long late = counters.late().sum();
        advance(Duration.ofMinutes(2));
        assertThat(counters.queued().sum()).isPositive();
        assertThat(counters.late().sum()).isEqualTo(late);
    }

    /** Starts the checks of healthy targets, and waits until they pass. */
    private List<Target> start(int count, IntFunction<ProbeGroup> groups) {
        List<Target> targets = IntStream.range(0, count)
                .mapToObj(i -> new Target(groups.apply(i)))
                .toList();
        advance(INTERVAL.plusMillis(random.nextInt(100, 10_000)));
        assertThat(passing(targets)).isEqualTo(targets.size());
        return targets;
    }

    private static void kill(List<Target> targets) {
        targets.forEach(target -> target.dead = true);
    }

    /** Lets a random passing target miss one probe every few seconds. */
    private void missSingleProbes(List<Target> targets, Duration time) {
        long endNanos = nowNanos + time.toNanos();
        while (nowNanos < endNanos) {
            Target target = targets.get(random.nextInt(targets.size()));
            target.missesNext = target.passing;
            advance(Duration.ofMillis(random.nextInt(2_000, 6_000)));
        }
    }

    private static long passing(List<Target> targets) {
        return targets.stream().filter(target -> target.passing).count();
    }

    private Duration longestGap(List<Target> targets) {
        return Duration.ofNanos(targets.stream()
                .mapToLong(target -> Math.max(target.longestGapNanos, nowNanos - target.probedNanos))
                .max()
                .orElseThrow());
    }

    private void advance(Duration time) {
        long endNanos = nowNanos + time.toNanos();
        while (nowNanos < endNanos) {
            nowNanos += STEP.toNanos();
            thread.advanceTimeBy(STEP.toNanos(), TimeUnit.NANOSECONDS);
            thread.runPendingTasks();
            thread.runPendingTasks(); // runs the tasks that the timers queued
        }
    }

    /** A checked instance, which responds within one step or not at all. */
    private final class Target {
        private boolean dead;
        private boolean missesNext;
        private boolean passing;
        private long probedNanos = nowNanos;
        private long longestGapNanos;

        Target(ProbeGroup group) {
            PeriodicHealthCheck.start(
                    scheduler,
                    this::probe,
                    group,
                    new ProbeSchedule(INTERVAL, TIMEOUT, 1, 1),
                    ProbeStatus.CRITICAL,
                    result -> passing = result.health() == ProbeStatus.PASSING);
        }

        void forgetGaps() {
            longestGapNanos = 0;
        }

        private CompletableFuture<ProbeResult> probe() {
            longestGapNanos = Math.max(longestGapNanos, nowNanos - probedNanos);
            probedNanos = nowNanos;
            maxOpenSockets = Math.max(maxOpenSockets, ++openSockets);
            CompletableFuture<ProbeResult> probe = new CompletableFuture<>();
            var unused = probe.whenComplete((result, failure) -> openSockets--);
            if (!dead && !missesNext) {
                var unusedTimer =
                        scheduler.at(nowNanos + STEP.toNanos(), () -> probe.complete(ProbeResult.passing("good")));
            }
            missesNext = false;
            return probe;
        }
    }
}
