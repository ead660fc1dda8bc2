package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Grant;
import io.serviceregistry.client.GrantRequest;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.ProtocolInstance;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.RevisionMismatchException;
import io.serviceregistry.client.kv.KeyValueTransaction;
import io.serviceregistry.client.kv.StoredKey;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes planned changes, and stops at a resource that another writer has changed since the plan was made.
 *
 * <p>Writes of keys are conditional on their revision, and writes of instances on their lease. The API has no condition for quotas, grants and
 * overrides, so each of them is read again immediately before its write.
 */
public final class ChangeWriter {

    /** How often an update is tried. A check result changes an instance's revision without being a conflict. */
    private static final int MAX_UPDATE_ATTEMPTS = 5;

    private static final Set<ErrorReason> CONFLICTS = Set.of(
            ErrorReason.CONDITION_FAILED,
            ErrorReason.INSTANCE_EXISTS,
            ErrorReason.INSTANCE_NOT_FOUND,
            ErrorReason.LEASE_REPLACED,
            ErrorReason.LEASE_UNKNOWN,
            ErrorReason.REVISION_MISMATCH,
            ErrorReason.TOKEN_EXISTS,
            ErrorReason.GRANT_NOT_FOUND);

    private final RegistryClient client;
    private final LiveResourceReader live;
    private final CliClock clock;
    private int written;

    public ChangeWriter(RegistryClient client, LiveResourceReader live, CliClock clock) {
        this.client = client;
        this.live = live;
        this.clock = clock;
    }

    /** Writes the changes that need a write, and passes the result of each to {@code done}. Checks all permissions first. */
    public void write(List<PlannedChange> plan, Consumer<PlannedChange> done) {
        List<PlannedChange> changes = inWriteOrder(plan);
        changes.forEach(change -> live.permissions().require(change.resource(), true));
        written = 0;
        while (written < changes.size()) {
            List<PlannedChange> rest = changes.subList(written, changes.size());
            try {
                List<PlannedChange> results = BulkWrites.throttled(clock, () -> writeFirst(rest));
                written += results.size();
                results.forEach(done);
            } catch (RegistryException e) {
                if (CONFLICTS.contains(e.reason())) {
                    throw conflict(
                            rest.get(Integer.parseInt(e.details().metadata().getOrDefault("condition", "0"))));
                }
                throw new RegistryException(stoppedAt(rest.get(0)) + e.getMessage(), e.details(), e);
            }
        }
    }

    /** Puts deletions after writes, so that a renamed instance leaves no gap, and the caller's own admin grant last. */
    private List<PlannedChange> inWriteOrder(List<PlannedChange> plan) {
        List<PlannedChange> changes = plan.stream()
                .filter(change -> change.action().isWrite())
                .sorted(Comparator.<PlannedChange, Boolean>comparing(
                                change -> live.permissions().dependsOn(change.current()))
                        .thenComparing(change -> change.action() == Action.DELETE)
                        .thenComparing(change -> change.id().kind() != ResourceKind.QUOTA)
                        // A Consul node precedes the services that take their address and health from it.
                        .thenComparing(change ->
                                !(change.resource() instanceof ProtocolInstanceResource node && node.isConsulNode()))
                        .thenComparing(PlannedChange::id))
                .collect(Collectors.toCollection(ArrayList::new));
        // Only the registry knows its kv.max-value-size. The largest value goes first, so that it is rejected
        // before anything but the quotas is written.
        int quotas = (int) changes.stream()
                .filter(change -> change.id().kind() == ResourceKind.QUOTA)
                .count();
        changes.stream()
                .max(Comparator.comparingInt(ChangeWriter::valueBytes))
                .filter(largest -> valueBytes(largest) > 0)
                .ifPresent(largest -> changes.add(quotas, changes.remove(changes.indexOf(largest))));
        return changes;
    }

    private static int valueBytes(PlannedChange change) {
        return change.action() != Action.DELETE && change.resource() instanceof KeyResource key
                ? key.entry().value().length
                : 0;
    }

    /** Writes at least the first change, and returns the results. */
    private List<PlannedChange> writeFirst(List<PlannedChange> changes) {
        PlannedChange first = changes.get(0);
        return switch (first.id().kind()) {
            case QUOTA -> List.of(writeQuota(first, (QuotaResource) first.resource()));
            case KEY -> writeKeys(first.id().namespace(), changes);
            case OVERRIDE -> List.of(writeOverride(first, (OverrideResource) first.resource()));
            case WEIGHT -> List.of(writeWeight(first, (WeightResource) first.resource()));
            case INSTANCE ->
                List.of(
                        first.resource() instanceof ProtocolInstanceResource imported
                                ? importInstance(first, imported)
                                : writeInstance(first, (InstanceResource) first.resource()));
            case GRANT -> List.of(writeGrant(first, (GrantResource) first.resource()));
        };
    }

    private List<PlannedChange> writeKeys(String namespace, List<PlannedChange> changes) {
        KeyValueTransaction batch = client.kv(namespace).transaction();
        int count = 0;
        int bytes = 0;
        for (PlannedChange change : changes) {
            bytes += valueBytes(change);
            boolean full =
                    2 * count == BulkWrites.MAX_BATCH_OPERATIONS || (count > 0 && bytes > BulkWrites.MAX_BATCH_BYTES);
            if (full
                    || !(change.resource() instanceof KeyResource key)
                    || !key.namespace().equals(namespace)) {
                break;
            }
            StoredKey entry = key.entry();
            batch.ifRevision(
                    entry.key(),
                    change.current() instanceof KeyResource stored
                            ? stored.entry().modifiedRevision()
                            : 0);
            if (change.action() == Action.DELETE) {
                batch.delete(entry.key());
            } else {
                batch.put(entry.key(), entry.value(), entry.flags());
            }
            count++;
        }
        batch.commit();
        return changes.subList(0, count);
    }

