package io.serviceregistry.node.boot;

import io.serviceregistry.node.api.operation.AdmissionControl;
import io.serviceregistry.node.api.operation.ConsistentViewProvider;
import io.serviceregistry.node.api.request.ReadConsistencyParameters.Level;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.boot.logging.StandardStreams;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.engine.InstanceChangeCounters;
import io.serviceregistry.node.engine.RegistryEngine;
import io.serviceregistry.node.feed.TopicWaiters;
import io.serviceregistry.node.lease.RenewalBatcher;
import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.net.limits.ClientBacklog;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.PortLimitKind;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.replication.ConsensusView.Role;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.node.replication.read.CoalescedReadBarrier;
import io.serviceregistry.node.replication.write.WritePath;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.watch.WatchCounters;
import io.serviceregistry.node.watch.WatchHub;
import io.serviceregistry.node.watch.WatchMessage.Resync.Reason;
import io.serviceregistry.proto.v1.NodeRole;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.Locale;
import java.util.OptionalLong;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Registers the counters and gauges of a node's components as metrics. */
final class NodeMetricsBinder {
    private static final double MILLIS = 1_000;

    private final NodeMetrics metrics;

    NodeMetricsBinder(NodeMetrics metrics) {
        this.metrics = metrics;
    }

    void bind(NodeComponents node) {
        ViewPublisher views = node.engine.state().views();
        bindStatus(node.self::status);
        metrics.gauge(MetricDefinition.READY, () -> flag(node.self.health().acceptsTraffic()));
        node.role.bindMetrics(metrics);
        bindTls(node.tls, node.clock);
        bindPorts(node.quotas);
        bindEngine(node.engine);
        bindLocksAndKeys(() -> views.current().image(), node.engine.state().topicWaiters());
        bindReads(node.reads, node.engine.barrier());
        bindAccess(node.auth, node.admission, views);
        bindResponses(node.responses);
        metrics.counter(MetricDefinition.LOG_DROPPED, StandardStreams::droppedLines);
        metrics.beforeEachScrape(new MirrorMetrics(metrics, node.mirrors)::refresh);
        metrics.gauge(
                MetricDefinition.FEDERATION_LIMIT_USAGE,
                () -> MirrorLimitUsage.of(
                        node.mirrors.status(),
                        views.current().federation().remotes(),
                        node.config.federation().maxInstances()));
    }

    /** Binds the metrics that come from the node's status. The status is read once per scrape, so that their values are consistent. */
    private void bindStatus(Supplier<StatusResponse> source) {
        StatusSnapshot status = new StatusSnapshot(source);
        metrics.beforeEachScrape(status::refresh);
        metrics.gauge(MetricDefinition.VERSION, () -> 1, "version", NodeVersion.CURRENT);
        for (Role role : Role.values()) {
            NodeRole reported = NodeRole.valueOf("NODE_ROLE_" + role);
            status.gauge(
                    MetricDefinition.RAFT_ROLE, now -> flag(now.getHeader().getRole() == reported), "role", tag(role));
        }
        status.gauge(MetricDefinition.RAFT_TERM, StatusResponse::getTerm);
        status.gauge(
                MetricDefinition.RAFT_LEADER_KNOWN,
                now -> flag(!now.getHeader().getLeaderId().isEmpty()));
        status.gauge(MetricDefinition.REVISION, now -> now.getHeader().getRevision());
        status.gauge(MetricDefinition.REGISTRY_TIME, now -> now.getHeader().getRegistryTimeMillis() / MILLIS);
        status.gauge(MetricDefinition.INSTANCES, StatusResponse::getInstances);
        status.gauge(MetricDefinition.LEASES, StatusResponse::getLeases);
        status.gauge(MetricDefinition.SERVICES, StatusResponse::getServices);
        status.gauge(MetricDefinition.AGREED_INDEX, StatusResponse::getAgreedIndex);
        status.gauge(MetricDefinition.COMPARED_INDEX, StatusResponse::getComparedIndex);
        status.gauge(MetricDefinition.DIVERGED, now -> flag(now.hasDivergence()));
        status.gauge(MetricDefinition.STORAGE_REPAIRING, now -> flag(now.getRepairing()));
        status.gauge(MetricDefinition.DISK_SLOW, now -> now.getDiskSlowMillis() / MILLIS);
        status.gauge(MetricDefinition.FEATURE_LEVEL, StatusResponse::getFeatureLevel);
        status.gauge(MetricDefinition.FEATURE_LEVEL_SUPPORTED, StatusResponse::getSupportedFeatureLevel);
        status.gauge(MetricDefinition.SNAPSHOT_INDEX, StatusResponse::getSnapshotIndex);
    }

