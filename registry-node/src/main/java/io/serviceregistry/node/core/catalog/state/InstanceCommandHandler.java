package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.EndpointAddresses;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.LeaseTable;
import io.serviceregistry.node.core.quota.Growth;
import org.jspecify.annotations.Nullable;

/** Applies the commands that register, update and deregister instances, and that report the results of health checks. */
final class InstanceCommandHandler {
    private final ApplyContext context;
    private final InstanceCatalog catalog;
    private final LeaseTable leases;
    private final ChangeCollector changes;
    private final InstanceLeaseHandler expiry;
    private final InstanceWeightHandler weights;
    private final ChangeHistoryTable history;

    InstanceCommandHandler(
            ApplyContext context,
            InstanceCatalog catalog,
            LeaseTable leases,
            ChangeCollector changes,
            InstanceLeaseHandler expiry,
            InstanceWeightHandler weights,
            ChangeHistoryTable history) {
        this.context = context;
        this.catalog = catalog;
        this.leases = leases;
        this.changes = changes;
        this.expiry = expiry;
        this.weights = weights;
        this.history = history;
    }

    CommandOutcome register(RegisterInstance command) {
        InstanceKey key = command.spec().key();
        Instance previous = catalog.find(key);
        CommandOutcome rejection = previous == null ? checkNew(command) : checkExisting(previous, command);
        if (rejection != null) {
            return rejection;
        }
        InstanceSpec declared = command.spec().withDeclaredTags();
        InstanceSpec requested = supportsProbes()
                ? CheckResultMerger.afterRegistration(
                        previous == null ? null : previous.spec(),
                        declared,
                        context.timeMillis(),
                        context.featureLevel())
                : declared;
        if (!CheckResultMerger.canBeProbed(requested)) {
            return CommandOutcome.rejected(RejectionReason.PROBE_REFUSED);
        }
        if (previous != null
                && command.condition() == Condition.KEEP_LEASE
                && isInSamePlace(previous.spec(), requested)) {
            return redefine(previous, requested);
        }
        CommandOutcome overLimit = makeRoom(previous, requested, command);
        if (overLimit != null) {
            return overLimit;
        }
        ChangeReason reason = previous == null ? ChangeReason.REGISTERED : ChangeReason.REPLACED;
        changes.touch(key, reason);
        if (previous != null) {
            leases.replace(previous.leaseId(), key, context.featureLevel());
            expiry.onWithdrawn(previous);
        }
        InstanceSpec spec = requested.toBuilder()
                .key(previous == null ? catalog.internKey(key) : previous.key())
                .build();
        Lease lease = leases.grant(spec.key(), spec.ttlMillis(), context.timeMillis());
        Instance registered = weights.afterWrite(
                previous != null && isSameProcess(previous, command) ? previous : null,
                Instance.registered(spec, lease.id(), context.stamp(), reason)
                        .withEndpointAge(endpointAgeMillis(previous, command)));
        catalog.put(registered);
        expiry.afterRegistration(registered);
        return new CommandOutcome.Registered(lease.id());
    }

    /** Self-preservation relies on a lease having one zone and the same addresses for as long as it exists. */
    private static boolean isInSamePlace(InstanceSpec previous, InstanceSpec requested) {
        return previous.zone().equals(requested.zone())
                && EndpointAddresses.of(previous).equals(EndpointAddresses.of(requested));
    }

    private CommandOutcome redefine(Instance instance, InstanceSpec requested) {
        CommandOutcome outcome = change(
                instance,
                requested.toBuilder()
                        .key(instance.key())
                        .ttlMillis(instance.spec().ttlMillis())
                        .removeAfterMillis(instance.spec().removeAfterMillis())
                        .build());
        return outcome instanceof CommandOutcome.Updated ? new CommandOutcome.Registered(instance.leaseId()) : outcome;
    }

