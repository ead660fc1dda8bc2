package io.serviceregistry.node.consul;

import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Rule;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.service.ReadView;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The Consul catalog together with one caller's permissions. The catalog is at least as new as the view that authorized the caller. */
record Seen(Catalog catalog, ReadView from) {
    boolean mayDiscover(String service) {
        return from.rights().show(catalog.key(service));
    }

    boolean mayDiscover(InstanceView instance) {
        return from.rights()
                .allow(Need.of(Verb.DISCOVER, instance.instance().key().service()));
    }

    boolean mayDiscoverAll() {
        return from.rights().show(new ServiceKey(catalog.namespace(), Rule.ALL));
    }

    boolean may(Verb verb, Listing listing) {
        return from.rights().allow(Need.of(verb, listing.key().service()));
    }

    Stream<Listing> discoverable(Stream<Listing> listings) {
        return listings.filter(listing -> mayDiscover(listing.view()));
    }

    /**
     * Filters the instances that the caller may register. Any caller can use any node name and service id, so writes ignore other
     * instances, whose ids therefore cannot block them.
     */
    Stream<Listing> writable(Stream<Listing> listings) {
        return listings.filter(listing -> may(Verb.REGISTER, listing));
    }

    /**
     * Returns the writable instance with this service id on a Consul node. Other protocols allow several services on a host to share an id;
     * an instance registered through the Consul API takes precedence over them.
     */
    Optional<Listing> find(String node, String id) {
        List<Listing> all = writable(catalog.withId(node, id)).toList();
        List<Listing> own = all.stream().filter(Listing::isOfThisDoor).toList();
        List<Listing> found = own.isEmpty() ? all : own;
        if (found.size() > 1) {
            throw Refusal.invalid("Several services of this node have the ID " + Quoted.of(id));
        }
        return found.stream().findAny();
    }

    /** Returns the writable instance that has this check id on a Consul node. */
    Optional<Listing> findByCheck(String node, String checkId) {
        return writable(catalog.withCheck(node, checkId)).findFirst();
    }

    /**
     * Returns the instances registered on a node through the Consul API, or throws if the caller may not write all of them. For a caller
     * with the permission for the node, instances of other callers without that permission are skipped.
     */
    Stream<Listing> wholeNode(Call call, String node) {
        boolean owner = NodeClaims.mayClaim(call, this, node);
        List<Listing> listings = catalog.ofNode(node)
                .filter(Listing::isOfThisDoor)
                .filter(listing -> !owner || !listing.isGuest() || may(Verb.REGISTER, listing))
                .toList();
        if (writable(listings.stream()).count() < listings.size()) {
            throw new Refusal(403, "Permission denied: the node has a service that the caller may not register");
        }
        return listings.stream();
    }

    /** Filters the instances that the caller may discover or register. Used for reads of the caller's own Consul node. */
    Stream<Listing> own(Stream<Listing> listings) {
        return listings.filter(listing -> may(Verb.DISCOVER, listing) || may(Verb.REGISTER, listing));
    }
}
