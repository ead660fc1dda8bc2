package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.api.view.AliasPermissions;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulCheckDefinition;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The Consul catalog together with one caller's permissions. The catalog is at least as new as the view that authorized the caller. */
public record AuthorizedConsulCatalog(ConsulCatalog catalog, AuthorizedReadView readView) {
    public boolean mayDiscover(String service) {
        return readView.permissions().canDiscover(catalog.key(service));
    }

    public boolean mayDiscover(InstanceView instance) {
        return readView.permissions()
                .allows(RequiredPermission.of(
                        AccessVerb.DISCOVER, instance.instance().key().service()));
    }

    public boolean mayDiscoverAll() {
        return readView.permissions().canDiscover(new ServiceKey(catalog.namespace(), AccessRule.ALL));
    }

    /** Returns true if the caller has the verb on a service or, for a node record, on the node's name. */
    public boolean may(AccessVerb verb, ConsulInstance listing) {
        return readView.permissions()
                .allows(
                        listing.isNodeRecord()
                                ? RequiredPermission.of(
                                        verb, nodePermission(listing.node()).scope())
                                : RequiredPermission.of(verb, listing.key().service()));
    }

    /** Returns the permission to change a Consul node. A node name is an {@linkplain AliasPermissions alias}. */
    public RequiredPermission nodePermission(String node) {
        return AliasPermissions.needForNode(catalog.namespace(), node);
    }

    public boolean mayWriteNode(String node) {
        return readView.permissions().allows(nodePermission(node));
    }

    /**
     * Returns true if the services that the caller registers on a Consul node may describe that node. Otherwise they are guests. A name
     * that equals the caller's own address requires no permission.
     */
    public boolean mayClaim(ConsulRequest call, String node) {
        return node.equals(call.node().address()) || mayWriteNode(node);
    }

    /**
     * Returns the record and the services of a Consul node that the caller may discover, the most trusted last. The record is also included
     * if the caller may discover one of the services. {@code servers} are the instances of the service {@code consul}, on any node.
     */
    public List<ConsulInstance> discoverableOnNode(String node, List<ConsulInstance> servers) {
        List<ConsulInstance> listings = discoverable(Stream.concat(
                        catalog.ofNode(node),
                        servers.stream().filter(server -> server.node().equals(node))))
                .collect(Collectors.toCollection(ArrayList::new));
        catalog.findStoredNode(node)
                .map(StoredConsulNode::listing)
                .filter(record -> !listings.isEmpty() || may(AccessVerb.DISCOVER, record))
                .ifPresent(listings::add);
        listings.sort(ConsulInstance.BY_TRUST);
        return listings;
    }

    /** Returns the last of {@link #discoverableOnNode}, or empty if the caller does not see the node. */
    public Optional<ConsulInstance> findMostTrusted(String node, List<ConsulInstance> servers) {
        return catalog.findStoredNode(node)
                .filter(StoredConsulNode::isDefined)
                .map(StoredConsulNode::listing)
                .filter(record -> may(AccessVerb.DISCOVER, record))
                .or(() -> discoverableOnNode(node, servers).stream().reduce((less, more) -> more));
    }

    public Stream<ConsulInstance> discoverable(Stream<ConsulInstance> listings) {
        return listings.filter(listing -> mayDiscover(listing.view()));
    }

    /**
     * Filters the instances that the caller may register. Any caller can use any node name and service id, so writes ignore other
     * instances, whose ids therefore cannot block them.
     */
    public Stream<ConsulInstance> writable(Stream<ConsulInstance> listings) {
        return listings.filter(listing -> may(AccessVerb.REGISTER, listing));
    }

    /**
     * Returns the writable instance with this service id on a Consul node. Other protocols allow several services on a host to share an id;
     * an instance registered through the Consul API takes precedence over them.
     */
    public Optional<ConsulInstance> find(String node, String id) {
        List<ConsulInstance> all = writable(catalog.withId(node, id)).toList();
        List<ConsulInstance> viaConsul =
                all.stream().filter(ConsulInstance::isConsulRegistered).toList();
        List<ConsulInstance> found = viaConsul.isEmpty() ? all : viaConsul;
        if (found.size() > 1) {
            throw ConsulApiException.invalid("Several services of this node have the ID " + MessageEscaper.quote(id));
        }
        return found.stream().findAny();
    }

