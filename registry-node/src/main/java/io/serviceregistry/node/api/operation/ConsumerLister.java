package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.search.CallGraph;
import io.serviceregistry.node.api.search.CallerResolver;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.PageSize;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.config.cluster.ClusterTopology;
import io.serviceregistry.node.consumer.ConsumerRange;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.consumer.ConsumerUsage;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.consumer.NodeConsumerReport.Coverage;
import io.serviceregistry.node.consumer.RequestCounts;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** Lists the consumers of a service, or the busiest callers, by merging the records of all nodes. Needs no quorum. Thread-safe and non-blocking. */
public final class ConsumerLister {
    /** Maximum number of listings in progress. Each uses a stream of the connections that also carry forwarded writes. */
    static final int MAX_CONCURRENT = 32;

    /** Maximum time to wait for a member. At most half of the caller's timeout is used, so that the response still arrives. */
    private static final Duration PEER_TIMEOUT = Duration.ofSeconds(2);

    /** Fetches the records of another node. Thread-safe and non-blocking. */
    public interface PeerReports {
        /** Requests a report. The future fails if the node does not respond within the timeout. */
        CompletableFuture<NodeConsumerReport> fetch(String nodeId, ConsumerRange range, Duration timeout);

        /** Returns the replicas, whose records are merged too. */
        default List<String> replicaIds() {
            return List.of();
        }
    }

    /**
     * A page of consumers, and the report of each member.
     *
     * @param registered true if the service has instances
     * @param homeCluster the remote cluster that is the home of the namespace, or empty
     * @param nextPageToken empty on the last page
     */
    public record Page(
            CatalogView view,
            List<ConsumerUsage> consumers,
            List<NodeConsumerReport> nodes,
            boolean registered,
            String homeCluster,
            String nextPageToken) {
        /** Returns true if no consumer of the whole retention period can be missing from this page. */
        public boolean isComplete() {
            return homeCluster.isEmpty()
                    && nodes.stream()
                            .allMatch(node -> node.coverage() == Coverage.COMPLETE
                                    && node.recordedMillis() >= ConsumerTracker.RETENTION.toMillis());
        }
    }

    /** The callers with the most requests, and the report of each node. */
    public record TopCallers(CatalogView view, RequestCounts counts, List<NodeConsumerReport> nodes) {}

    private final ClusterTopology cluster;
    private final String nodeId;
    private final AdmissionControl admission;
    private final PeerReports peers;
    private final Executor scans;
    private final Semaphore slots = new Semaphore(MAX_CONCURRENT);

    /** @param scans reads and merges the records, which takes too long for an event loop */
    public ConsumerLister(
            ClusterTopology cluster, String nodeId, AdmissionControl admission, PeerReports peers, Executor scans) {
        this.cluster = cluster;
        this.nodeId = nodeId;
        this.admission = admission;
        this.peers = peers;
        this.scans = scans;
    }

    /**
     * Returns a page of the consumers that this cluster has served, also if the namespace's home is another cluster.
     *
     * @param pageSize 0 for the default
     */
    public CompletableFuture<Page> page(ApiCaller caller, ServiceKey service, long pageSize, String pageToken) {
        ServiceKey key = InstanceValidator.service("", service);
        int size = PageSize.of(pageSize);
        PageTokenCodec tokens = PageTokenCodec.ofConsumers(cluster.id(), key);
        ConsumerRange range = new ConsumerRange(key, pageToken.isEmpty() ? "" : tokens.decode(pageToken), size + 1);
        return query(caller, AccessScope.of(key), () -> range, (ticket, reports) -> merge(key, reports, size, tokens));
    }

    /** Returns the services that call a service, and those that it calls. */
    public CompletableFuture<CallGraph> calls(ApiCaller caller, ServiceKey service, long wallMillis) {
        ServiceKey key = InstanceValidator.service("", service);
        return query(
                caller,
                AccessScope.of(key),
                () -> ConsumerRange.ofCalls(key, new CallerResolver(admission.view()).ownAddresses(key)),
                (ticket, reports) ->
                        CallGraph.of(AuthorizedReadView.of(admission.view(), ticket), key, reports, wallMillis));
    }

