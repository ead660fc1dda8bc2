package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.api.view.AliasPermissions;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import io.serviceregistry.node.protocol.consul.model.ConsulRegistration;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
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
 * <p>A node name is an {@linkplain AliasPermissions alias}. As in Consul, the permission for a service is enough to register it on any node. If the
 * registrant lacks the permission for the node's name, the instance is a guest: it does not determine the node's address, metadata or DNS
 * name.
 */
public final class ConsulNodeOwnership {
    /** Orders instances by how far they are trusted to describe their Consul node, the most trusted last. */
    public static final Comparator<ConsulInstance> BY_TRUST =
            Comparator.comparing(ConsulInstance::isConsulRegistered).thenComparing(listing -> !listing.isGuest());

    /** The state of a Consul node after {@code catalog/register}, and the other instances to which it must be written, in order. */
    public record NodeUpdate(ConsulInstanceData.Node node, List<ConsulInstance> instancesToUpdate) {}

    private ConsulNodeOwnership() {}

    /** Returns true if the caller may use a Consul node name. A name that equals the caller's own address requires no permission. */
    public static boolean mayClaim(ConsulRequest call, AuthorizedConsulCatalog authorized, String node) {
        return node.equals(call.node().address())
                || authorized
                        .readView()
                        .permissions()
                        .allows(AliasPermissions.need(authorized.catalog().namespace(), node));
    }

    /**
     * Computes the change of a Consul node that a service registration implies.
     *
     * @param skip true to leave an existing node unchanged
     * @throws ConsulApiException if the change would alter the node address of an instance that the caller may not modify
     */
    public static NodeUpdate update(
            ConsulRequest call, AuthorizedConsulCatalog authorized, ConsulRegistration registration, boolean skip) {
        ConsulInstanceData.Node given = registration.node();
        boolean owner = mayClaim(call, authorized, given.name());
        Optional<ConsulInstanceData.Node> existing = instancesOfNode(authorized, given.name())
                .filter(listing -> !owner || !listing.isGuest())
                .findFirst()
                .map(listing -> listing.document().node().asGuest(false));
        ConsulInstanceData.Node current = existing.orElse(given);
        ConsulInstanceData.Node next = new ConsulInstanceData.Node(
                given.name(),
                skip || given.address().isEmpty() ? current.address() : given.address(),
                skip ? current.meta() : given.meta());
        if (existing.equals(Optional.of(next))) {
            return new NodeUpdate(next, List.of());
        }
        List<ConsulInstance> instancesToUpdate = new ArrayList<>();
        for (ConsulInstance other : instancesOfNode(authorized, given.name()).toList()) {
            ConsulInstanceData.Node stored = other.document().node();
            if (authorized.may(AccessVerb.REGISTER, other) && (owner || other.isGuest())) {
                if (!other.id().equals(registration.service().id()) && !next.equals(stored.asGuest(false))) {
                    instancesToUpdate.add(other);
                }
            } else if (!stored.address().isEmpty() && !stored.address().equals(next.address())) {
                throw new ConsulApiException(
                        403,
                        "Permission denied: changing the address of the node " + MessageEscaper.quote(given.name())
                                + " needs REGISTER on its name and on all its services");
            }
        }
        // Only the node's first instance is compared above. It is written last, so a retry finishes an interrupted
        // change.
        Collections.reverse(instancesToUpdate);
        return new NodeUpdate(next, instancesToUpdate);
    }

    /**
     * Returns the instances registered on a node through the Consul API. Omits those of other callers that lacked the permission for the
     * node, so that they cannot block a change.
     */
    private static Stream<ConsulInstance> instancesOfNode(AuthorizedConsulCatalog authorized, String node) {
        return authorized
                .catalog()
                .ofNode(node)
                .filter(listing ->
                        listing.isConsulRegistered() && !listing.document().copied())
                .filter(listing -> !listing.isGuest() || authorized.may(AccessVerb.REGISTER, listing));
    }
}
