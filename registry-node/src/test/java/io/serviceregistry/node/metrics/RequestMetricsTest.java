package io.serviceregistry.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.metrics.CallMetricsRecorder.OperationRecorder;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RequestMetricsTest {
    private static final ApiCaller CALLER = new ApiCaller("10.0.0.7", Duration.ZERO, RequestCredentials.NONE);
    private static final long SECOND_NANOS = 1_000_000_000;
    private static final String TRACE = "4bf92f3577b34da6a3ce929d0e0e4736";
    private static final String SPAN = "00f067aa0ba902b7";

    private final ManualClock clock = new ManualClock();
    private final ConsumerTracker consumers = new ConsumerTracker(clock);
    private final List<String> log = new ArrayList<>();
    private String callerName = "token:shop";
    private final NodeMetrics metrics = new NodeMetrics();
    private final RequestMetrics calls = new RequestMetrics(
            metrics,
            caller -> callerName,
            consumers.requests(),
            new SlowRequestLog(Duration.ofSeconds(1), log::add, clock));
    private final OperationRecorder discover = calls.operation("grpc", "Discover");

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void countsRequestsByOutcome() {
        discover.onResponse(CALLER, CallMetricsRecorder.OK, 1, null);
        discover.onResponse(CALLER, CallMetricsRecorder.OK, 1, null);
        discover.onResponse(CALLER, "NOT_READY", 1, null);
        assertThat(count("Discover", "OK")).isEqualTo(2);
        assertThat(count("Discover", "NOT_READY")).isEqualTo(1);
        assertThat(count("Register", "OK")).isZero();
    }

    @Test
    void recordsDurationsInHistogramBuckets() {
        discover.onResponse(CALLER, CallMetricsRecorder.OK, TimeUnit.MILLISECONDS.toNanos(7), null);
        discover.onResponse(CALLER, "NOT_READY", TimeUnit.SECONDS.toNanos(20), null);
        assertThat(bucket("0.005")).isZero();
        assertThat(bucket("0.01")).isEqualTo(1);
        assertThat(bucket("10.0")).isEqualTo(1);
        assertThat(bucket("+Inf")).isEqualTo(2);
        assertThat(scrape().sum("registry_request_duration_seconds_sum")).isEqualTo(20.007);
    }

    @Test
    void aStreamIsCountedAndNotTimed() {
        calls.operation("grpc", "Watch").onStreamClosed(CALLER, CallMetricsRecorder.CANCELLED);
        assertThat(count("Watch", CallMetricsRecorder.CANCELLED)).isEqualTo(1);
        assertThat(scrape().names()).noneMatch(name -> name.startsWith("registry_request_duration"));
    }

    @Test
    void registersAnOperationOnceAndBeforeItsFirstRequest() {
        assertThat(scrape().names()).contains("registry_requests_total");
        calls.operation("grpc", "Discover").onResponse(CALLER, CallMetricsRecorder.OK, 1, null);
        discover.onResponse(CALLER, CallMetricsRecorder.OK, 1, null);
        assertThat(count("Discover", "OK")).isEqualTo(2);
    }

    @Test
    void aCancelledWatchAndAStaleDnsAnswerAreNoErrorsOfTheCaller() {
        calls.operation("grpc", "Watch").onStreamClosed(CALLER, CallMetricsRecorder.CANCELLED);
        calls.operation("dns", "A").onResponse(CALLER, "STALE", 1, null);
        discover.onResponse(CALLER, CallMetricsRecorder.CANCELLED, 1, null);

        assertThat(consumers.report("n1", ConsumerRange.REQUESTS).requests().rows())
                .extracting(row -> row.key().operation() + ' ' + row.errors() + row.error())
                .containsExactly("A 0", "Discover 1CANCELLED", "Watch 0");
    }

    @Test
    void logsARequestFromTheThresholdOnOneLine() {
        callerName = "jwt:a\"\nb";
        discover.onResponse(CALLER, "OK", SECOND_NANOS - 1, null);
        discover.onResponse(CALLER, "NOT_READY", SECOND_NANOS, null);

        assertThat(log)
                .containsExactly(
                        "Slow request: grpc Discover took 1000 ms, outcome=NOT_READY caller=\"jwt:a\\\"\\nb\" address=10.0.0.7");
    }

    @ParameterizedTest
    @CsvSource({
        "00-TRACE-SPAN-01, 00-TRACE-SPAN-01",
        "01-TRACE-SPAN-00-later fields, 01-TRACE-SPAN-00",
        "00-TRACE-SPAN-01-more,",
        "01-TRACE-SPAN-01x,",
        "ff-TRACE-SPAN-01,",
        "00-TRACE-SPAN-0A,",
        "00-TRACE-0000000000000000-01,",
        "00-00000000000000000000000000000000-SPAN-01,",
        "00-SPAN-SPAN-01,",
        "'',"
    })
    void logsOnlyAValidTraceparent(String header, String logged) {
        discover.onResponse(
                CALLER, "OK", SECOND_NANOS, header.replace("TRACE", TRACE).replace("SPAN", SPAN));

        assertThat(log.get(0).replace(TRACE, "TRACE").replace(SPAN, "SPAN"))
                .endsWith(logged == null ? "address=10.0.0.7" : " traceparent=" + logged);
    }

    @Test
    void theFirstLineAfterTheRateLimitCountsTheOmittedOnes() {
        for (int seconds = 1; seconds <= 25; seconds++) {
            discover.onResponse(CALLER, "OK", seconds * SECOND_NANOS, null);
        }
        clock.advance(Duration.ofMinutes(1));
        discover.onResponse(CALLER, "OK", 26 * SECOND_NANOS, null);

        assertThat(log).hasSize(11).last().asString().endsWith("(15 earlier slow requests were not logged)");
    }

    private double count(String operation, String outcome) {
        return scrape().sum("registry_requests_total", "door", "grpc", "operation", operation, "outcome", outcome);
    }

    private double bucket(String le) {
        return scrape().sum("registry_request_duration_seconds_bucket", "operation", "Discover", "le", le);
    }

    private MetricSamples scrape() {
        return MetricSamples.parse(new String(metrics.scrape("").body(), UTF_8));
    }
}
