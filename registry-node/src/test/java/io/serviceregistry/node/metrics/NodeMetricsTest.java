package io.serviceregistry.node.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.metrics.ScrapeResponse.Format;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeMetricsTest {
    private final NodeMetrics metrics = new NodeMetrics();

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void gaugesReportTheirCurrentValue() {
        AtomicLong term = new AtomicLong(3);
        metrics.gauge(MetricDefinition.RAFT_TERM, term::get);
        metrics.gauge(MetricDefinition.RAFT_ROLE, () -> 1, "role", "leader");
        assertThat(scrape().sum("registry_raft_term")).isEqualTo(3);
        term.set(4);
        System.gc(); // registered gauges must survive a garbage collection
        assertThat(scrape().sum("registry_raft_term")).isEqualTo(4);
        assertThat(scrape().sum("registry_raft_role", "role", "leader")).isEqualTo(1);
        assertThat(scrape().sum("registry_raft_role", "role", "follower")).isZero();
    }

    @Test
    void runsTheActionOnceBeforeEachScrape() {
        AtomicLong scrapes = new AtomicLong();
        metrics.beforeEachScrape(scrapes::incrementAndGet);
        metrics.gauge(MetricDefinition.RAFT_TERM, scrapes::get);
        metrics.gauge(MetricDefinition.REVISION, scrapes::get);
        assertThat(scrape().sum("registry_raft_term")).isEqualTo(1);
        assertThat(scrape().sum("registry_state_revision")).isEqualTo(2);
    }

    @Test
    void includesJvmAndProcessMetrics() {
        assertThat(scrape().names())
                .contains(
                        "jvm_memory_used_bytes",
                        "jvm_gc_memory_allocated_bytes_total",
                        "jvm_threads_live_threads",
                        "process_cpu_usage",
                        "process_start_time_seconds",
                        "process_files_open_files");
    }

    @Test
    void rejectsAMetricOfTheWrongKind() {
        assertThatThrownBy(() -> metrics.counter(MetricDefinition.RAFT_TERM, () -> 1))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("RAFT_TERM is a GAUGE");
    }

    @Test
    void negotiatesTheFormatFromTheAcceptHeader() {
        assertThat(Format.preferred("")).isEqualTo(Format.TEXT);
        assertThat(Format.preferred("*/*")).isEqualTo(Format.TEXT);
        assertThat(Format.preferred("text/html")).isEqualTo(Format.TEXT);
        assertThat(Format.preferred("application/openmetrics-text;q=0.1,text/plain;q=0.5"))
                .isEqualTo(Format.TEXT);
        assertThat(Format.preferred("application/openmetrics-text;q=0")).isEqualTo(Format.TEXT);
        assertThat(Format.preferred("application/openmetrics-text;version=1.0.0,"
                        + "application/openmetrics-text;version=0.0.1;q=0.75,text/plain;version=0.0.4;q=0.5,*/*;q=0.1"))
                .as("as Prometheus asks")
                .isEqualTo(Format.OPEN_METRICS);
    }

    private MetricSamples scrape() {
        return MetricSamples.parse(new String(metrics.scrape("").body(), UTF_8));
    }
}
