package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.cluster.StateVersion;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.feed.DerivedCatalogIndex;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/** Indexes the instances of a namespace by the Consul node in their ids, which have the form {@code NODE/ID}. */
final class ConsulNodeIndex extends DerivedCatalogIndex<ConsulNodeIndex.Nodes> {

    /** The instances of each lower-case node name at one revision, ordered by lease id and so by age. */
    record Nodes(long revision, TreePMap<String, TreePMap<Long, InstanceKey>> instances) {}

    private final String namespace;

    ConsulNodeIndex(CatalogReadSource catalog, String namespace, Executor executor) {
        super(subscriber -> catalog.subscribe(subscriber, executor));
        this.namespace = namespace;
    }

    @Override
    protected Nodes build(CatalogView view) {
        TreePMap<String, TreePMap<Long, InstanceKey>> nodes = TreePMap.empty();
        for (InstanceView instance : view.instances(namespace).toList()) {
            nodes = set(nodes, instance, true);
        }
        return new Nodes(StateVersion.of(view).revision(), nodes);
    }

    @Override
    protected Nodes update(Nodes before, List<ChangeSet> changes, CatalogView view) {
        TreePMap<String, TreePMap<Long, InstanceKey>> nodes = before.instances();
        for (ChangeSet set : changes) {
            for (InstanceChange change : set.changes()) {
                nodes = set(set(nodes, change.before(), false), change.after(), true);
            }
        }
        return new Nodes(StateVersion.of(view).revision(), nodes);
    }

    private TreePMap<String, TreePMap<Long, InstanceKey>> set(
            TreePMap<String, TreePMap<Long, InstanceKey>> nodes, @Nullable InstanceView view, boolean present) {
        if (view == null) {
            return nodes;
        }
        InstanceKey key = view.instance().key();
        int slash = key.instanceId().indexOf('/');
        if (slash <= 0 || !key.service().namespace().equals(namespace)) {
            return nodes;
        }
        String node = key.instanceId().substring(0, slash).toLowerCase(Locale.ROOT);
        long leaseId = view.instance().leaseId();
        TreePMap<Long, InstanceKey> instances = nodes.getOrDefault(node, TreePMap.empty());
        instances = present ? instances.plus(leaseId, key) : instances.minus(leaseId);
        return instances.isEmpty() ? nodes.minus(node) : nodes.plus(node, instances);
    }
}
