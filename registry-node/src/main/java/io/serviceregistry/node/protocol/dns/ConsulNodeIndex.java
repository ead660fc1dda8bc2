package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.DerivedCatalogIndex;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Indexes the instances and stored Consul nodes of a namespace by the node in their ids, which have the form {@code NODE/ID}, and by address. */
final class ConsulNodeIndex extends DerivedCatalogIndex<ConsulNodeIndex.Nodes> {

    /**
     * The index at one revision. The instances under each key are ordered by lease id, and so by age.
     *
     * @param byName the instances of each lower-case node name
     * @param byAddress the instances that have an IP address, in hexadecimal digits, as their own or as that of their node
     */
    record Nodes(
            long revision,
            TreePMap<String, TreePMap<Long, InstanceKey>> byName,
            TreePMap<String, TreePMap<Long, InstanceKey>> byAddress) {}

    private final String namespace;

    ConsulNodeIndex(CatalogReadSource catalog, String namespace, Executor executor) {
        super(subscriber -> catalog.subscribe(subscriber, executor));
        this.namespace = namespace;
    }

    /** Returns the lower-case node name in an instance's id, or empty if it has none. */
    static Optional<String> findNodeName(InstanceKey key) {
        int slash = key.instanceId().indexOf('/');
        return slash <= 0
                ? Optional.empty()
                : Optional.of(key.instanceId().substring(0, slash).toLowerCase(Locale.ROOT));
    }

    @Override
    protected Nodes build(CatalogView view) {
        Nodes nodes = new Nodes(StateVersion.of(view).revision(), TreePMap.empty(), TreePMap.empty());
        for (InstanceView instance : Stream.concat(
                        view.instances(namespace), view.instances(ConsulOriginFields.nodeNamespace(namespace)))
                .toList()) {
            nodes = set(nodes, instance, true);
        }
        return nodes;
    }

    @Override
    protected Nodes update(Nodes before, List<ChangeSet> changes, CatalogView view) {
        Nodes nodes = new Nodes(StateVersion.of(view).revision(), before.byName(), before.byAddress());
        for (ChangeSet set : changes) {
            for (InstanceChange change : set.changes()) {
                nodes = set(set(nodes, change.before(), false), change.after(), true);
            }
        }
        return nodes;
    }

    private Nodes set(Nodes nodes, @Nullable InstanceView view, boolean present) {
        if (view == null) {
            return nodes;
        }
        Instance instance = view.instance();
        InstanceSpec spec = instance.spec();
        if (!spec.key().service().namespace().equals(namespace) && !ConsulOriginFields.isNodeRecord(spec, namespace)) {
            return nodes;
        }
        List<String> addresses = Stream.concat(
                        SrvTarget.of(spec).map(SrvTarget::host).stream(),
                        ConsulOriginFields.of(spec).flatMap(fields -> DnsHost.of(fields.nodeAddress())).stream())
                .filter(DnsHost::isAddress)
                .map(DnsHost::text)
                .toList();
        return new Nodes(
                nodes.revision(),
                set(nodes.byName(), findNodeName(spec.key()).stream().toList(), instance, present),
                set(nodes.byAddress(), addresses, instance, present));
    }

    private static TreePMap<String, TreePMap<Long, InstanceKey>> set(
            TreePMap<String, TreePMap<Long, InstanceKey>> index,
            List<String> keys,
            Instance instance,
            boolean present) {
        TreePMap<String, TreePMap<Long, InstanceKey>> result = index;
        for (String key : keys) {
            TreePMap<Long, InstanceKey> instances = result.getOrDefault(key, TreePMap.empty());
            instances =
                    present ? instances.plus(instance.leaseId(), instance.key()) : instances.minus(instance.leaseId());
            result = instances.isEmpty() ? result.minus(key) : result.plus(key, instances);
        }
        return result;
    }
}
