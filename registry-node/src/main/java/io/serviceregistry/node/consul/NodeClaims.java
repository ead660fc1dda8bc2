package io.serviceregistry.node.consul;

import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.service.Aliases;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides which instances define the address and metadata of a Consul node. Each instance stores a copy of its node, so a change of the
 * node is written to all of its instances.
 *
 * <p>A node name is an {@linkplain Aliases alias}. As in Consul, the permission for a service is enough to register it on any node. If the
 * registrant lacks the permission for the node's name, the instance is a guest: it does not determine the node's address, metadata or DNS
 * name.
 */
public final class NodeClaims {
    /** Orders instances by how far they are trusted to describe their Consul node, the most trusted last. */
    static final Comparator<Listing> BY_TRUST =
            Comparator.comparing(Listing::isOfThisDoor).thenComparing(listing -> !listing.isGuest());

    /**
     * The node information stored with an instance that was registered through the Consul API.
     *
     * @param address the node's address; may be empty
     * @param guest true if the registrant lacked the permission for the node's name
     */
    public record Claim(String address, boolean guest) {}

    /** The state of a Consul node after {@code catalog/register}, and the other instances to which it must be written, in order. */
    record Update(Document.Node node, List<Listing> followers) {}

    private NodeClaims() {}

    /** Returns the node information of an instance, or empty if the instance was registered through another protocol. */
    public static Optional<Claim> of(InstanceSpec spec) {
        if (!spec.origin().door().equals(Document.DOOR)) {
            return Optional.empty();
        }
        Document.Node node = Document.of(spec).node();
        return Optional.of(new Claim(node.address(), node.guest()));
    }

    /** Returns true if the caller may use a Consul node name. A name that equals the caller's own address requires no permission. */
    static boolean mayClaim(Call call, Seen seen, String node) {
        return node.equals(call.node().address())
                || seen.from().rights().allow(Aliases.need(seen.catalog().namespace(), node));
    }

    /**
     * Computes the change of a Consul node that a service registration implies.
     *
     * @param skip true to leave an existing node unchanged
     * @throws Refusal if the change would alter the node address of an instance that the caller may not modify
     */
    static Update update(Call call, Seen seen, Registration registration, boolean skip) {
        Document.Node given = registration.node();
        boolean owner = mayClaim(call, seen, given.name());
        Optional<Document.Node> existing = residents(seen, given.name())
                .filter(listing -> !owner || !listing.isGuest())
                .findFirst()
                .map(listing -> listing.document().node().asGuest(false));
        Document.Node current = existing.orElse(given);
        Document.Node next = new Document.Node(
                given.name(),
                skip || given.address().isEmpty() ? current.address() : given.address(),
                skip ? current.meta() : given.meta());
        if (existing.equals(Optional.of(next))) {
            return new Update(next, List.of());
        }
        List<Listing> followers = new ArrayList<>();
        for (Listing other : residents(seen, given.name()).toList()) {
            Document.Node stored = other.document().node();
            if (seen.may(Verb.REGISTER, other) && (owner || other.isGuest())) {
                if (!other.id().equals(registration.service().id()) && !next.equals(stored.asGuest(false))) {
                    followers.add(other);
                }
            } else if (!stored.address().isEmpty() && !stored.address().equals(next.address())) {
                throw new Refusal(
                        403,
                        "Permission denied: changing the address of the node " + Quoted.of(given.name())
                                + " needs REGISTER on its name and on all its services");
            }
        }
        // Only the node's first instance is compared above. It is written last, so a retry finishes an interrupted
        // change.
        Collections.reverse(followers);
        return new Update(next, followers);
    }

    /**
     * Returns the instances registered on a node through the Consul API. Omits those of other callers that lacked the permission for the
     * node, so that they cannot block a change.
     */
    private static Stream<Listing> residents(Seen seen, String node) {
        return seen.catalog()
                .ofNode(node)
                .filter(listing -> listing.isOfThisDoor() && !listing.document().copied())
                .filter(listing -> !listing.isGuest() || seen.may(Verb.REGISTER, listing));
    }
}
