package io.serviceregistry.node.boot;

import io.serviceregistry.node.auth.Auth;
import io.serviceregistry.node.checks.CheckCounts;
import io.serviceregistry.node.connection.ConnectionRoom;
import io.serviceregistry.node.connection.Limit;
import io.serviceregistry.node.connection.ResponseBudget;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.core.model.ChangeReason;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.metrics.Metric;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.raft.RatisNode;
import io.serviceregistry.node.replica.ChangeCounts;
import io.serviceregistry.node.replica.Replica;
import io.serviceregistry.node.replication.CoalescedReadBarrier;
import io.serviceregistry.node.replication.ConsensusView;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.Lane;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.replication.WritePath;
import io.serviceregistry.node.service.AdmissionControl;
import io.serviceregistry.node.service.NodeStatus;
import io.serviceregistry.node.service.ReadConsistency;
import io.serviceregistry.node.service.ReadOptions.Level;
import io.serviceregistry.node.storage.Repairs;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.tls.Tls;
import io.serviceregistry.node.watch.WatchContent.Resync.Reason;
import io.serviceregistry.node.watch.WatchCounts;
import io.serviceregistry.node.watch.WatchHub;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Registers the counters and gauges of a node's components as metrics. */
final class NodeMeters {
    private static final double MILLIS = 1_000;
    private static final double NANOS = 1_000_000_000;

    private final NodeMetrics metrics;

