package io.serviceregistry.node.protocol.consul;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.consul.catalog.AuthorizedConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalog;
import io.serviceregistry.node.protocol.consul.catalog.FailingChecks;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Selects the node records and instances whose checks {@code health/state} reads for one caller, in the order of the response. */
record ConsulCheckOwners(AuthorizedConsulCatalog authorized, Stream<InstanceView> servers) {
    /** Returns all that the caller may discover. */
    Stream<InstanceView> all() {
        CatalogView view = authorized.catalog().view();
        return discoverable(
                authorized.catalog().storedNodes().values().stream(),
                view.serviceKeys(authorized.catalog().namespace()).flatMap(key -> withTrafficRule(view, key)));
    }

    /** Returns at least those that have a check in a state other than {@code passing}, without reading healthy services. */
    Stream<InstanceView> failing(String state) {
        ConsulCatalog catalog = authorized.catalog();
        CatalogView view = catalog.view();
        FailingChecks.InState failing = catalog.failingChecks().in(state);
        SortedSet<InstanceKey> keys = new TreeSet<>(catalog.failingChecks().preserved());
        keys.addAll(failing.instances());
        failing.nodes().forEach(node -> keys.addAll(catalog.indexes().byNode().get(node)));
        Stream<InstanceView> instances = keys.stream()
                .collect(Collectors.groupingBy(InstanceKey::service, TreeMap::new, Collectors.toList()))
                .entrySet()
                .stream()
                .flatMap(service -> view.isPreserved(service.getKey())
                        ? withTrafficRule(view, service.getKey())
                        : service.getValue().stream().flatMap(key -> view.find(key).stream()));
        return discoverable(failing.nodes().stream().flatMap(node -> catalog.findStoredNode(node).stream()), instances);
    }

    private Stream<InstanceView> discoverable(Stream<StoredConsulNode> nodes, Stream<InstanceView> instances) {
        Stream<InstanceView> records = nodes.filter(node -> !node.checks().isEmpty())
                .map(StoredConsulNode::listing)
                .filter(record -> authorized.may(AccessVerb.DISCOVER, record))
                .map(ConsulInstance::view);
        return Stream.concat(records, Stream.concat(servers, instances.filter(authorized::mayDiscover)));
    }

    private static Stream<InstanceView> withTrafficRule(CatalogView view, ServiceKey service) {
        List<InstanceView> all = view.instancesOf(service);
        return view.isPreserved(service)
                        && TrafficRule.excludesPreserved(
                                all.stream().filter(InstanceView::isOffered).toList(), InstanceView::preserved)
                ? all.stream().map(TrafficGroup::expiredIfPreserved)
                : all.stream();
    }
}
