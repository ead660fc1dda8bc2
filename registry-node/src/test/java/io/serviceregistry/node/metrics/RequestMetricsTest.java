package io.serviceregistry.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.net.listener.CallMetricsRecorder;
import io.serviceregistry.node.net.listener.CallMetricsRecorder.OperationRecorder;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestMetricsTest {
    private final NodeMetrics metrics = new NodeMetrics();
    private final RequestMetrics calls = new RequestMetrics(metrics);
    private final OperationRecorder discover = calls.operation("grpc", "Discover");

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void countsRequestsByOutcome() {
        discover.onResponse(CallMetricsRecorder.OK, 1);
        discover.onResponse(CallMetricsRecorder.OK, 1);
        discover.onResponse("NOT_READY", 1);
        assertThat(count("Discover", "OK")).isEqualTo(2);
        assertThat(count("Discover", "NOT_READY")).isEqualTo(1);
        assertThat(count("Register", "OK")).isZero();
    }

    @Test
    void recordsDurationsInHistogramBuckets() {
        discover.onResponse(CallMetricsRecorder.OK, TimeUnit.MILLISECONDS.toNanos(7));
        discover.onResponse("NOT_READY", TimeUnit.SECONDS.toNanos(20));
        assertThat(bucket("0.005")).isZero();
        assertThat(bucket("0.01")).isEqualTo(1);
        assertThat(bucket("10.0")).isEqualTo(1);
        assertThat(bucket("+Inf")).isEqualTo(2);
        assertThat(scrape().sum("registry_request_duration_seconds_sum")).isEqualTo(20.007);
    }

    @Test
    void aStreamIsCountedAndNotTimed() {
        calls.operation("grpc", "Watch").onStreamClosed(CallMetricsRecorder.CANCELLED);
        assertThat(count("Watch", CallMetricsRecorder.CANCELLED)).isEqualTo(1);
        assertThat(scrape().names()).noneMatch(name -> name.startsWith("registry_request_duration"));
    }

    @Test
    void registersAnOperationOnceAndBeforeItsFirstRequest() {
        assertThat(scrape().names()).contains("registry_requests_total");
        calls.operation("grpc", "Discover").onResponse(CallMetricsRecorder.OK, 1);
        discover.onResponse(CallMetricsRecorder.OK, 1);
        assertThat(count("Discover", "OK")).isEqualTo(2);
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