    NodeMeters(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    /** Binds the metrics that come from the node's status. The status is read once per scrape, so that their values are consistent. */
    void bindStatus(Supplier<NodeStatus> source) {
        StatusAtScrape status = new StatusAtScrape(source);
        metrics.beforeEachScrape(status::take);
        metrics.gauge(Metric.VERSION, () -> 1, "version", Version.CURRENT);
        status.gauge(Metric.READY, now -> flag(now.ready()));
        for (Role role : Role.values()) {
            status.gauge(Metric.RAFT_ROLE, now -> flag(now.role() == role), "role", tag(role));
        }
        status.gauge(Metric.RAFT_TERM, NodeStatus::term);
        status.gauge(Metric.RAFT_LEADER_KNOWN, now -> flag(!now.leaderId().isEmpty()));
        status.gauge(Metric.REVISION, now -> now.state().revision());
        status.gauge(Metric.REGISTRY_TIME, now -> now.state().timeMillis() / MILLIS);
        status.gauge(Metric.INSTANCES, NodeStatus::instances);
        status.gauge(Metric.LEASES, NodeStatus::leases);
        status.gauge(Metric.SERVICES, NodeStatus::services);
        status.gauge(Metric.AGREED_INDEX, now -> now.agreement().agreedIndex());
        status.gauge(Metric.COMPARED_INDEX, now -> now.agreement().comparedIndex());
        status.gauge(Metric.DIVERGED, now -> flag(now.agreement().divergence().isPresent()));
        status.gauge(Metric.STORAGE_REPAIRING, now -> flag(now.repairing()));
        status.gauge(Metric.DISK_SLOW, now -> now.diskSlowMillis() / MILLIS);
        status.gauge(Metric.FEATURE_LEVEL, NodeStatus::featureLevel);
        status.gauge(Metric.FEATURE_LEVEL_SUPPORTED, NodeStatus::supportedFeatureLevel);
        status.gauge(Metric.SNAPSHOT_INDEX, NodeStatus::snapshotIndex);
    }

    void bindRepairs(Repairs ofDirectory, Repairs ofRaft) {
        for (Repairs.Kind kind : Repairs.Kind.values()) {
            metrics.counter(
                    Metric.STORAGE_REPAIRS, () -> ofDirectory.count(kind) + ofRaft.count(kind), "kind", kind.label());
        }
    }

    void bindTls(Tls tls, Clock clock) {
        metrics.gauge(
                Metric.CERTIFICATE_EXPIRES,
                () -> tls.mode().takesTls()
                        ? (tls.status().expiresAtMillis() - clock.wallMillis()) / MILLIS
                        : Double.NaN);
        metrics.counter(Metric.TLS_FAILURES, tls.handshakes()::failures);
        metrics.counter(Metric.TLS_PLAINTEXT, tls.handshakes()::inPlaintext);
    }

    void bindAccess(Auth auth, AdmissionControl gate, Views views) {
        metrics.gauge(Metric.ACCESS_CLOSED, () -> auth.inForce(views.current()).closed() ? 1 : 0);
        metrics.counter(Metric.ANONYMOUS_CALLS, gate::anonymousCalls);
        metrics.counter(Metric.AUDIT_LOST, auth.audit()::lost);
    }

    void bindRooms(Rooms rooms) {
        for (ConnectionRoom room : rooms.all()) {
            metrics.gauge(Metric.PORT_CONNECTIONS, room::served, "port", room.name());
            metrics.gauge(Metric.PORT_CAPACITY, room.limits()::connections, "port", room.name());
            for (Limit limit : Limit.values()) {
                metrics.counter(
                        Metric.PORT_REFUSALS,
                        () -> room.refusals().count(limit),
                        "port",
                        room.name(),
                        "limit",
                        limit.label());
            }
        }
    }

    void bindChecks(CheckCounts counts) {
        for (CheckStatus status : CheckStatus.values()) {
            metrics.gauge(Metric.CHECKS, counts.checks(status)::sum, "status", tag(status));
        }
        metrics.gauge(Metric.CHECKS_OWNED, counts.owned()::sum);
        metrics.counter(Metric.CHECK_PROBES, counts.probes()::sum);
        for (CheckCounts.Opinion opinion : CheckCounts.Opinion.values()) {
            metrics.counter(Metric.CHECK_OPINIONS, counts.opinions(opinion)::sum, "outcome", tag(opinion));
        }
    }

    void bindRaft(RatisNode raft, Views views) {
        ConsensusView consensus = raft.consensus();
        metrics.gauge(Metric.RAFT_COMMIT_INDEX, consensus::commitIndex);
        metrics.gauge(Metric.RAFT_APPLIED_INDEX, consensus::appliedIndex);
        // Reads the applied index first, so that entries applied between the two reads cannot make the lag negative.
        metrics.gauge(Metric.RAFT_APPLY_LAG, () -> {
            long applied = consensus.appliedIndex();
            return Math.max(0, consensus.commitIndex() - applied);
        });
        metrics.gauge(Metric.SNAPSHOT_AGE, () -> {
            long snapshot = raft.snapshotTimeMillis();
            return Math.max(0, views.current().image().timeMillis() - snapshot) / MILLIS;
        });
        metrics.gauge(Metric.SNAPSHOT_DURATION, () -> raft.snapshotNanos() / NANOS);
    }

    void bindReplica(Replica replica) {
        bindWrites(replica.writes(), replica.renewals(), replica.state().counts());
        bindWatches(replica.state().watches());
        Views views = replica.state().views();
        // Counted from the state, because the node's status lists only a limited number of services in
        // self-preservation.
        metrics.gauge(Metric.SERVICES_HELD, () -> held(views.current().image()));
    }

    private void bindWrites(WritePath writes, RenewalBatcher renewals, ChangeCounts changes) {
        for (Lane lane : Lane.values()) {
            metrics.gauge(Metric.LANE_DEPTH, () -> writes.depth(lane), "lane", tag(lane));
            metrics.counter(Metric.LANE_SHED, () -> writes.shed(lane), "lane", tag(lane));
        }
        metrics.counter(Metric.ENTRIES_PROPOSED, writes::entriesProposed);
        metrics.counter(Metric.COMMANDS_PROPOSED, writes::commandsProposed);
        for (ChangeReason reason : ChangeReason.values()) {
            metrics.counter(Metric.CHANGES, () -> changes.of(reason), "reason", tag(reason));
        }
        metrics.counter(Metric.RENEWALS, renewals::renewals);
        metrics.counter(Metric.RENEWAL_BATCHES, renewals::batches);
        metrics.counter(Metric.RENEWALS_SHED, renewals::refused);
    }

    void bindReads(ReadConsistency reads, CoalescedReadBarrier barrier) {
        for (Level level : Level.values()) {
            metrics.counter(Metric.READS, () -> reads.reads(level), "consistency", tag(level));
        }
        metrics.gauge(Metric.READS_WAITING, reads::waiting);
        metrics.counter(Metric.READ_BARRIERS, barrier::confirmedRounds);
        metrics.counter(Metric.READ_BARRIER_DOUBTS, barrier::doubts);
        metrics.gauge(Metric.READ_AGE, () -> {
            OptionalLong ageMillis = barrier.ageMillis();
            return ageMillis.isPresent() ? ageMillis.getAsLong() / MILLIS : Double.NaN;
        });
    }

    void bindResponses(ResponseBudget budget) {
        metrics.gauge(Metric.RESPONSE_MEMORY, budget::usedBytes);
        metrics.gauge(Metric.RESPONSES_WAITING, budget::waiting);
        metrics.counter(Metric.RESPONSE_DISCONNECTS, budget::disconnects);
    }

    private void bindWatches(WatchHub watches) {
        metrics.gauge(Metric.WATCH_STREAMS, watches::open);
        metrics.gauge(Metric.WATCH_LAG, watches::worstLag);
        WatchCounts counts = watches.counts();
        metrics.counter(Metric.WATCH_RESPONSES, counts::sent);
        metrics.counter(Metric.WATCH_CUT, counts::cut);
        for (Reason reason : Reason.values()) {
            metrics.counter(Metric.WATCH_RESYNCS, () -> counts.resyncs(reason), "reason", tag(reason));
        }
    }

    private static int held(StateImage image) {
        return image.holds().size();
    }

    private static double flag(boolean value) {
        return value ? 1 : 0;
    }

    private static String tag(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** The node status as read at the start of the current scrape. */
    private final class StatusAtScrape {
        private final Supplier<NodeStatus> source;
        private volatile NodeStatus latest;

        StatusAtScrape(Supplier<NodeStatus> source) {
            this.source = source;
            this.latest = source.get();
        }

        void take() {
            latest = source.get();
        }

        void gauge(Metric metric, ToDoubleFunction<NodeStatus> value, String... tags) {
            metrics.gauge(metric, () -> value.applyAsDouble(latest), tags);
        }
    }
}