    private void bindTls(NodeTls tls, Clock clock) {
        metrics.gauge(
                MetricDefinition.CERTIFICATE_EXPIRES,
                () -> tls.mode().acceptsTls()
                        ? (tls.status().expiresAtMillis() - clock.wallMillis()) / MILLIS
                        : Double.NaN);
        metrics.counter(MetricDefinition.TLS_FAILURES, tls.handshakes()::failures);
        metrics.counter(MetricDefinition.TLS_PLAINTEXT, tls.handshakes()::plaintextConnections);
    }

    private void bindAccess(AuthServices auth, AdmissionControl admission, ViewPublisher views) {
        metrics.gauge(
                MetricDefinition.ACCESS_CLOSED,
                () -> auth.effectiveAccess(views.current()).enforced() ? 1 : 0);
        metrics.counter(MetricDefinition.ANONYMOUS_CALLS, admission::anonymousCalls);
        metrics.counter(MetricDefinition.AUDIT_LOST, auth.audit()::lost);
    }

    private void bindPorts(PortQuotas quotas) {
        ClientBacklog backlog = quotas.clients().backlog();
        metrics.gauge(MetricDefinition.PORT_HANDSHAKES_QUEUED, backlog::queuedHandshakes);
        metrics.gauge(MetricDefinition.PORT_OVERLOADED, () -> backlog.isBehind() ? 1 : 0);
        for (ConnectionQuota quota : quotas.all()) {
            metrics.gauge(MetricDefinition.PORT_CONNECTIONS, quota::served, "port", quota.name());
            metrics.gauge(MetricDefinition.PORT_CAPACITY, quota.limits()::connections, "port", quota.name());
            for (PortLimitKind limit : PortLimitKind.values()) {
                metrics.counter(
                        MetricDefinition.PORT_REFUSALS,
                        () -> quota.rejections().count(limit),
                        "port",
                        quota.name(),
                        "limit",
                        limit.label());
            }
        }
    }

    private void bindEngine(RegistryEngine engine) {
        bindWrites(engine.writes(), engine.renewals(), engine.state().counts());
        bindWatches(engine.state().watches());
        ViewPublisher views = engine.state().views();
        // Counted from the state, because the node's status lists only a limited number of services in
        // self-preservation.
        metrics.gauge(
                MetricDefinition.SERVICES_HELD,
                () -> servicesInSelfPreservation(views.current().image()));
        metrics.gauge(
                MetricDefinition.SELF_PRESERVATION_REMAINING,
                () -> shortestPreservationSeconds(views.current().image()));
    }

    private void bindWrites(WritePath writes, RenewalBatcher renewals, InstanceChangeCounters changes) {
        for (WritePriority lane : WritePriority.values()) {
            metrics.gauge(MetricDefinition.LANE_DEPTH, () -> writes.depth(lane), "lane", tag(lane));
            metrics.counter(MetricDefinition.LANE_SHED, () -> writes.shed(lane), "lane", tag(lane));
        }
        metrics.counter(MetricDefinition.ENTRIES_PROPOSED, writes::entriesProposed);
        metrics.counter(MetricDefinition.COMMANDS_PROPOSED, writes::commandsProposed);
        for (ChangeReason reason : ChangeReason.values()) {
            metrics.counter(MetricDefinition.CHANGES, () -> changes.of(reason), "reason", tag(reason));
        }
        metrics.counter(
                MetricDefinition.EXPIRY_SUSPENDED,
                () -> writes.suspension().total().toSeconds());
        metrics.counter(MetricDefinition.LEASE_EXPIRIES, changes::leaseExpiries);
        metrics.counter(MetricDefinition.RENEWALS, renewals::renewals);
        metrics.counter(MetricDefinition.RENEWAL_BATCHES, renewals::batches);
        metrics.counter(MetricDefinition.RENEWALS_SHED, renewals::rejected);
    }

