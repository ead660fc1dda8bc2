package io.serviceregistry.node.metrics;

import io.micrometer.core.instrument.Timer;
import io.serviceregistry.node.net.listener.CallMetricsRecorder;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;

/** Records the number and duration of requests for all protocols, by operation and outcome. Thread-safe. */
public final class RequestMetrics implements CallMetricsRecorder {
    private record Key(String protocol, String operation) {}

    private final NodeMetrics metrics;
    private final ConcurrentMap<Key, OperationRecorder> operations = new ConcurrentHashMap<>();

    public RequestMetrics(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    @Override
    public OperationRecorder operation(String protocol, String operation) {
        return operations.computeIfAbsent(new Key(protocol, operation), OperationMeters::new);
    }

    private final class OperationMeters implements OperationRecorder {
        private final Key name;
        private final LongAdder ok;
        private final ConcurrentMap<String, LongAdder> others = new ConcurrentHashMap<>();
        private volatile @Nullable Timer timer;

        OperationMeters(Key name) {
            this.name = name;
            this.ok = newCounter(OK);
        }

        @Override
        public void onResponse(String outcome, long nanos) {
            count(outcome);
            timer().record(nanos, TimeUnit.NANOSECONDS);
        }

        @Override
        public void onStreamClosed(String outcome) {
            count(outcome);
        }

        private void count(String outcome) {
            (outcome.equals(OK) ? ok : others.computeIfAbsent(outcome, this::newCounter)).increment();
        }

        private LongAdder newCounter(String outcome) {
            LongAdder count = new LongAdder();
            String[] tags = {"door", name.protocol(), "operation", name.operation(), "outcome", outcome};
            metrics.counter(MetricDefinition.REQUESTS, count::sum, tags);
            return count;
        }

        /** Returns the timer, creating it on first use: many operations are never called, and a histogram adds over a dozen time series. */
        private Timer timer() {
            Timer known = timer;
            if (known == null) {
                known = metrics.timer(
                        MetricDefinition.REQUEST_TIME, "door", name.protocol(), "operation", name.operation());
                timer = known;
            }
            return known;
        }
    }
}
