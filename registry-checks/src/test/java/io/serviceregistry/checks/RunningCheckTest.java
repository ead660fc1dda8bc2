package io.serviceregistry.checks;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the scheduling, thresholds and timeouts of health checks, with a manually driven event loop and clock. */
class RunningCheckTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Finding GOOD = Finding.passing("good");
    private static final Finding BAD = Finding.critical("bad");

    private long nowNanos;
    private final EmbeddedChannel thread = new EmbeddedChannel();
    private final Timetable timetable =
            new Timetable(thread.eventLoop(), () -> nowNanos, new SplittableRandom(1), CheckEngine.MAX_UNDER_WAY);
    private final List<Finding> told = new ArrayList<>();
    private final List<CompletableFuture<Finding>> hanging = new ArrayList<>();

    @BeforeEach
    void stopTheClock() {
        thread.freezeTime();
    }

    @Test
    void onlyFailuresInARowMakeACheckCritical() {
        start(finding(BAD, BAD, GOOD, BAD, BAD, BAD, BAD), Health.PASSING);
        pass(INTERVAL.multipliedBy(10));
        assertThat(told).containsExactly(GOOD, BAD, BAD);
    }

    @Test
    void onlySuccessesInARowMakeACriticalCheckPass() {
        start(finding(GOOD, BAD, Finding.warning("busy"), GOOD), Health.CRITICAL);
        pass(INTERVAL.multipliedBy(10));
        assertThat(told).containsExactly(BAD, GOOD);
    }

    @Test
    void aProbeThatHangsIsCancelledAndCritical() {
        start(this::hang, Health.CRITICAL);
        pass(TIMEOUT);
        assertThat(told).containsExactly(Finding.critical("no answer within 2000 ms"));
        assertThat(hanging.get(0)).isCancelled();
    }

    @ParameterizedTest
    @CsvSource({"10,3", "5,3", "2,3", "1,3", "1,2", "10,2", "2,6", "30,5"})
    void aFrozenServiceIsCriticalAndConfirmedWithinIntervalTimesFailures(int seconds, int failures) {
        Duration interval = Duration.ofSeconds(seconds);
        Duration timeout = Schedule.defaultTimeout(interval, failures);
        Duration critical = untilCritical(new Schedule(interval, timeout, 1, failures));
        assertThat(hanging).hasSize(failures);
        assertThat(critical).isLessThanOrEqualTo(interval.multipliedBy(failures).minus(timeout.multipliedBy(2)));

        CompletableFuture<Finding> secondOpinion = timetable.probe(this::hang, timeout, null);
        jump(Duration.ZERO);
        pass(timeout);
        assertThat(secondOpinion).isCompletedWithValue(told.get(told.size() - 1));
    }

    @ParameterizedTest
    @CsvSource({"2,1", "8,3", "15,3"})
    void timeOutsThatDoNotFitFollowOneAnother(int seconds, int failures) {
        Duration timeout = Duration.ofSeconds(seconds);
        assertThat(untilCritical(new Schedule(INTERVAL, timeout, 1, failures)))
                .isBetween(timeout.multipliedBy(failures), INTERVAL.plus(timeout.multipliedBy(failures)));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 60})
    void refusalsForOneIntervalTakeNobodyOut(int timeoutSeconds) {
        Prober restarting = () -> CompletableFuture.completedFuture(nowNanos < INTERVAL.toNanos() ? BAD : GOOD);
        Schedule schedule = new Schedule(INTERVAL, Duration.ofSeconds(timeoutSeconds), 1, 3);
        RunningCheck.start(timetable, restarting, schedule, Health.PASSING, told::add);
        pass(INTERVAL.multipliedBy(3));
        assertThat(told).containsOnly(GOOD);
    }

    @Test
    void aTimeOutSaysHowFarTheProbeCame() {
        PendingFinding probe = new PendingFinding();
        start(() -> probe, Health.CRITICAL);
        probe.note("started");
        pass(TIMEOUT);
        assertThat(told).containsExactly(Finding.critical("no answer within 2000 ms; so far: started"));
    }

    @Test
    void aPauseOfTheCheckerIsNoTimeOut() {
        start(this::hang, Health.CRITICAL);
        jump(INTERVAL);
        assertThat(told).isEmpty();
        pass(TIMEOUT);
        assertThat(told).hasSize(1);
    }

    @Test
    void aPauseThatEndsBeforeTheTimeOutIsGivenBackToo() {
        start(this::hang, Health.CRITICAL);
        jump(TIMEOUT.minusMillis(100));
        pass(TIMEOUT.minusMillis(100));
        hanging.get(0).complete(BAD);
        jump(Duration.ZERO);
        assertThat(told).containsExactly(BAD);
    }

    @Test
    void aCheckerThatLosesHalfOfItsTimeWaitsTwiceAsLong() {
        start(this::hang, Health.CRITICAL);
        while (!hanging.get(0).isDone()) {
            jump(Duration.ofMillis(90));
        }
        assertThat(told).hasSize(1);
        assertThat(Duration.ofNanos(nowNanos)).isBetween(TIMEOUT.multipliedBy(2), TIMEOUT.multipliedBy(3));
    }

    @Test
    void anAnswerThatWaitsInTheQueueBeatsItsTimeOut() {
        var unused = timetable.at(TIMEOUT.toNanos(), () -> hanging.get(0).complete(BAD));
        start(this::hang, Health.CRITICAL);
        pass(TIMEOUT);
        assertThat(told).containsExactly(BAD);
    }

    @Test
    void aCheckerThatIsLateAgainAndAgainFindsNothing() {
        start(this::hang, Health.CRITICAL);
        for (int i = 0; i < 200; i++) {
            jump(Duration.ofMillis(250));
        }
        assertThat(hanging.get(0)).isCancelled();
        assertThat(told).isEmpty();
    }

    @Test
    void aCheckGoesOnAfterAProbeThatGotNoThread() {
        start(
                () -> {
                    if (nowNanos == 0) {
                        throw new OutOfMemoryError("unable to create native thread");
                    }
                    return CompletableFuture.completedFuture(GOOD);
                },
                Health.CRITICAL);
        pass(INTERVAL.multipliedBy(3));
        assertThat(told).containsOnly(GOOD);
    }

    @Test
    void aClosedCheckCancelsItsProbeAndSaysNoMore() {
        start(this::hang, Health.CRITICAL).close();
        pass(INTERVAL.multipliedBy(3));
        assertThat(hanging).hasSize(1).allMatch(CompletableFuture::isCancelled);
        assertThat(told).isEmpty();
    }

    @Test
    void probesBeyondTheLimitWaitAndThenHaveAllTheirTime() {
        var findings = IntStream.rangeClosed(0, CheckEngine.MAX_UNDER_WAY)
                .mapToObj(i -> timetable.probe(this::hang, TIMEOUT, null))
                .toList();
        jump(Duration.ZERO);
        assertThat(hanging).hasSize(CheckEngine.MAX_UNDER_WAY);
        pass(TIMEOUT.plusSeconds(1));
        assertThat(hanging).hasSameSizeAs(findings);
        assertThat(findings.get(CheckEngine.MAX_UNDER_WAY)).isNotDone();

        timetable.close();
        jump(Duration.ZERO);
        assertThat(hanging).allMatch(CompletableFuture::isCancelled);
    }

    @Test
    void thousandsThatHungBeforeHoldUpNoOtherCheck() {
        for (int i = 0; i < 2 * CheckEngine.MAX_UNDER_WAY; i++) {
            var unused = timetable.probe(this::hang, TIMEOUT, Finding.critical("no answer within 2000 ms"));
        }
        start(finding(GOOD), Health.PASSING);
        assertThat(told).containsExactly(GOOD);
        pass(TIMEOUT.multipliedBy(4));
        assertThat(hanging).hasSize(2 * CheckEngine.MAX_UNDER_WAY);
    }

    @Test
    void checksThatStartTogetherSpreadOverTheirInterval() {
        for (int i = 0; i < 1_000; i++) {
            start(() -> CompletableFuture.completedFuture(GOOD), Health.PASSING);
        }
        pass(INTERVAL);
        for (int second = 0; second < 20; second++) {
            told.clear();
            pass(Duration.ofSeconds(1));
            assertThat(told).hasSizeBetween(65, 135);
        }
    }

    private RunningCheck start(Prober prober, Health initial) {
        RunningCheck check =
                RunningCheck.start(timetable, prober, new Schedule(INTERVAL, TIMEOUT, 2, 3), initial, told::add);
        jump(Duration.ZERO);
        return check;
    }

    /** Returns the time until a check becomes critical in the worst case, in which the service hangs right after a response. */
    private Duration untilCritical(Schedule schedule) {
        List<Long> toldNanos = new ArrayList<>();
        Prober freezing = () -> told.size() < 2 ? CompletableFuture.completedFuture(GOOD) : hang();
        RunningCheck.start(timetable, freezing, schedule, Health.PASSING, finding -> {
            told.add(finding);
            toldNanos.add(nowNanos);
        });
        while (told.size() < 3 && nowNanos < Duration.ofMinutes(10).toNanos()) {
            jump(Duration.ofMillis(25));
            jump(Duration.ZERO); // runs a probe that is due immediately
        }
        return Duration.ofNanos(toldNanos.get(2) - toldNanos.get(1));
    }

    /** Returns a prober that yields the given results, and then rejects all further probes. */
    private static Prober finding(Finding... findings) {
        Iterator<Finding> next = List.of(findings).iterator();
        return () -> next.hasNext()
                ? CompletableFuture.completedFuture(next.next())
                : CompletableFuture.failedFuture(new RejectedExecutionException());
    }

    private CompletableFuture<Finding> hang() {
        CompletableFuture<Finding> probe = new CompletableFuture<>();
        hanging.add(probe);
        return probe;
    }

    private void pass(Duration time) {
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
