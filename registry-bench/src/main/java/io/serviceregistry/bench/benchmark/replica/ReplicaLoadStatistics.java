package io.serviceregistry.bench.benchmark.replica;

import io.serviceregistry.bench.report.LatencyHistogram;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.peer.v1.ExchangeResponse;
import io.serviceregistry.proto.peer.v1.ForwardResponse;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts the outcomes of the simulated replicas' calls. Thread-safe. */
final class ReplicaLoadStatistics {
    final LongAdder renewed = new LongAdder();
    final LongAdder failedRenewals = new LongAdder();
    final LongAdder expired = new LongAdder();
    final LongAdder readRounds = new LongAdder();
    final LongAdder feedEntries = new LongAdder();
    final LongAdder imageBytes = new LongAdder();
    final LongAdder rejectedImages = new LongAdder();
    private final Map<String, Long> failures = new ConcurrentSkipListMap<>();
    private volatile LatencyHistogram latency = new LatencyHistogram("unused");

    /** Returns a new histogram, which gets the latency of each batch of renewals until the next call. */
    LatencyHistogram newRenewalLatency() {
        latency = new LatencyHistogram("renewals committed");
        return latency;
    }

    void recordRenewals(int leases, ExchangeResponse response, long nanos) {
        latency.record(nanos);
        ForwardResponse batch = response.getForward();
        Outcome outcome = batch.getOutcomesCount() == 0
                ? Outcome.getDefaultInstance()
                : batch.getOutcomes(0).getApplied().getOutcome();
        if (outcome.hasRenewed()) {
            renewed.add(leases);
            expired.add((long) outcome.getRenewed().getRecoveredCount()
                    + outcome.getRenewed().getUnknownCount());
        } else {
            failedRenewals.add(leases);
            recordFailure(
                    "renewal",
                    outcome.hasRejected() ? outcome : response.toBuilder().clearId());
        }
    }

    void recordFailure(String call, Object reason) {
        failures.merge(call + ": " + reason.toString().strip().replaceAll("\\s+", " "), 1L, Long::sum);
    }

    Map<String, Long> failures() {
        return new TreeMap<>(failures);
    }
}