    /**
     * Returns a rejection if the registration exceeds a limit and no eviction can make room, otherwise null. Must be the last check.
     *
     * <p>Gives the whole reserve to an instance that the registry has removed, whatever protocol it returns through. Any caller can name a
     * previous lease, so that alone counts only as much as an update.
     */
    private @Nullable CommandOutcome makeRoom(
            @Nullable Instance previous, InstanceSpec spec, RegisterInstance command) {
        boolean namesLease = command.condition() == Condition.PREVIOUS_LEASE && command.previousLeaseId() > 0;
        Growth growth = previous != null || namesLease ? Growth.ACTIVITY : Growth.NEW_DATA;
        CommandOutcome rejection = checkLimits(previous, spec, growth);
        if (rejection != null && previous == null && history.hasRemoval(spec.key())) {
            growth = Growth.UPKEEP;
            rejection = checkLimits(null, spec, growth);
        }
        return rejection != null && supportsEviction() && expiry.evictFor(spec, growth) ? null : rejection;
    }

    private @Nullable CommandOutcome checkLimits(@Nullable Instance previous, InstanceSpec spec, Growth growth) {
        CommandOutcome tooMany = previous == null ? checkCounts(spec.key()) : null;
        return tooMany != null ? tooMany : catalog.checkQuota(previous, spec, growth);
    }

    private boolean supportsEviction() {
        return context.featureLevel() >= FeatureLevel.LIVE_INSTANCES_FIRST;
    }

    /** A client that returns after this cluster removed its instance has had its endpoints for an unknown time, which counts as always. */
    private long endpointAgeMillis(@Nullable Instance previous, RegisterInstance command) {
        if (context.featureLevel() < FeatureLevel.REUSED_ENDPOINTS) {
            return 0;
        }
        if (previous == null) {
            boolean returns = command.condition() == Condition.PREVIOUS_LEASE
                    && command.previousLeaseId() >= Math.max(1, leases.bootstrapId());
            return returns ? context.timeMillis() : 0;
        }
        boolean kept = previous.spec().endpoints().equals(command.spec().endpoints())
                || EndpointAddresses.of(previous.spec()).containsAll(EndpointAddresses.of(command.spec()));
        return kept ? context.timeMillis() - previous.registeredAtMillis() + previous.endpointAgeMillis() : 0;
    }

    /** Consul and Eureka clients, agents and bridges change a running instance by registering it again, with a condition. */
    private static boolean isSameProcess(Instance previous, RegisterInstance command) {
        return !previous.expired()
                && (command.expectedRevision() != 0 || command.condition() == Condition.PREVIOUS_LEASE);
    }

