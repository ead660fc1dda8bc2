package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.AliasPermissions;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.BoundedCache;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pcollections.TreePMap;

/**
 * Resolves Consul node names, which come from instance ids of the form {@code NODE/ID}, and addresses back to names. A stored node resolves
 * to its own address. Any other node that is named after an IP address resolves to it. Otherwise it resolves to the node address of its
 * oldest live instance with permission for the name (see {@link ConsulOriginFields}), or, if none was registered through the Consul API, to
 * the host of the oldest other instance.
 *
 * <p>The catalog is not ordered by node, so an index supplies candidate instances, which are then read from the query's view. The index is
 * maintained in the background, and only once a node has been queried. Confined to the DNS thread.
 */
final class ConsulNodeRecords {

    /** Maximum weight of each cache. A name weighs 1, plus 1 for about every 100 bytes of its texts. */
    private static final int MAX_CACHE_WEIGHT = 100_000;

    /** Consul publishes the metadata entries whose keys have this prefix without their keys. */
    private static final String VERBATIM_PREFIX = "rfc1035-";

    private final String namespace;
    private final UnaryOperator<DnsHost> hostNames;
    private final Executor thread;
    private final ConsulNodeIndex index;
    private final BoundedCache<String, Optional<DnsRecordSet>> byName = newCache();
    private final BoundedCache<String, Optional<DnsRecordSet>> byAddress = newCache();

    /** {@code hostNames} maps the host of an instance to the host that its records contain. */
    ConsulNodeRecords(
            CatalogReadSource catalog,
            String namespace,
            UnaryOperator<DnsHost> hostNames,
            Executor thread,
            Executor background) {
        this.hostNames = hostNames;
        this.namespace = namespace;
        this.thread = thread;
        this.index = new ConsulNodeIndex(catalog, namespace, task -> {
            try {
                background.execute(task);
            } catch (RejectedExecutionException full) {
                thread.execute(task); // queries may be waiting for this update
            }
        });
    }

    /** Returns the records of a node. An empty result is conclusive only after {@link #catchUp} has completed for this view. */
    Optional<DnsRecordSet> find(AuthorizedReadView from, String node) {
        return index.find()
                .filter(nodes -> nodes.byName().containsKey(node))
                .flatMap(nodes -> byName.getVersion(
                        node, List.of(DnsViewVersion.of(from), nodes.revision()), () -> resolve(from, node, nodes)));
    }

    /** Returns the PTR record of an address in hexadecimal digits: the node that has the address or, if there is none, the oldest service. */
    Optional<DnsRecordSet> findName(AuthorizedReadView from, String address) {
        return index.find()
                .filter(nodes -> nodes.byAddress().containsKey(address))
                .flatMap(nodes -> byAddress.getVersion(
                        address,
                        List.of(DnsViewVersion.of(from), nodes.revision()),
                        () -> reverse(from, address, nodes).map(DnsRecordSet::pointingTo)));
    }

    private Optional<String> reverse(AuthorizedReadView from, String address, ConsulNodeIndex.Nodes nodes) {
        DnsHost host = DnsHost.ofHex(address).orElseThrow();
        Collection<InstanceKey> candidates =
                nodes.byAddress().getOrDefault(address, TreePMap.empty()).values();
        return candidates.stream()
                .flatMap(key -> ConsulNodeIndex.findNodeName(key).stream())
                .distinct()
                .filter(node -> find(from, node)
                        .filter(records -> records.hosts(host.type()).contains(host))
                        .isPresent())
                .map(node -> node + ".node")
                .findFirst()
                .or(() -> liveServices(from, candidates)
                        .filter(spec -> SrvTarget.of(spec)
                                .filter(target -> target.host().equals(host))
                                .isPresent())
                        .map(spec -> spec.key().service().service() + ".service")
                        .findFirst());
    }