    private PlannedChange writeInstance(PlannedChange change, InstanceResource desired) {
        if (!(change.current() instanceof InstanceResource planned)) {
            client.register(desired.spec(), RegisterCondition.ifAbsent());
            return change;
        }
        for (int attempt = 1; ; attempt++) {
            Instance latest = client.getInstance(desired.spec().key()).instance();
            if (!InstanceResource.of(latest).isSameRegistration(planned)) {
                throw conflict(change);
            }
            try {
                return changeInstance(change, desired, latest);
            } catch (RevisionMismatchException e) {
                if (attempt == MAX_UPDATE_ATTEMPTS) {
                    throw e;
                }
            }
        }
    }

    private PlannedChange changeInstance(PlannedChange change, InstanceResource desired, Instance latest) {
        if (change.action() == Action.DELETE) {
            client.deregister(latest.key(), latest.leaseId());
            return change;
        }
        InstanceResource stored = InstanceResource.of(latest);
        InstanceSpec spec = desired.specReplacing(stored);
        InstanceUpdate update = InstanceUpdate.of(latest.key(), latest.leaseId())
                .ifRevision(latest.modifiedRevision())
                .withChecks(spec.checks());
        if (change.action() == Action.VERIFY) {
            return client.update(update).modifiedRevision() == latest.modifiedRevision()
                    ? new PlannedChange(Action.UNCHANGED, desired, stored, "")
                    : new PlannedChange(Action.UPDATE, desired, stored, "header values");
        }
        if (desired.canUpdate(stored)) {
            client.update(update.withMetadata(spec.metadata()).withWeight(spec.weight()));
        } else {
            client.register(spec, RegisterCondition.previousLease(latest.leaseId()));
        }
        return change;
    }

    private PlannedChange importInstance(PlannedChange change, ProtocolInstanceResource desired) {
        if (!(change.current() instanceof ProtocolInstanceResource planned)) {
            client.importInstance(desired.instance());
            return change;
        }
        ProtocolInstanceResource latest = client.previewImport(desired.instance())
                .map(ProtocolInstanceResource::new)
                .filter(stored ->
                        stored.instance().leaseId() == planned.instance().leaseId()
                                && stored.fields().equals(planned.fields()))
                .orElseThrow(() -> conflict(change));
        ProtocolInstance replacement = desired.replacing(latest);
        if (change.action() == Action.VERIFY) {
            // An update of the checks keeps the data of the protocol.
            InstanceResource common = new InstanceResource(replacement.spec(), 0);
            return writeInstance(new PlannedChange(Action.VERIFY, common, latest.common(), ""), common);
        }
        client.importInstance(replacement);
        return change;
    }

    private PlannedChange writeQuota(PlannedChange change, QuotaResource desired) {
        requireUnchanged(change, live.findQuota(desired.namespace()).orElse(null));
        client.setQuota(desired.namespace(), desired.maxInstances(), desired.maxBytes());
        return change;
    }

    private PlannedChange writeOverride(PlannedChange change, OverrideResource desired) {
        requireUnchanged(change, live.findOverride(change.id()).orElse(null));
        desired.writeTo(client);
        return change;
    }

    private PlannedChange writeWeight(PlannedChange change, WeightResource desired) {
        requireUnchanged(change, live.findOverride(change.id()).orElse(null));
        desired.writeTo(client);
        return change;
    }

    private PlannedChange writeGrant(PlannedChange change, GrantResource desired) {
        requireUnchanged(change, live.findGrant(change.id()).orElse(null));
        Grant grant = desired.grant();
        if (change.action() == Action.DELETE) {
            client.revokeGrant(grant.who());
        } else if (desired.fromBackup() && change.current() instanceof GrantResource stored) {
            return restoreGrant(change, desired, stored);
        } else {
            client.setGrant(new GrantRequest(
                    grant.who(),
                    grant.rules(),
                    grant.note(),
                    null,
                    change.current() == null ? desired.tokenHash() : ""));
        }
        return change;
    }

    /** Sends the backup's hash with an existing grant, so that a new token of the same name never gets the rules of the old one. */
    private PlannedChange restoreGrant(PlannedChange change, GrantResource desired, GrantResource stored) {
        boolean verify = change.action() == Action.VERIFY;
        Grant grant = verify ? stored.grant() : desired.grant();
        try {
            client.setGrant(new GrantRequest(grant.who(), grant.rules(), grant.note(), null, desired.tokenHash()));
            return verify ? new PlannedChange(Action.UNCHANGED, desired, stored, "") : change;
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.TOKEN_EXISTS) {
                throw e;
            }
            return new PlannedChange(Action.SKIP, desired, stored, "the token now has another secret: revoke it first");
        }
    }

    private void requireUnchanged(PlannedChange change, @Nullable ManagedResource latest) {
        if (!Objects.equals(change.current(), latest)) {
            throw conflict(change);
        }
    }

    private CliException conflict(PlannedChange change) {
        return new CliException(
                CliExitCode.FAILED,
                "CONCURRENT_CHANGE",
                stoppedAt(change) + "another writer has just changed it; run the command again");
    }

    private String stoppedAt(PlannedChange change) {
        return "stopped at " + change.id() + ", after " + written + (written == 1 ? " write: " : " writes: ");
    }
}
