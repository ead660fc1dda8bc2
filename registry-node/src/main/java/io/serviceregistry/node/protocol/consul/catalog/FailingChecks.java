package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance.CheckState;
import io.serviceregistry.node.protocol.consul.model.StoredConsulNode;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePSet;

/**
 * An immutable index of the instances and stored Consul nodes whose checks do not pass. A healthy instance takes no memory.
 *
 * @param preserved the instances that self-preservation retains. Their checks are critical while enough other instances of the service are
 *     alive, so any change of the service can change them
 */
public record FailingChecks(InState warning, InState critical, TreePSet<InstanceKey> preserved) {
    /**
     * The owners of the checks that have one status.
     *
     * @param revision an upper bound for the last change of these checks; see {@link ChangeRevisions}
     */
    public record InState(CheckStatus status, long revision, TreePSet<InstanceKey> instances, TreePSet<String> nodes) {
        private static InState empty(CheckStatus status, long revision) {
            return new InState(status, revision, TreePSet.empty(), TreePSet.empty());
        }

        private InState withInstance(InstanceKey key, List<CheckState> checks, boolean affected, long at) {
            boolean has = hasStatus(checks);
            return has || affected || instances.contains(key)
                    ? new InState(status, at, has ? instances.plus(key) : instances.minus(key), nodes)
                    : this;
        }

        private InState withNode(String name, List<CheckState> checks, Set<InstanceKey> services, long at) {
            boolean has = hasStatus(checks);
            // A check that a service derives for its node has the indexes of the node's record.
            return has
                            || nodes.contains(name)
                            || (!instances.isEmpty() && services.stream().anyMatch(instances::contains))
                    ? new InState(status, at, instances, has ? nodes.plus(name) : nodes.minus(name))
                    : this;
        }

        /** A caller may see the checks of a node only because it may discover a service there. */
        private boolean includesNodeOf(@Nullable ConsulInstance listing) {
            return listing != null && nodes.contains(listing.node());
        }

        private boolean hasStatus(List<CheckState> checks) {
            for (CheckState check : checks) {
                if (check.status() == status) {
                    return true;
                }
            }
            return false;
        }
    }

    static FailingChecks noneAt(long revision) {
        return new FailingChecks(
                InState.empty(CheckStatus.WARNING, revision),
                InState.empty(CheckStatus.CRITICAL, revision),
                TreePSet.empty());
    }

    /** Returns the checks in the state {@code warning} or {@code critical}, and none for any other name. */
    public InState in(String state) {
        return switch (state) {
            case "warning" -> warning;
            case "critical" -> critical;
            default -> InState.empty(CheckStatus.CRITICAL, 0);
        };
    }

    /** Returns the index after a change of a service. The versions must not include their stored node. */
    FailingChecks withInstance(
            InstanceKey key, @Nullable ConsulInstance before, @Nullable ConsulInstance after, long revision) {
        List<CheckState> checks = after == null ? List.of() : after.checks();
        boolean isPreserved = after != null && after.view().preserved();
        boolean affectsPreserved = isPreserved || hasPreserved(key.service());
        return new FailingChecks(
                warning.withInstance(
                        key,
                        checks,
                        affectsPreserved || warning.includesNodeOf(before) || warning.includesNodeOf(after),
                        revision),
                critical.withInstance(
                        key,
                        checks,
                        affectsPreserved || critical.includesNodeOf(before) || critical.includesNodeOf(after),
                        revision),
                isPreserved ? preserved.plus(key) : preserved.minus(key));
    }

    /** Returns the index after a change of a stored node, which is null if it was removed. */
    FailingChecks withNode(String name, @Nullable StoredConsulNode node, Set<InstanceKey> services, long revision) {
        List<CheckState> checks = node == null ? List.of() : node.checks();
        return new FailingChecks(
                warning.withNode(name, checks, services, revision),
                critical.withNode(name, checks, services, revision),
                preserved);
    }

    private boolean hasPreserved(ServiceKey service) {
        InstanceKey first = preserved.ceiling(new InstanceKey(service, ""));
        return first != null && first.service().equals(service);
    }
}
