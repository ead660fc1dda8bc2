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

/** The catalog as one caller may see it. It is at least as new as the view that judged him. */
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

    /** Anybody can name any node and id. So a write knows only what its caller may register, and nobody else's id stands in its way. */
    Stream<Listing> writable(Stream<Listing> listings) {
        return listings.filter(listing -> may(Verb.REGISTER, listing));
    }

    /** Other doors let several services of a host have one id; an instance of this door hides them. */
    Optional<Listing> find(String node, String id) {
        List<Listing> all = writable(catalog.withId(node, id)).toList();
        List<Listing> own = all.stream().filter(Listing::isOfThisDoor).toList();
        List<Listing> found = own.isEmpty() ? all : own;
        if (found.size() > 1) {
            throw Refusal.invalid("Several services of this node have the ID " + Quoted.of(id));
        }
        return found.stream().findAny();
    }

    /** The instance for which a check was defined. */
    Optional<Listing> findByCheck(String node, String checkId) {
        return writable(catalog.withCheck(node, checkId)).findFirst();
    }

    /** The instances that this door has put on a node, for a write to all of them or none. A guest cannot block the node's owner. */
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

    /** Of his own node he also sees what he may register. */
    Stream<Listing> own(Stream<Listing> listings) {
        return listings.filter(listing -> may(Verb.DISCOVER, listing) || may(Verb.REGISTER, listing));
    }
}