    private Optional<DnsRecordSet> resolve(AuthorizedReadView from, String node, ConsulNodeIndex.Nodes nodes) {
        Collection<InstanceKey> candidates =
                nodes.byName().getOrDefault(node, TreePMap.empty()).values();
        List<InstanceSpec> services = liveServices(from, candidates).toList();
        RequiredPermission discoverName = RequiredPermission.of(
                AccessVerb.DISCOVER,
                AliasPermissions.needForNode(namespace, node).scope());
        if (services.isEmpty() && !from.permissions().allows(discoverName)) {
            return Optional.empty();
        }
        Optional<DnsHost> literal = DnsHost.of(node).filter(host -> host.isAddress() && !services.isEmpty());
        return candidates.stream()
                .filter(key -> !isService(key))
                .flatMap(key -> from.view().find(key).stream())
                .flatMap(stored -> claimedThroughConsul(stored.instance().spec()).stream())
                .findFirst()
                .or(() -> literal.map(DnsRecordSet::of))
                .or(() -> services.stream()
                        .flatMap(spec -> claimedThroughConsul(spec).stream())
                        .findFirst())
                .or(() -> claimedById(from, node, services).map(hostNames).map(DnsRecordSet::of));
    }

    private Stream<InstanceSpec> liveServices(AuthorizedReadView from, Collection<InstanceKey> keys) {
        return keys.stream()
                .filter(key -> isService(key) && from.permissions().canDiscover(key.service()))
                .flatMap(key -> from.view().find(key).stream())
                .filter(instance -> instance.preserved() || !instance.instance().expired())
                .map(instance -> instance.instance().spec());
    }

    /** Returns true if an indexed instance is a service, and false if it stores a node. */
    private boolean isService(InstanceKey key) {
        return key.service().namespace().equals(namespace);
    }

    private static Optional<DnsRecordSet> claimedThroughConsul(InstanceSpec spec) {
        return ConsulOriginFields.of(spec)
                .filter(claim -> !claim.guest())
                .flatMap(claim -> DnsHost.of(claim.nodeAddress().toLowerCase(Locale.ROOT))
                        .or(() -> SrvTarget.of(spec).map(SrvTarget::host))
                        .map(host -> DnsRecordSet.of(
                                host,
                                claim.nodeMeta().entrySet().stream()
                                        .map(ConsulNodeRecords::text)
                                        .toList())));
    }

    /** Returns the TXT record of a metadata entry, in the format of RFC 1464. */
    private static String text(Map.Entry<String, String> pair) {
        if (pair.getKey().regionMatches(true, 0, VERBATIM_PREFIX, 0, VERBATIM_PREFIX.length())) {
            return pair.getValue();
        }
        return pair.getKey().replace("`", "``").replace("=", "`=")
                + '='
                + pair.getValue().replace("`", "``");
    }

    private static BoundedCache<String, Optional<DnsRecordSet>> newCache() {
        return BoundedCache.expiring(
                MAX_CACHE_WEIGHT,
                (name, records) -> 1
                        + records.orElse(DnsRecordSet.NONE).texts().stream()
                                        .mapToLong(text -> text.length() + 50L)
                                        .sum()
                                / 100);
    }

    /** Returns the host of the oldest instance from another API. Those accept any id, so the permission for the name is checked here. */
    private Optional<DnsHost> claimedById(AuthorizedReadView from, String node, List<InstanceSpec> instances) {
        boolean open = from.permissions().unenforced();

        RequiredPermission name = AliasPermissions.needForNode(namespace, node);
        return instances.stream()
                .filter(spec -> ConsulOriginFields.of(spec).isEmpty())
                .filter(spec -> open
                        || AliasPermissions.allRegistrantsMay(from, spec.key().service(), name))
                .flatMap(spec -> SrvTarget.of(spec).stream())
                .findFirst()
                .map(SrvTarget::host);
    }

    /** Returns a future that completes on the DNS thread once the index is at least as new as the view. */
    CompletableFuture<Void> catchUp(AuthorizedReadView from) {
        return (from.origin().isLocal() ? index.atLeast(from.state().revision()) : index.latest())
                .thenRunAsync(() -> {}, thread);
    }
}
