package io.serviceregistry.node.api.search;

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
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The services that call one service, and those that it calls, as derived from the consumer records of all nodes. It has only the calls
 * that the user could also find in the consumer lists. Building it reads these services, and no others.
 *
 * @param addresses the addresses of the callers that belong to no known service
 * @param wholeNamespaces the namespaces of which the service fetches all services, and so may call any
 * @param incompleteNodes the nodes whose records are missing or incomplete
 * @param truncated true if a node has recorded more calls than it reports
 */
public record CallGraph(
        List<Neighbor> callers,
        List<String> addresses,
        List<Neighbor> callees,
        List<String> wholeNamespaces,
        List<String> incompleteNodes,
        boolean truncated) {

    /**
     * A service at the other end of a call.
     *
     * @param cluster the remote cluster that has the service, or empty
     * @param byAddress true if no client reported a name, so that the call was attributed by an address
     * @param counts null if the service is in a remote cluster, or if the user may not discover it
     */
    public record Neighbor(
            ServiceKey key,
            String cluster,
            boolean byAddress,
            @Nullable HealthCounts counts) {}

    private record Id(ServiceKey key, String cluster) {
        static final Comparator<Id> ORDER = Comparator.comparing(Id::key).thenComparing(Id::cluster);
    }

    /** Merges the reports of the nodes. Must not run on an event loop. */
    public static CallGraph of(AuthorizedReadView from, ServiceKey service, List<NodeConsumerReport> reports) {
        Builder graph = new Builder(from, service);
        reports.forEach(graph::add);
        return graph.build();
    }

    private static final class Builder {
        private final AuthorizedReadView from;
        private final CatalogView view;
        private final ServiceKey service;
        private final CallerResolver resolver;

        // The values are true while all calls of a neighbor were attributed by an address.
        private final SortedMap<Id, Boolean> callers = new TreeMap<>(Id.ORDER);
        private final SortedMap<Id, Boolean> callees = new TreeMap<>(Id.ORDER);
        private final SortedSet<String> addresses = new TreeSet<>();
        private final SortedSet<String> wholeNamespaces = new TreeSet<>();
        private final List<String> incompleteNodes = new ArrayList<>();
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
            }
            if (calls != null) {
                truncated |= calls.truncated();
                calls.incoming().forEach(this::addIncoming);
                calls.outgoing().forEach(this::addOutgoing);
            }
        }

        private void addIncoming(ServiceCall call) {
            boolean byAddress = call.reportedService().isEmpty();
            // The services at an address are data of the catalog, whereas a reported name is part of the consumer list.
            Optional<ServiceKey> caller = resolver.findCaller(call)
                    .filter(key -> key.equals(service) || from.permissions().canDiscover(key));
            if (caller.isEmpty() && byAddress) {
                addresses.add(call.address());
                return;
            }
            ServiceKey key = caller.orElse(new ServiceKey(service.namespace(), call.reportedService()));
            if (!key.equals(service)) {
                callers.merge(new Id(key, ""), byAddress, Boolean::logicalAnd);
            }
        }

        private void addOutgoing(ServiceCall call) {
            if (!resolver.findCaller(call).equals(Optional.of(service))) {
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
                callees.merge(new Id(target, cluster), call.reportedService().isEmpty(), Boolean::logicalAnd);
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

        CallGraph build() {
            return new CallGraph(
                    neighbors(callers),
                    List.copyOf(addresses),
                    neighbors(callees),
                    List.copyOf(wholeNamespaces),
                    List.copyOf(incompleteNodes),
                    truncated);
        }

        private List<Neighbor> neighbors(SortedMap<Id, Boolean> found) {
            List<Neighbor> neighbors = new ArrayList<>();
            found.forEach((id, byAddress) -> neighbors.add(new Neighbor(id.key(), id.cluster(), byAddress, count(id))));
            return List.copyOf(neighbors);
        }

        private @Nullable HealthCounts count(Id id) {
            if (!id.cluster().isEmpty() || !from.permissions().canDiscover(id.key())) {
                return null;
            }
            HealthCounts counts = new HealthCounts();
            TrafficGroup.withStandby(view.instancesOf(id.key())).forEach(counts::add);
            return counts;
        }
    }
}
