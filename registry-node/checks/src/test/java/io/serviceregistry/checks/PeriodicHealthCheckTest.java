package io.serviceregistry.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import io.serviceregistry.checks.HealthCheckEngine.ProbeCounters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the scheduling, thresholds and timeouts of health checks, with a manually driven event loop and clock. */
class PeriodicHealthCheckTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final ProbeGroup GROUP = new ProbeGroup("default", "web");
    private static final ProbeResult GOOD = ProbeResult.passing("good");
    private static final ProbeResult BAD = ProbeResult.critical("bad");

    private long nowNanos;
    private final EmbeddedChannel thread = new EmbeddedChannel();
    private final ProbeCounters counters = new ProbeCounters();
    private final List<String> warnings = new ArrayList<>();
    private final ProbeScheduler scheduler = new ProbeScheduler(
            thread.eventLoop(),
            () -> nowNanos,
            new SplittableRandom(1),
            HealthCheckEngine.MAX_CONCURRENT_PROBES,
            counters,
            warnings::add);
    private final List<ProbeResult> reported = new ArrayList<>();
    private final List<CompletableFuture<ProbeResult>> hanging = new ArrayList<>();

    @BeforeEach
    void stopTheClock() {
        thread.freezeTime();
    }

    @Test
    void onlyConsecutiveFailuresMakeACheckCritical() {
        start(results(BAD, BAD, GOOD, BAD, BAD, BAD, BAD), ProbeStatus.PASSING);
        advance(INTERVAL.multipliedBy(10));
        assertThat(reported).containsExactly(GOOD, BAD, BAD);
    }

    @Test
    void onlyConsecutiveSuccessesMakeACriticalCheckPass() {
        start(results(GOOD, BAD, ProbeResult.warning("busy"), GOOD), ProbeStatus.CRITICAL);
        advance(INTERVAL.multipliedBy(10));
        assertThat(reported).containsExactly(BAD, GOOD);
    }

    @Test
    void aCheckWhoseProbesStaySkippedIsCriticalUntilTheyRunAgain() {
        AtomicReference<HealthProber> prober = new AtomicReference<>(results(GOOD));
        start(() -> prober.get().probe(), ProbeStatus.PASSING);
        advance(HealthCheckEngine.MAX_RESULT_AGE);
        assertThat(reported).containsExactly(GOOD);

        advance(INTERVAL.multipliedBy(2));
        assertThat(reported).last().extracting(ProbeResult::health).isEqualTo(ProbeStatus.CRITICAL);

        prober.set(results(GOOD, GOOD));
        advance(INTERVAL.multipliedBy(10));
        assertThat(reported).last().isEqualTo(GOOD);
    }

    @Test
    void aProberCanKeepTheStatusWhileItsProbesAreSkipped() {
        HealthProber skipping = results(GOOD);
        start(
                new HealthProber() {
                    @Override
                    public CompletableFuture<ProbeResult> probe() {
                        return skipping.probe();
                    }

                    @Override
                    public boolean keepsStatusIfSkipped() {
                        return true;
                    }
                },
                ProbeStatus.PASSING);
        advance(HealthCheckEngine.MAX_RESULT_AGE.plusMinutes(1));
        assertThat(reported).containsExactly(GOOD);
    }

    @Test
    void aProbeThatHangsIsCancelledAndCritical() {
        start(this::hang, ProbeStatus.CRITICAL);
        advance(TIMEOUT);
        assertThat(reported).containsExactly(ProbeResult.critical("no response within 2000 ms"));
        assertThat(hanging.get(0)).isCancelled();
    }

    @ParameterizedTest
    @CsvSource({"10,3", "5,3", "2,3", "1,3", "1,2", "10,2", "2,6", "30,5"})
    void aFrozenServiceIsCriticalAndConfirmedWithinIntervalTimesFailures(int seconds, int failures) {
        Duration interval = Duration.ofSeconds(seconds);
        Duration timeout = ProbeSchedule.defaultTimeout(interval, failures);
        Duration critical = timeUntilCritical(new ProbeSchedule(interval, timeout, 1, failures));
        assertThat(hanging).hasSize(failures);
        assertThat(critical).isLessThanOrEqualTo(interval.multipliedBy(failures).minus(timeout.multipliedBy(2)));

        CompletableFuture<ProbeResult> confirmation = scheduler.probe(this::hang, GROUP, timeout, 0, nowNanos);
        jump(Duration.ZERO);
        advance(timeout);
        assertThat(confirmation).isCompletedWithValue(reported.get(reported.size() - 1));
    }

    @ParameterizedTest
    @CsvSource({"2,1", "8,3", "15,3"})
    void probesWithLongTimeoutsRunBackToBack(int seconds, int failures) {
        Duration timeout = Duration.ofSeconds(seconds);
        assertThat(timeUntilCritical(new ProbeSchedule(INTERVAL, timeout, 1, failures)))
                .isBetween(timeout.multipliedBy(failures), INTERVAL.plus(timeout.multipliedBy(failures)));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 60})
    void failuresForOneIntervalDoNotMakeACheckCritical(int timeoutSeconds) {
        HealthProber restarting = () -> CompletableFuture.completedFuture(nowNanos < INTERVAL.toNanos() ? BAD : GOOD);
        ProbeSchedule schedule = new ProbeSchedule(INTERVAL, Duration.ofSeconds(timeoutSeconds), 1, 3);
        PeriodicHealthCheck.start(scheduler, restarting, GROUP, schedule, ProbeStatus.PASSING, reported::add);
        advance(INTERVAL.multipliedBy(3));
        assertThat(reported).containsOnly(GOOD);
    }

    @Test
    void aTimeoutReportsTheProgressOfTheProbe() {
        ProbeFuture probe = new ProbeFuture();
        start(() -> probe, ProbeStatus.CRITICAL);
        probe.setProgress("started");
        advance(TIMEOUT);
        assertThat(reported).containsExactly(ProbeResult.critical("no response within 2000 ms; so far: started"));
    }

    @Test
    void aPauseOfTheCheckerCausesNoTimeout() {
        start(this::hang, ProbeStatus.CRITICAL);
        jump(INTERVAL);
        assertThat(reported).isEmpty();
        advance(TIMEOUT);
        assertThat(reported).hasSize(1);
    }

    @Test
    void aPauseShorterThanTheTimeoutExtendsIt() {
        start(this::hang, ProbeStatus.CRITICAL);
        jump(TIMEOUT.minusMillis(100));
        advance(TIMEOUT.minusMillis(100));
        hanging.get(0).complete(BAD);
        jump(Duration.ZERO);
        assertThat(reported).containsExactly(BAD);
    }

    @Test
    void aCheckerThatIsPausedHalfTheTimeDoublesTheTimeout() {
        start(this::hang, ProbeStatus.CRITICAL);
        while (!hanging.get(0).isDone()) {
            jump(Duration.ofMillis(90));
        }
        assertThat(reported).hasSize(1);
        assertThat(Duration.ofNanos(nowNanos)).isBetween(TIMEOUT.multipliedBy(2), TIMEOUT.multipliedBy(3));
    }

    @Test
    void aQueuedResponseTakesPrecedenceOverTheTimeout() {
        var unused = scheduler.at(TIMEOUT.toNanos(), () -> hanging.get(0).complete(BAD));
        start(this::hang, ProbeStatus.CRITICAL);
        advance(TIMEOUT);
        assertThat(reported).containsExactly(BAD);
    }

    @Test
    void anOverloadedCheckerReportsNoResult() {
        start(this::hang, ProbeStatus.CRITICAL);
        for (int i = 0; i < 200; i++) {
            jump(Duration.ofMillis(250));
        }
        assertThat(hanging.get(0)).isCancelled();
        assertThat(reported).isEmpty();
    }

    @Test
    void aCheckContinuesAfterThreadCreationFails() {
        start(
                () -> {
                    if (nowNanos == 0) {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                    return CompletableFuture.completedFuture(GOOD);
                },
                ProbeStatus.CRITICAL);
        advance(INTERVAL.multipliedBy(3));
        assertThat(reported).containsOnly(GOOD);
    }

    @Test
    void aProbeThatAPauseDelaysIsLate() {
        start(() -> CompletableFuture.completedFuture(GOOD), ProbeStatus.PASSING);
        jump(INTERVAL.multipliedBy(2));
        advance(INTERVAL.multipliedBy(3));
        assertThat(counters.late().sum()).isOne();
        assertThat(warnings)
                .singleElement()
                .asString()
                .contains("default/web", "1 of at most 2048 probes", "0 are queued");
    }

    @Test
    void skippedProbesAreCountedAndCauseOneWarningAMinute() {
        start(results(), ProbeStatus.PASSING);
        advance(Duration.ofSeconds(100));
        assertThat(counters.late().sum()).isEqualTo(counters.started().sum()).isGreaterThan(9);
        assertThat(warnings).hasSize(2).allMatch(warning -> warning.startsWith("Skipping probes"));
    }

    @Test
    void aClosedCheckCancelsItsProbeAndStopsReporting() {
        start(this::hang, ProbeStatus.CRITICAL).close();
        advance(INTERVAL.multipliedBy(3));
        assertThat(hanging).hasSize(1).allMatch(CompletableFuture::isCancelled);
        assertThat(reported).isEmpty();
    }

    @Test
    void probesBeyondTheLimitQueueAndGetTheirFullTimeout() {
        var probeResults = IntStream.rangeClosed(0, HealthCheckEngine.MAX_CONCURRENT_PROBES)
                .mapToObj(
                        i -> scheduler.probe(this::hang, new ProbeGroup("namespace-" + i, "web"), TIMEOUT, 0, nowNanos))
                .toList();
        jump(Duration.ZERO);
        assertThat(hanging).hasSize(HealthCheckEngine.MAX_CONCURRENT_PROBES);
        assertThat(counters.queued().sum()).isOne();
        advance(TIMEOUT.plusSeconds(1));
        assertThat(hanging).hasSameSizeAs(probeResults);
        assertThat(probeResults.get(HealthCheckEngine.MAX_CONCURRENT_PROBES)).isNotDone();

        scheduler.close();
        jump(Duration.ZERO);
        assertThat(hanging).allMatch(CompletableFuture::isCancelled);
    }

    @Test
    void probesThatTimedOutBeforeDoNotDelayOtherChecks() {
        for (int i = 0; i < 2 * HealthCheckEngine.MAX_CONCURRENT_PROBES; i++) {
            var unused = scheduler.probe(this::hang, GROUP, TIMEOUT, ProbeQueue.MAX_BACKOFF, nowNanos);
        }
        start(results(GOOD), ProbeStatus.PASSING);
        assertThat(reported).containsExactly(GOOD);
        advance(TIMEOUT.multipliedBy(4));
        assertThat(hanging).hasSize(2 * HealthCheckEngine.MAX_CONCURRENT_PROBES);
    }

    @Test
    void checksThatStartTogetherSpreadOverTheirInterval() {
        for (int i = 0; i < 1_000; i++) {
            start(() -> CompletableFuture.completedFuture(GOOD), ProbeStatus.PASSING);
        }
        advance(INTERVAL);
        for (int second = 0; second < 20; second++) {
            reported.clear();
            advance(Duration.ofSeconds(1));
            assertThat(reported).hasSizeBetween(65, 135);
        }
    }

    private PeriodicHealthCheck start(HealthProber prober, ProbeStatus initial) {
        PeriodicHealthCheck check = PeriodicHealthCheck.start(
                scheduler, prober, GROUP, new ProbeSchedule(INTERVAL, TIMEOUT, 2, 3), initial, reported::add);
        jump(Duration.ZERO);
        return check;
    }

    /** Returns the time until a check becomes critical in the worst case, in which the service hangs right after a response. */
    private Duration timeUntilCritical(ProbeSchedule schedule) {
        List<Long> reportedNanos = new ArrayList<>();
        HealthProber freezing = () -> reported.size() < 2 ? CompletableFuture.completedFuture(GOOD) : hang();
        PeriodicHealthCheck.start(scheduler, freezing, GROUP, schedule, ProbeStatus.PASSING, results -> {
            reported.add(results);
            reportedNanos.add(nowNanos);
        });
        while (reported.size() < 3 && nowNanos < Duration.ofMinutes(10).toNanos()) {
            jump(Duration.ofMillis(25));
            jump(Duration.ZERO); // runs a probe that is due immediately
        }
        return Duration.ofNanos(reportedNanos.get(2) - reportedNanos.get(1));
    }

    /** Returns a prober that yields the given results, and then rejects all further probes. */
    private static HealthProber results(ProbeResult... probeResults) {
        Iterator<ProbeResult> next = List.of(probeResults).iterator();
        return () -> next.hasNext()
                ? CompletableFuture.completedFuture(next.next())
                : CompletableFuture.failedFuture(new RejectedExecutionException());
    }

    private CompletableFuture<ProbeResult> hang() {
        CompletableFuture<ProbeResult> probe = new CompletableFuture<>();
        hanging.add(probe);
        return probe;
    }

    private void advance(Duration time) {
        for (long millis = 0; millis < time.toMillis(); millis += 25) {
            jump(Duration.ofMillis(25));
        }
    }

    private void jump(Duration time) {
        nowNanos += time.toNanos();
        thread.advanceTimeBy(time.toNanos(), TimeUnit.NANOSECONDS);
        thread.runPendingTasks();
        thread.runPendingTasks(); // runs the tasks that the timers queued
    }
}
