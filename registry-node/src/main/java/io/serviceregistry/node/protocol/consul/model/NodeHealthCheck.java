package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The health check through which a Consul node's status reaches the other protocols. A service has it only while a check of its node is not
 * passing. If the service already has the maximum number of checks, a critical node sets its status to {@code DOWN} instead.
 */
public final class NodeHealthCheck {

    /** The name of the check in the registry. It is a storage format. */
    static final String NAME = "consul-node";

    private NodeHealthCheck() {}

    /** Returns the update that gives a service the node data and the node check of {@code document}, and changes nothing else. */
    public static UpdateInstance update(ConsulInstance listing, ConsulInstanceData document) {
        List<HealthCheck> own = ownChecks(listing.spec());
        DeclaredInstanceStatus declared = listing.spec().status();
        if (declared == DeclaredInstanceStatus.DOWN && needsStatus(listing.document(), own)) {
            declared = DeclaredInstanceStatus.UP;
        }
        return new UpdateInstance(
                listing.key(),
                listing.leaseId(),
                listing.view().instance().modifiedRevision(),
                status(document, own, declared),
                null,
                addTo(own, document),
                UpdateInstance.KEEP_WEIGHT,
                document.toOrigin());
    }

    /** Returns true if the service has the check or status that its document requires. Another protocol may have changed either. */
    public static boolean isApplied(ConsulInstance listing) {
        InstanceSpec spec = listing.spec();
        List<HealthCheck> own = ownChecks(spec);
        return spec.status() == status(listing.document(), own, spec.status())
                && spec.findCheck(NAME)
                        .map(HealthCheck::status)
                        .equals(find(listing.document(), own).map(HealthCheck::status));
    }

    /** Returns the checks of an instance other than this one. */
    static List<HealthCheck> ownChecks(InstanceSpec spec) {
        return spec.checks().stream()
                .filter(check -> !check.name().equals(NAME))
                .toList();
    }

    static List<HealthCheck> addTo(List<HealthCheck> own, ConsulInstanceData document) {
        return Stream.concat(own.stream(), find(document, own).stream()).toList();
    }

    static DeclaredInstanceStatus status(
            ConsulInstanceData document, List<HealthCheck> own, DeclaredInstanceStatus declared) {
        return declared == DeclaredInstanceStatus.UP && needsStatus(document, own)
                ? DeclaredInstanceStatus.DOWN
                : declared;
    }

    private static boolean needsStatus(ConsulInstanceData document, List<HealthCheck> own) {
        return own.size() >= InstanceValidator.MAX_CHECKS
                && findProblem(document)
                        .filter(node -> node.status() == CheckStatus.CRITICAL)
                        .isPresent();
    }

    private static Optional<HealthCheck> find(ConsulInstanceData document, List<HealthCheck> own) {
        return findProblem(document)
                .filter(node -> own.size() < InstanceValidator.MAX_CHECKS)
                .map(node -> new HealthCheck(
                        NAME,
                        node.status(),
                        ConsulCheckDefinition.truncate("The check %s of the Consul node %s is %s"
                                .formatted(
                                        node.cause(),
                                        document.node().name(),
                                        ConsulInstance.statusName(node.status())))));
    }

    /** Returns the node's state if it is not passing. Ignores node maintenance if the service's own status already reflects it. */
    private static Optional<ConsulInstanceData.SyncedState> findProblem(ConsulInstanceData document) {
        return Optional.ofNullable(document.node().synced())
                .filter(node -> node.status() != CheckStatus.PASSING)
                .filter(node -> !node.cause().equals(ConsulInstance.NODE_MAINTENANCE)
                        || document.maintenance().ofNode().isEmpty());
    }
}