    private void bindLocksAndKeys(Supplier<StateImage> image, TopicWaiters waiters) {
        metrics.gauge(
                MetricDefinition.SESSIONS, () -> image.get().locks().sessions().size());
        metrics.gauge(
                MetricDefinition.LOCK_CLAIMS, () -> image.get().locks().claims().size());
        metrics.gauge(
                MetricDefinition.KV_KEYS, () -> image.get().keys().entries().size());
        metrics.gauge(
                MetricDefinition.KV_KEYS_LIMIT,
                () -> image.get().keys().scalars().limits().maxKeys());
        metrics.gauge(MetricDefinition.DATA_BYTES, () -> image.get().quotas().bytes());
        metrics.gauge(
                MetricDefinition.DATA_BYTES_LIMIT, () -> image.get().quotas().maxBytes());
        metrics.gauge(MetricDefinition.KV_BYTES, () -> image.get().keys().bytes());
        metrics.gauge(
                MetricDefinition.KV_BYTES_LIMIT,
                () -> image.get().keys().scalars().limits().maxBytes());
        metrics.gauge(MetricDefinition.LONG_POLLS, waiters::size);
        metrics.counter(MetricDefinition.LONG_POLL_WAKEUPS, waiters::wakeups);
    }

    private void bindReads(ConsistentViewProvider reads, CoalescedReadBarrier barrier) {
        for (Level level : Level.values()) {
            metrics.counter(MetricDefinition.READS, () -> reads.reads(level), "consistency", tag(level));
        }
        metrics.gauge(MetricDefinition.READS_WAITING, reads::waiting);
        metrics.counter(MetricDefinition.READ_BARRIERS, barrier::confirmedRounds);
        metrics.counter(MetricDefinition.READ_BARRIER_DOUBTS, barrier::retries);
        metrics.gauge(MetricDefinition.READ_AGE, () -> {
            OptionalLong ageMillis = barrier.ageMillis();
            return ageMillis.isPresent() ? ageMillis.getAsLong() / MILLIS : Double.NaN;
        });
    }

    private void bindResponses(ResponseMemoryPool budget) {
        metrics.gauge(MetricDefinition.RESPONSE_MEMORY, budget::usedBytes);
        metrics.gauge(MetricDefinition.RESPONSES_WAITING, budget::waiting);
        metrics.counter(MetricDefinition.RESPONSE_DISCONNECTS, budget::disconnects);
    }

    private void bindWatches(WatchHub watches) {
        metrics.gauge(MetricDefinition.WATCH_STREAMS, watches::open);
        metrics.gauge(MetricDefinition.WATCH_LAG, watches::maxLag);
        WatchCounters counts = watches.counts();
        metrics.counter(MetricDefinition.WATCH_RESPONSES, counts::sent);
        metrics.counter(MetricDefinition.WATCH_CUT, counts::dropped);
        for (Reason reason : Reason.values()) {
            metrics.counter(MetricDefinition.WATCH_RESYNCS, () -> counts.resyncs(reason), "reason", tag(reason));
        }
    }

    private static int servicesInSelfPreservation(StateImage image) {
        return image.preserved().size();
    }

    private static double shortestPreservationSeconds(StateImage image) {
        return image.preserved().values().stream()
                .mapToDouble(period -> Math.max(0, period.untilMillis() - image.timeMillis()) / MILLIS)
                .min()
                .orElse(Double.NaN);
    }

    private static double flag(boolean value) {
        return value ? 1 : 0;
    }

    static String tag(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }

    /** The node status as read at the start of the current scrape. */
    private final class StatusSnapshot {
        private final Supplier<StatusResponse> source;
        private volatile StatusResponse latest;

        StatusSnapshot(Supplier<StatusResponse> source) {
            this.source = source;
            this.latest = source.get();
        }

        void refresh() {
            latest = source.get();
        }

        void gauge(MetricDefinition metric, ToDoubleFunction<StatusResponse> value, String... tags) {
            metrics.gauge(metric, () -> value.applyAsDouble(latest), tags);
        }
    }
}