    /** Returns the callers with the most requests. A {@code maxRows} of 0 selects the default. */
    public CompletableFuture<TopCallers> topCallers(ApiCaller caller, long maxRows) {
        int rows = PageSize.of(FieldValidator.number("max_callers", maxRows, 0, RequestCounts.MAX_ROWS));
        return query(caller, AccessScope.EVERYTHING, () -> ConsumerRange.REQUESTS, (ticket, reports) -> {
            List<RequestCounts> counts = reports.stream()
                    .map(NodeConsumerReport::requests)
                    .filter(Objects::nonNull)
                    .toList();
            // A node of release 1.3.0 responds with an empty list of consumers.
            List<NodeConsumerReport> nodes = reports.stream()
                    .map(node -> node.requests() != null || node.coverage() == Coverage.UNREACHABLE
                            ? node
                            : NodeConsumerReport.missing(node.nodeId(), Coverage.UNSUPPORTED))
                    .toList();
            return new TopCallers(admission.view(), RequestCounts.sum(counts, rows), nodes);
        });
    }

    private <T> CompletableFuture<T> query(
            ApiCaller caller,
            AccessScope scope,
            Supplier<ConsumerRange> range,
            BiFunction<AdmittedRequest, List<NodeConsumerReport>, T> merge) {
        // The history also reveals the names and addresses of callers, so the same permission applies.
        AdmittedRequest ticket = admission
                .admit(caller, ApiRequestKind.LOOK, RequiredPermission.toReadHistory(scope))
                .ignoringHomes();
        return admission.authorizeLocally(ticket).thenCompose(allowed -> {
            if (!slots.tryAcquire()) {
                throw new TooManyWaitingReadsException(MAX_CONCURRENT);
            }
            return CompletableFuture.completedFuture(range)
                    .thenComposeAsync(wanted -> collect(ticket, wanted.get()), scans)
                    .thenApplyAsync(reports -> merge.apply(ticket, reports), scans)
                    .whenComplete((result, failure) -> slots.release());
        });
    }

    private CompletableFuture<List<NodeConsumerReport>> collect(AdmittedRequest ticket, ConsumerRange range) {
        Duration timeout =
                ticket.caller().timeoutAtMost(PEER_TIMEOUT.multipliedBy(2)).dividedBy(2);
        Map<String, CompletableFuture<NodeConsumerReport>> reports = new TreeMap<>();
        List<String> ids = new ArrayList<>(peers.replicaIds());
        cluster.members().forEach(member -> ids.add(member.id()));
        for (String id : ids) {
            if (!id.equals(nodeId)) {
                reports.put(
                        id,
                        peers.fetch(id, range, timeout)
                                .exceptionally(failure -> NodeConsumerReport.missing(id, Coverage.UNREACHABLE)));
            }
        }
        reports.put(nodeId, CompletableFuture.completedFuture(ticket.consumers().report(nodeId, range)));
        return CompletableFuture.allOf(reports.values().toArray(CompletableFuture<?>[]::new))
                .thenApply(done ->
                        reports.values().stream().map(CompletableFuture::join).toList());
    }

    private Page merge(ServiceKey service, List<NodeConsumerReport> reports, int size, PageTokenCodec tokens) {
        Map<String, ConsumerUsage> merged = new TreeMap<>();
        for (NodeConsumerReport report : reports) {
            report.consumers().forEach(row -> merged.merge(row.sortKey(), row, ConsumerUsage::plus));
        }
        List<ConsumerUsage> rows = merged.values().stream().limit(size).toList();
        CatalogView view = admission.view();
        return new Page(
                view,
                rows,
                reports,
                view.sizeOf(service) > 0,
                view.federation()
                        .homeOf(service.namespace())
                        .map(RemoteCluster::name)
                        .orElse(""),
                merged.size() > size ? tokens.after(rows.get(size - 1).sortKey()) : "");
    }
}