    /** Returns the writable service or node record that has this check id on a Consul node. The check of an agent is never found. */
    public Optional<ConsulInstance> findByCheck(String node, String checkId) {
        boolean ofAgent = checkId.equals(StoredConsulNode.SERF_HEALTH)
                && catalog.findStoredNode(node)
                        .filter(StoredConsulNode::hasAgent)
                        .isPresent();
        return writable(catalog.withCheck(node, checkId))
                .filter(listing -> !ofAgent || !listing.isNodeRecord())
                .findFirst();
    }

    /** Throws if a node has a check with this id that the caller may see, but may not change. */
    public void requireNoReadOnlyCheck(String node, String checkId) {
        if (catalog.withCheck(node, checkId)
                .anyMatch(owner -> may(AccessVerb.DISCOVER, owner) && !may(AccessVerb.REGISTER, owner))) {
            throw new ConsulApiException(
                    403, "Permission denied: the caller may not register the service or node that has this check");
        }
    }

    /**
     * Returns the instances registered on a node through the Consul API, or throws if the caller may not write all of them. For a caller
     * with the permission for the node, instances of other callers without that permission are skipped.
     */
    public Stream<ConsulInstance> requireWritableNode(ConsulRequest call, String node) {
        boolean owner = mayClaim(call, node);
        List<ConsulInstance> listings = catalog.ofNode(node)
                .filter(ConsulInstance::isConsulRegistered)
                .filter(listing -> !owner || !listing.isGuest() || may(AccessVerb.REGISTER, listing))
                .toList();
        if (writable(listings.stream()).count() < listings.size()) {
            throw new ConsulApiException(
                    403, "Permission denied: the node has a service that the caller may not register");
        }
        return listings.stream();
    }

    /**
     * Returns the current fields of a Consul node for a write, or empty if the node does not exist. Ignores the services of other callers
     * that lacked the permission for the node, so that they cannot influence it.
     */
    public Optional<ConsulInstanceData.Node> findNode(String node) {
        return catalog.findStoredNode(node)
                .map(StoredConsulNode::data)
                .or(() -> trustedServices(node)
                        .filter(listing -> !listing.isGuest() || !mayWriteNode(node))
                        .map(listing -> listing.document().node())
                        .filter(data -> !data.address().isEmpty())
                        .findFirst());
    }

    /** Throws if the node has another address, and the caller lacks the permission for the node or for one of its services. */
    public void requireMayUseAddress(ConsulRequest call, String node, String address) {
        Optional<StoredConsulNode> defined = catalog.findStoredNode(node).filter(StoredConsulNode::isDefined);
        if (defined.filter(stored -> stored.data().address().equals(address)).isPresent()) {
            return;
        }
        boolean owner = mayClaim(call, node);
        if ((defined.isPresent() && !mayWriteNode(node))
                || trustedServices(node)
                        .filter(other -> !may(AccessVerb.REGISTER, other) || (!owner && !other.isGuest()))
                        .map(other -> other.document().node().address())
                        .anyMatch(current -> !current.isEmpty() && !current.equals(address))) {
            throw new ConsulApiException(
                    403,
                    "Permission denied: changing the address of the node " + MessageEscaper.quote(node)
                            + " needs the rule " + nodePermission(node).asRule()
                            + ", and REGISTER on all its services");
        }
    }

    /** Throws if a check id of the registration belongs to another service of the node, or to the node itself. */
    public void requireUniqueChecks(ConsulRegistration registration, boolean ofNode) {
        for (ConsulCheckDefinition check : registration.checks()) {
            if (writable(catalog.withCheck(
                            registration.node().name(), check.label().id()))
                    .anyMatch(other -> other.isNodeRecord() != ofNode
                            || !other.id().equals(registration.service().id()))) {
                throw ConsulApiException.invalid("Invalid check: another service of this node has the CheckID "
                        + MessageEscaper.quote(check.label().id()) + ", or the node itself has it: choose another one");
            }
        }
    }

    private Stream<ConsulInstance> trustedServices(String node) {
        return catalog.ofNode(node)
                .filter(ConsulInstance::followsNode)
                .filter(listing -> !listing.isGuest() || may(AccessVerb.REGISTER, listing));
    }

    /** Filters the instances that the caller may discover or register. Used for reads of the caller's own Consul node. */
    public Stream<ConsulInstance> visibleToAgent(Stream<ConsulInstance> listings) {
        return listings.filter(listing -> may(AccessVerb.DISCOVER, listing) || may(AccessVerb.REGISTER, listing));
    }
}
