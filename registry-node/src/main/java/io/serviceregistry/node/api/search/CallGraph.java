package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.incident.HistoryIndex;
import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.api.search.CallerResolver.Caller;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CaseInsensitiveServiceFinder;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.consumer.NodeConsumerReport;
import io.serviceregistry.node.consumer.NodeConsumerReport.Coverage;
import io.serviceregistry.node.consumer.ServiceCall;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The services that call one service, and those that it calls, as derived from the consumer records of all nodes. It has only the calls
 * that the user could also find in the consumer lists. Building it reads the instances of these services, and no others.
 *
 * @param addresses the addresses of the callers that belong to no known service
 * @param wholeNamespaces the namespaces of which the service fetches all services, and so may call any
 * @param incompleteNodes the nodes whose records are missing or incomplete
 * @param restartedNodes the other nodes whose records cover less than the retention period, with the milliseconds that they cover
 * @param truncated true if a node has recorded more calls than it reports
 */
public record CallGraph(
        List<Neighbor> callers,
        List<String> addresses,
        List<Neighbor> callees,
        List<String> wholeNamespaces,
        List<String> incompleteNodes,
        SortedMap<String, Long> restartedNodes,
        boolean truncated) {

    /** The part of a caller's identity that was guessed, the most certain first. */
    public enum Guess {
        NONE,
        /** The client reported a name, which only one namespace has. */
        NAMESPACE,
        /** The client reported no name, and only one service has its address. */
        ADDRESS
    }

    /**
     * A service at the other end of a call.
     *
     * @param cluster the remote cluster that has the service, or empty
     * @param guess that of the most certain call
     * @param counts null if the service is in a remote cluster, or if the user may not discover it
     * @param lost the number of instances that it has lost in the last hour
     * @param unregistered true if it has no instances and has not recently lost its last one, like a job that never registers
     */
    public record Neighbor(
            ServiceKey key,
            String cluster,
            Guess guess,
            @Nullable HealthCounts counts,
            int lost,
            boolean unregistered) {}

    private static final BinaryOperator<Guess> MOST_CERTAIN = BinaryOperator.minBy(Comparator.naturalOrder());

    private record Id(ServiceKey key, String cluster) {
        static final Comparator<Id> ORDER = Comparator.comparing(Id::key).thenComparing(Id::cluster);
    }

    /** Merges the reports of the nodes. Must not run on an event loop. */
    public static CallGraph of(
            AuthorizedReadView from, ServiceKey service, List<NodeConsumerReport> reports, long wallMillis) {
        Builder graph = new Builder(from, service);
        reports.forEach(graph::add);
        return graph.build(wallMillis);
    }

    private static final class Builder {
        private final AuthorizedReadView from;
        private final CatalogView view;
        private final ServiceKey service;
        private final CallerResolver resolver;

        private final SortedMap<Id, Guess> callers = new TreeMap<>(Id.ORDER);
        private final SortedMap<Id, Guess> callees = new TreeMap<>(Id.ORDER);
        private final SortedSet<String> addresses = new TreeSet<>();
        private final SortedSet<String> wholeNamespaces = new TreeSet<>();
        private final List<String> incompleteNodes = new ArrayList<>();
        private final SortedMap<String, Long> restartedNodes = new TreeMap<>();
        private boolean truncated;

        Builder(AuthorizedReadView from, ServiceKey service) {
            this.from = from;
            this.view = from.view();
            this.service = service;
            this.resolver = new CallerResolver(view);
        }

        void add(NodeConsumerReport report) {
            ServiceCall.Report calls = report.calls();
            if (calls == null || report.coverage() != Coverage.COMPLETE) {
                incompleteNodes.add(report.nodeId());
            } else if (report.recordedMillis() < ConsumerTracker.RETENTION.toMillis()) {
                restartedNodes.put(report.nodeId(), report.recordedMillis());
            }
            if (calls != null) {
                truncated |= calls.truncated();
                calls.incoming().forEach(this::addIncoming);
                calls.outgoing().forEach(this::addOutgoing);
            }
        }

        private void addIncoming(ServiceCall call) {
            // The services at an address are data of the catalog, whereas a reported name is part of the consumer list.
            Optional<Caller> found = resolver.findCaller(call)
                    .filter(each ->
                            each.key().equals(service) || from.permissions().canDiscover(each.key()));
            if (found.isEmpty() && call.reportedService().isEmpty()) {
                addresses.add(call.address());
                return;
            }
            Caller caller =
                    found.orElse(new Caller(new ServiceKey(service.namespace(), call.reportedService()), Guess.NONE));
            if (!caller.key().equals(service)) {
                callers.merge(new Id(caller.key(), ""), caller.guess(), MOST_CERTAIN);
            }
        }

        private void addOutgoing(ServiceCall call) {
            Caller caller = resolver.findCaller(call).orElse(null);
            if (caller == null || !caller.key().equals(service)) {
                return;
            }
            String namespace = call.target().namespace();
            if (call.target().service().equals(ConsumerTracker.ALL_SERVICES)) {
                if (mayListConsumers(AccessScope.anyServiceIn(namespace))) {
                    wholeNamespaces.add(call.cluster().isEmpty() ? namespace : call.cluster() + '/' + namespace);
                }
                return;
            }
            String cluster = call.cluster().isEmpty()
                    ? view.federation()
                            .homeOf(namespace)
                            .map(RemoteCluster::name)
                            .orElse("")
                    : call.cluster();
            ServiceKey target = cluster.isEmpty() ? registeredSpelling(call.target()) : call.target();
            if (!(cluster.isEmpty() && target.equals(service)) && mayListConsumers(AccessScope.of(target))) {
                callees.merge(new Id(target, cluster), caller.guess(), MOST_CERTAIN);
            }
        }

        /** The reads of protocols that ignore case are recorded in lower case. */
        private ServiceKey registeredSpelling(ServiceKey key) {
            return view.sizeOf(key) > 0
                    ? key
                    : CaseInsensitiveServiceFinder.of(key, view).stream()
                            .filter(from.permissions()::canDiscover)
                            .findFirst()
                            .orElse(key);
        }

        private boolean mayListConsumers(AccessScope scope) {
            return from.permissions().allows(RequiredPermission.toReadHistory(scope));
        }

        CallGraph build(long wallMillis) {
            Map<ServiceKey, Long> losses = LostInstance.listIn(view, wallMillis).stream()
                    .collect(Collectors.groupingBy(each -> each.key().service(), Collectors.counting()));
            return new CallGraph(
                    neighbors(callers, losses, wallMillis),
                    List.copyOf(addresses),
                    neighbors(callees, losses, wallMillis),
                    List.copyOf(wholeNamespaces),
                    List.copyOf(incompleteNodes),
                    Collections.unmodifiableSortedMap(restartedNodes),
                    truncated);
        }

        private List<Neighbor> neighbors(SortedMap<Id, Guess> found, Map<ServiceKey, Long> losses, long wallMillis) {
            return found.entrySet().stream()
                    .map(each -> neighbor(each.getKey(), each.getValue(), losses, wallMillis))
                    .toList();
        }

        private Neighbor neighbor(Id id, Guess guess, Map<ServiceKey, Long> losses, long wallMillis) {
            ServiceKey key = id.key();
            if (!id.cluster().isEmpty() || !from.permissions().canDiscover(key)) {
                return new Neighbor(key, id.cluster(), guess, null, 0, false);
            }
            HealthCounts counts = new HealthCounts();
            TrafficGroup.withStandby(view.instancesOf(key)).forEach(counts::add);
            HistoryIndex.Changes changes = HistoryIndex.of(view).services().get(key);
            boolean emptied = changes != null
                    && UnavailableService.findRemovalCause(view, changes, wallMillis)
                            .isPresent();
            return new Neighbor(
                    key, "", guess, counts, losses.getOrDefault(key, 0L).intValue(), counts.total() == 0 && !emptied);
        }
    }
}
