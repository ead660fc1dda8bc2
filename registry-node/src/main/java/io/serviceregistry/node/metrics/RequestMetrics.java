package io.serviceregistry.node.metrics;

import io.micrometer.core.instrument.Timer;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.consumer.RecentRequests;
import io.serviceregistry.node.consumer.RequestCounts;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Records the number and duration of requests for all protocols, by operation and outcome. Also counts them by caller, and logs the slow ones. Thread-safe. */
public final class RequestMetrics implements CallMetricsRecorder {
    /** The outcomes other than OK with which a DNS query is answered. */
    private static final Set<String> DNS_ANSWERS = Set.of("STALE", "TRUNCATED", "FORWARDED");

    private record Key(String protocol, String operation) {}

    private final NodeMetrics metrics;
    private final Function<ApiCaller, String> callerNames;
    private final RecentRequests recent;
    private final SlowRequestLog slowLog;
    private final ConcurrentMap<Key, OperationRecorder> operations = new ConcurrentHashMap<>();

    public RequestMetrics(
            NodeMetrics metrics,
            Function<ApiCaller, String> callerNames,
            RecentRequests recent,
            SlowRequestLog slowLog) {
        this.metrics = metrics;
        this.callerNames = callerNames;
        this.recent = recent;
        this.slowLog = slowLog;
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
        public void onResponse(ApiCaller caller, String outcome, long nanos, @Nullable String traceparent) {
            count(outcome);
            timer().record(nanos, TimeUnit.NANOSECONDS);
            countCaller(caller, outcome);
            if (slowLog.isSlow(nanos)) {
                var request = new RequestCounts.Key(
                        callerNames.apply(caller),
                        ConsumerProtocol.ipAddress(caller.address()),
                        name.protocol(),
                        name.operation());
                slowLog.log(request, outcome, nanos, traceparent);
            }
        }

        @Override
        public void onStreamClosed(ApiCaller caller, String outcome) {
            count(outcome);
            countCaller(caller, outcome.equals(CANCELLED) ? OK : outcome); // a client ends a watch by cancelling it
        }

        @Override
        public void onStreamMessage(ApiCaller caller) {
            countCaller(caller, OK);
        }

        private void countCaller(ApiCaller caller, String outcome) {
            String error = outcome.equals(OK) || DNS_ANSWERS.contains(outcome) ? null : outcome;
            recent.count(callerNames.apply(caller), caller.address(), name.protocol(), name.operation(), error);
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
