package io.serviceregistry.node.boot;

import static io.serviceregistry.node.boot.NodeMetricsBinder.tag;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.health.HealthCheckCounters;
import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.net.limits.PortLimits;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.storage.file.StorageRepairRecorder;

/** Registers the metrics that only a voter has. */
record VoterMetricsBinder(NodeMetrics metrics) {
    private static final double MILLIS = 1_000;
    private static final double NANOS = 1_000_000_000;

    void bind(VoterComponents voter) {
        metrics.gauge(MetricDefinition.REJECTED_NODES, voter.identities::rejectedNodes);
        metrics.gauge(MetricDefinition.IS_REPLICA, () -> 0);
        new ReplicaMetrics(metrics, voter.replicas).bind();
        bindRaft(voter.raft, voter.resources.state.views());
        bindRepairs(voter.resources.directory.repairs(), voter.raft.repairs());
        bindChecks(voter.checks.counts(), PortLimits.filesForProbes(voter.resources.config));
    }

    private void bindRepairs(StorageRepairRecorder ofDirectory, StorageRepairRecorder ofRaft) {
        for (StorageRepairRecorder.Kind kind : StorageRepairRecorder.Kind.values()) {
            metrics.counter(
                    MetricDefinition.STORAGE_REPAIRS,
                    () -> ofDirectory.count(kind) + ofRaft.count(kind),
                    "kind",
                    kind.label());
        }
    }

    private void bindChecks(HealthCheckCounters counts, int probeLimit) {
        for (CheckStatus status : CheckStatus.values()) {
            metrics.gauge(MetricDefinition.CHECKS, counts.checks(status)::sum, "status", tag(status));
        }
        metrics.gauge(MetricDefinition.CHECKS_OWNED, counts.owned()::sum);
        metrics.counter(MetricDefinition.CHECK_PROBES, counts.probes().started()::sum);
        metrics.gauge(MetricDefinition.CHECK_PROBE_LIMIT, () -> probeLimit);
        metrics.gauge(MetricDefinition.CHECK_PROBES_QUEUED, counts.probes().queued()::sum);
        metrics.counter(MetricDefinition.CHECK_PROBES_LATE, counts.probes().late()::sum);
        for (HealthCheckCounters.ConfirmationResult opinion : HealthCheckCounters.ConfirmationResult.values()) {
            metrics.counter(
                    MetricDefinition.CHECK_OPINIONS, counts.confirmations(opinion)::sum, "outcome", tag(opinion));
        }
    }

    private void bindRaft(RatisNode raft, ViewPublisher views) {
        ConsensusView consensus = raft.consensus();
        metrics.gauge(MetricDefinition.RAFT_VOTERS, () -> raft.voters().size());
        metrics.gauge(
                MetricDefinition.RAFT_STALLED_MEMBERS,
                () -> raft.stalledMembers().size());
        metrics.counter(MetricDefinition.RAFT_STREAM_REPLACEMENTS, raft::replacedStreams);
        metrics.gauge(MetricDefinition.RAFT_COMMIT_INDEX, consensus::commitIndex);
        metrics.gauge(MetricDefinition.RAFT_APPLIED_INDEX, consensus::appliedIndex);
        // Reads the applied index first, so that entries applied between the two reads cannot make the lag negative.
        metrics.gauge(MetricDefinition.RAFT_APPLY_LAG, () -> {
            long applied = consensus.appliedIndex();
            return Math.max(0, consensus.commitIndex() - applied);
        });
        metrics.gauge(MetricDefinition.SNAPSHOT_AGE, () -> {
            long snapshot = raft.snapshotTimeMillis();
            return Math.max(0, views.current().image().timeMillis() - snapshot) / MILLIS;
        });
        metrics.gauge(MetricDefinition.SNAPSHOT_DURATION, () -> raft.snapshotNanos() / NANOS);
    }
}
