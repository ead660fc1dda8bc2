package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.cli.time.PollingDeadline;
import io.serviceregistry.client.AsyncRegistryClient;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InstanceUpdate;
import io.serviceregistry.client.ReadOptions;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.RevisionMismatchException;
import io.serviceregistry.client.internal.admin.AdminCalls;
import io.serviceregistry.client.kv.KeyValueTransaction;
import io.serviceregistry.client.kv.StoredKey;
import io.serviceregistry.proto.v1.AccessServiceGrpc;
import io.serviceregistry.proto.v1.Grant;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.RevokeGrantRequest;
import io.serviceregistry.proto.v1.SetGrantRequest;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Writes planned changes, and stops at a resource that another writer has changed since the plan was made.
 *
 * <p>Writes of keys are conditional on their revision, and writes of instances on their lease. The API has no condition for quotas, grants and
 * overrides, so each of them is read again immediately before its write.
 *
 * <p>Instances that do not depend on each other are written concurrently, in windows. No write starts before all writes of the previous
 * window have succeeded.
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

    /** A resource differs from the one on which the plan is based. */
    private static final class ConcurrentChange extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    private final RegistryClient client;
    private final InstanceImporter importer;
    private final LiveResourceReader live;
    private final CliClock clock;
    private int written;

    public ChangeWriter(RegistryClient client, LiveResourceReader live, CliClock clock) {
        this.client = client;
        this.importer = new InstanceImporter(client);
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
            List<PlannedChange> window = rest.stream()
                    .limit(BulkWrites.MAX_IN_FLIGHT)
                    .takeWhile(change -> isIndependent(change) && isDeletion(change) == isDeletion(rest.get(0)))
                    .toList();
            Map<PlannedChange, RuntimeException> failures = new LinkedHashMap<>();
            Consumer<PlannedChange> succeeded = done.andThen(result -> written++);
            if (window.isEmpty()) {
                writeAlone(rest, succeeded, failures);
            } else {
                writeWindow(window, succeeded, failures);
            }
            failures.forEach((change, failure) -> done.accept(change.as(Action.FAIL, reason(failure))));
            failures.entrySet().stream().findFirst().ifPresent(first -> {
                throw stoppedAt(first.getKey(), first.getValue(), changes.size());
            });
        }
    }

    /** Returns true if the order of an instance's write does not matter. The oldest registration gets an exclusive tag. */
    private static boolean isIndependent(PlannedChange change) {
        return change.resource() instanceof InstanceResource instance
                && (isDeletion(change) || instance.spec().exclusiveTags().isEmpty());
    }

    private static boolean isDeletion(PlannedChange change) {
        return change.action() == Action.DELETE;
    }

    /** Waits for every write of a window, and repeats those that a rate limit has rejected unless another write has failed. */
    private void writeWindow(
            List<PlannedChange> window,
            Consumer<PlannedChange> succeeded,
            Map<PlannedChange, RuntimeException> failures) {
        PollingDeadline retries = BulkWrites.retries(clock);
        List<PlannedChange> pending = window;
        do {
            failures.clear();
            List<CompletableFuture<PlannedChange>> results = pending.stream()
                    .map(change -> writeInstance(change, (InstanceResource) change.resource()))
                    .toList();
            for (int i = 0; i < results.size(); i++) {
                try {
                    succeeded.accept(BulkWrites.await(results.get(i)));
                } catch (RegistryException | ConcurrentChange e) {
                    failures.put(pending.get(i), e);
                }
            }
            pending = List.copyOf(failures.keySet());
        } while (!pending.isEmpty() && failures.values().stream().allMatch(BulkWrites::isThrottled) && retries.pause());
    }

    private void writeAlone(
            List<PlannedChange> rest,
            Consumer<PlannedChange> succeeded,
            Map<PlannedChange, RuntimeException> failures) {
        try {
            BulkWrites.throttled(clock, () -> writeFirst(rest)).forEach(succeeded);
        } catch (ConcurrentChange e) {
            failures.put(rest.get(0), e);
        } catch (RegistryException e) {
            // A transaction names the condition that has failed.
            failures.put(rest.get(Integer.parseInt(e.details().metadata().getOrDefault("condition", "0"))), e);
        }
    }

    /** Puts deletions after writes, so that a renamed instance leaves no gap, and the caller's own admin grant last. */
    private List<PlannedChange> inWriteOrder(List<PlannedChange> plan) {
        List<PlannedChange> changes = plan.stream()
                .filter(change -> change.action().isWrite())
                .sorted(Comparator.<PlannedChange, Boolean>comparing(
                                change -> live.permissions().dependsOn(change.current()))
                        .thenComparing(ChangeWriter::isDeletion)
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
                                : BulkWrites.await(writeInstance(first, (InstanceResource) first.resource())));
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

    private CompletableFuture<PlannedChange> writeInstance(PlannedChange change, InstanceResource desired) {
        return change.current() instanceof InstanceResource planned
                ? rereadAndChange(change, desired, planned, MAX_UPDATE_ATTEMPTS)
                : client.async()
                        .register(desired.spec(), RegisterCondition.ifAbsent())
                        .thenApply(lease -> change);
    }

    private CompletableFuture<PlannedChange> rereadAndChange(
            PlannedChange change, InstanceResource desired, InstanceResource planned, int attempts) {
        return client.async()
                .getInstance(desired.spec().key(), ReadOptions.linearizable())
                .thenCompose(latest -> {
                    if (!InstanceResource.of(latest.instance()).isSameRegistration(planned)) {
                        throw new ConcurrentChange();
                    }
                    return changeInstance(change, desired, latest.instance());
                })
                .exceptionallyCompose(failure -> attempts > 1 && failure.getCause() instanceof RevisionMismatchException
                        ? rereadAndChange(change, desired, planned, attempts - 1)
                        : CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<PlannedChange> changeInstance(
            PlannedChange change, InstanceResource desired, Instance latest) {
        AsyncRegistryClient async = client.async();
        if (isDeletion(change)) {
            return async.deregister(latest.key(), latest.leaseId()).thenApply(header -> change);
        }
        InstanceResource stored = InstanceResource.of(latest);
        InstanceSpec spec = desired.specReplacing(stored);
        InstanceUpdate update = InstanceUpdate.of(latest.key(), latest.leaseId())
                .ifRevision(latest.modifiedRevision())
                .withChecks(spec.checks());
        if (change.action() == Action.VERIFY) {
            return async.update(update)
                    .thenApply(updated -> updated.modifiedRevision() == latest.modifiedRevision()
                            ? new PlannedChange(Action.UNCHANGED, desired, stored, "")
                            : new PlannedChange(Action.UPDATE, desired, stored, "header values"));
        }
        CompletableFuture<?> response = desired.canUpdate(stored)
                ? async.update(update.withMetadata(spec.metadata()).withWeight(spec.weight()))
                : async.register(spec, RegisterCondition.previousLease(latest.leaseId()));
        return response.thenApply(unused -> change);
    }

    private PlannedChange importInstance(PlannedChange change, ProtocolInstanceResource desired) {
        if (!(change.current() instanceof ProtocolInstanceResource planned)) {
            importer.write(desired);
            return change;
        }
        ProtocolInstanceResource latest = importer.preview(desired)
                .filter(stored ->
                        stored.leaseId() == planned.leaseId() && stored.fields().equals(planned.fields()))
                .orElseThrow(ConcurrentChange::new);
        ProtocolInstanceResource replacement = desired.replacing(latest);
        if (change.action() == Action.VERIFY) {
            // An update of the checks keeps the data of the protocol.
            InstanceResource common = new InstanceResource(replacement.spec(), 0);
            return BulkWrites.await(
                    writeInstance(new PlannedChange(Action.VERIFY, common, latest.common(), ""), common));
        }
        importer.write(replacement);
        return change;
    }

    private PlannedChange writeQuota(PlannedChange change, QuotaResource desired) {
        requireUnchanged(change, live.findQuota(desired.namespace()).orElse(null));
        var request = SetQuotaRequest.newBuilder()
                .setNamespace(desired.namespace())
                .setMaxInstances(desired.maxInstances())
                .setMaxSizeBytes(desired.maxBytes())
                .build();
        AdminCalls.of(client).call(QuotaServiceGrpc.getSetQuotaMethod(), request);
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
            AdminCalls.of(client)
                    .call(
                            AccessServiceGrpc.getRevokeGrantMethod(),
                            RevokeGrantRequest.newBuilder()
                                    .setWho(grant.getWho())
                                    .build());
        } else if (desired.fromBackup() && change.current() instanceof GrantResource stored) {
            return restoreGrant(change, desired, stored);
        } else {
            setGrant(grant, change.current() == null ? desired.tokenHash() : "");
        }
        return change;
    }

    /** Sends the backup's hash with an existing grant, so that a new token of the same name never gets the rules of the old one. */
    private PlannedChange restoreGrant(PlannedChange change, GrantResource desired, GrantResource stored) {
        boolean verify = change.action() == Action.VERIFY;
        Grant grant = verify ? stored.grant() : desired.grant();
        try {
            setGrant(grant, desired.tokenHash());
            return verify ? new PlannedChange(Action.UNCHANGED, desired, stored, "") : change;
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.TOKEN_EXISTS) {
                throw e;
            }
            return new PlannedChange(Action.SKIP, desired, stored, "the token now has another secret: revoke it first");
        }
    }

    private void setGrant(Grant grant, String tokenHash) {
        var request = SetGrantRequest.newBuilder()
                .setWho(grant.getWho())
                .addAllRules(grant.getRulesList())
                .setNote(grant.getNote())
                .setTokenHash(tokenHash);
        AdminCalls.of(client).call(AccessServiceGrpc.getSetGrantMethod(), request.build());
    }

    private static void requireUnchanged(PlannedChange change, @Nullable ManagedResource latest) {
        if (!Objects.equals(change.current(), latest)) {
            throw new ConcurrentChange();
        }
    }

    private static boolean isConflict(RuntimeException failure) {
        return !(failure instanceof RegistryException rejected) || CONFLICTS.contains(rejected.reason());
    }

    private static String reason(RuntimeException failure) {
        return isConflict(failure) ? "another writer has just changed it" : String.valueOf(failure.getMessage());
    }

    private RuntimeException stoppedAt(PlannedChange change, RuntimeException failure, int total) {
        String message = "stopped at " + change.id() + ", after " + written + " of " + total
                + (total == 1 ? " write: " : " writes: ") + reason(failure);
        return failure instanceof RegistryException rejected && !isConflict(rejected)
                ? new RegistryException(message, rejected.details(), rejected)
                : new CliException(CliExitCode.FAILED, "CONCURRENT_CHANGE", message + "; run the command again");
    }
}
