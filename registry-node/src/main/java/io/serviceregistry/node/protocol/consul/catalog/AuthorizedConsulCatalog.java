package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.List;
import java.util.Optional;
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

    public boolean may(AccessVerb verb, ConsulInstance listing) {
        return readView.permissions()
                .allows(RequiredPermission.of(verb, listing.key().service()));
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

    /** Returns the writable instance that has this check id on a Consul node. */
    public Optional<ConsulInstance> findByCheck(String node, String checkId) {
        return writable(catalog.withCheck(node, checkId)).findFirst();
    }

    /**
     * Returns the instances registered on a node through the Consul API, or throws if the caller may not write all of them. For a caller
     * with the permission for the node, instances of other callers without that permission are skipped.
     */
    public Stream<ConsulInstance> requireWritableNode(ConsulRequest call, String node) {
        boolean owner = ConsulNodeOwnership.mayClaim(call, this, node);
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

    /** Filters the instances that the caller may discover or register. Used for reads of the caller's own Consul node. */
    public Stream<ConsulInstance> visibleToAgent(Stream<ConsulInstance> listings) {
        return listings.filter(listing -> may(AccessVerb.DISCOVER, listing) || may(AccessVerb.REGISTER, listing));
    }
}