    private @Nullable CommandOutcome checkExisting(Instance previous, RegisterInstance command) {
        if (command.expectedRevision() != 0 && command.expectedRevision() != previous.modifiedRevision()) {
            return new CommandOutcome.Rejected(RejectionReason.REVISION_MISMATCH, previous.modifiedRevision());
        }
        if (command.condition() == Condition.IF_ABSENT) {
            return new CommandOutcome.Rejected(RejectionReason.INSTANCE_EXISTS, previous.leaseId());
        }
        if (command.condition() == Condition.PREVIOUS_LEASE && previous.leaseId() > command.previousLeaseId()) {
            return new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, previous.leaseId());
        }
        return null;
    }

    private @Nullable CommandOutcome checkNew(RegisterInstance command) {
        if (command.expectedRevision() != 0) {
            return CommandOutcome.rejected(RejectionReason.INSTANCE_NOT_FOUND);
        }
        if (command.condition() == Condition.PREVIOUS_LEASE && leases.wasReplaced(command.previousLeaseId())) {
            return CommandOutcome.rejected(RejectionReason.LEASE_REPLACED);
        }
        // Lower levels check the counts before the probes.
        return supportsEviction() ? null : checkCounts(command.spec().key());
    }

    private @Nullable CommandOutcome checkCounts(InstanceKey key) {
        ClusterSettings settings = context.settings();
        if (catalog.sizeOf(key.service()) >= settings.maxInstancesPerService()) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_INSTANCES, settings.maxInstancesPerService());
        }
        if (catalog.size() >= settings.maxInstances()) {
            return new CommandOutcome.Rejected(RejectionReason.REGISTRY_FULL, settings.maxInstances());
        }
        return null;
    }

    CommandOutcome update(UpdateInstance command) {
        Instance instance = catalog.find(command.key());
        if (instance == null || isFenced(instance, command.leaseId())) {
            return reject(instance, command.leaseId());
        }
        if (command.expectedRevision() != UpdateInstance.ANY
                && command.expectedRevision() != instance.modifiedRevision()) {
            return new CommandOutcome.Rejected(RejectionReason.REVISION_MISMATCH, instance.modifiedRevision());
        }
        InstanceSpec updated = command.appliedTo(instance.declaredSpec());
        if (supportsProbes() && command.checks() != null) {
            updated = CheckResultMerger.afterUpdate(
                    instance.spec(), updated, context.timeMillis(), context.featureLevel());
        }
        return CheckResultMerger.canBeProbed(updated)
                ? change(instance, updated)
                : CommandOutcome.rejected(RejectionReason.PROBE_REFUSED);
    }

    private boolean supportsProbes() {
        return context.featureLevel() >= FeatureLevel.PROBES;
    }

    CommandOutcome reportCheck(ReportCheck command) {
        Instance instance = catalog.find(command.key());
        if (instance == null || isFenced(instance, command.leaseId())) {
            return reject(instance, command.leaseId());
        }
        HealthCheck check = instance.spec().findCheck(command.name()).orElse(null);
        if (check == null || (command.probe() != null && !check.hasProbe(command.probe()))) {
            return CommandOutcome.rejected(RejectionReason.CHECK_NOT_FOUND);
        }
        return change(instance, CheckResultMerger.afterReport(instance.declaredSpec(), command, context.timeMillis()));
    }

    /** Changes an instance. If the outputs of its checks do not fit, they are dropped, because a failing check must always take effect. */
    private CommandOutcome change(Instance instance, InstanceSpec updated) {
        if (catalog.checkQuota(instance, updated, Growth.ACTIVITY) == null) {
            return store(instance, updated);
        }
        InstanceSpec withoutOutputs = CheckResultMerger.withoutOutputs(updated);
        CommandOutcome overQuota = catalog.checkQuota(instance, withoutOutputs, Growth.ACTIVITY);
        return overQuota == null ? store(instance, withoutOutputs) : overQuota;
    }

    private CommandOutcome store(Instance instance, InstanceSpec updated) {
        if (updated.withDeclaredTags().equals(instance.declaredSpec().withDeclaredTags())) {
            return new CommandOutcome.Updated(instance.modifiedRevision());
        }
        changes.touch(instance.key(), ChangeReason.UPDATED);
        catalog.put(weights.afterWrite(instance, instance.updated(updated, context.stamp())));
        return new CommandOutcome.Updated(context.stamp().revision());
    }

    CommandOutcome deregister(DeregisterInstance command) {
        Instance instance = catalog.find(command.key());
        if (instance == null || isFenced(instance, command.leaseId())) {
            return reject(instance, command.leaseId());
        }
        changes.touch(command.key(), ChangeReason.DEREGISTERED);
        expiry.onWithdrawn(instance);
        leases.remove(instance.leaseId());
        catalog.remove(instance.key(), context.stamp().revision());
        return CommandOutcome.DONE;
    }

    /** Fencing check: returns true if the caller gave a lease id that is not the instance's current lease. */
    private static boolean isFenced(Instance instance, long leaseId) {
        return leaseId != UpdateInstance.ANY && leaseId != instance.leaseId();
    }

    /** Returns the rejection of a command whose instance does not exist, or whose caller is fenced. */
    private CommandOutcome reject(@Nullable Instance instance, long leaseId) {
        if (leaseId == UpdateInstance.ANY) {
            return CommandOutcome.rejected(RejectionReason.INSTANCE_NOT_FOUND);
        }
        if (instance != null && leaseId < instance.leaseId()) {
            return new CommandOutcome.Rejected(RejectionReason.LEASE_REPLACED, instance.leaseId());
        }
        return CommandOutcome.rejected(
                leases.wasReplaced(leaseId) ? RejectionReason.LEASE_REPLACED : RejectionReason.LEASE_UNKNOWN);
    }
}
