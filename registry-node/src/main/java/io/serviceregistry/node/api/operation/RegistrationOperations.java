package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.cluster.LeaseRenewalSubmitter;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.validation.FieldValidator;
import io.serviceregistry.node.api.validation.InstanceValidator;
import io.serviceregistry.node.api.validation.WeightValidator;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.replication.WritePriority;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * API operations that register, renew, update and deregister instances, and report check results. Thread-safe and non-blocking.
 *
 * <p>Every method either throws {@link FieldValidationException} or {@link NotServingException} before anything is proposed, or returns a
 * future that completes as described in {@code Writes}. It fails with {@link CommandRejectedException} if the state machine rejects the command.
 * The request id is null if the caller sent none.
 */
public final class RegistrationOperations {
    /** Maximum number of leases in one renewal request. */
    public static final int MAX_RENEWALS = 10_000;

    /** The result of a successful registration. */
    public record Registered(CommandPosition position, long leaseId, long ttlMillis) {}

    /** The result of a successful instance update. */
    public record Updated(CommandPosition position, long modifiedRevision) {}

    /** The result of a successful deregistration. */
    public record Deregistered(CommandPosition position, boolean reasonRecorded) {}

    /**
     * The result of a renewal request. Every lease that is not listed was renewed.
     *
     * @param denied in ascending order
     * @param caller the caller's name, or its address if it is anonymous
     */
    public record Renewed(
            CommandPosition position, CommandOutcome.Renewed exceptions, List<Long> denied, String caller) {}

    private final ApiCommandSubmitter submissions;
    private final RenewalAuthorizer renewals;
    private final ProbeAuthorizer probes;
    private final AdmissionControl admission;

    /** @param resolver returns the addresses of a host name, without blocking */
    public RegistrationOperations(
            ApiCommandSubmitter submissions,
            LeaseRenewalSubmitter renewals,
            AdmissionControl admission,
            Function<String, CompletableFuture<List<InetAddress>>> resolver) {
        this.probes = new ProbeAuthorizer(admission, resolver);
        this.submissions = submissions;
        this.renewals = new RenewalAuthorizer(renewals, admission);
        this.admission = admission;
    }

    /**
     * Registers an instance.
     *
     * @param previousLeaseId the caller's previous lease if the condition is {@link Condition#PREVIOUS_LEASE}, otherwise 0
     */
    public CompletableFuture<Registered> register(
            ApiCaller caller,
            @Nullable RequestId request,
            InstanceSpec.Builder draft,
            Condition condition,
            long previousLeaseId) {
        InstanceSpec spec = validated(draft);
        if (condition == Condition.PREVIOUS_LEASE) {
            FieldValidator.number("previous_lease_id", previousLeaseId, 1, Long.MAX_VALUE);
        }
        return submit(caller, request, new RegisterInstance(spec, condition, previousLeaseId))
                .thenApply(result -> new Registered(result.position(), leaseId(result), spec.ttlMillis()));
    }

    /** Registers an instance only if its current revision is {@code seenRevision}, where 0 means that it must not exist. */
    public CompletableFuture<CommandPosition> replace(ApiCaller caller, InstanceSpec.Builder draft, long seenRevision) {
        return submit(caller, null, replacement(validated(draft), seenRevision)).thenApply(CommandResult::position);
    }

    /** Like {@link #replace} for an existing instance, but leaves its lease and deadline unchanged unless its zone or addresses change. */
    public CompletableFuture<CommandPosition> redefine(
            ApiCaller caller, InstanceSpec.Builder draft, long seenRevision) {
        return submit(caller, null, redefinition(validated(draft), seenRevision))
                .thenApply(CommandResult::position);
    }

    /** Returns the command of {@link #redefine}. */
    public static RegisterInstance redefinition(InstanceSpec spec, long seenRevision) {
        return new RegisterInstance(spec, Condition.KEEP_LEASE, 0, seenRevision);
    }

    /** Returns the command of {@link #replace}. */
    public static RegisterInstance replacement(InstanceSpec spec, long seenRevision) {
        return new RegisterInstance(spec, seenRevision == 0 ? Condition.IF_ABSENT : Condition.NONE, 0, seenRevision);
    }

    /**
     * Registers an instance with this node's own credentials, for a caller whose permission the state machine does not know.
     *
     * @param auditText the text of the audit line
     * @param need the permission that replaces the one for the instance's service, also for its probes
     */
    public CompletableFuture<Registered> registerOnBehalf(
            ApiCaller caller,
            String auditText,
            RequiredPermission need,
            @Nullable RequestId request,
            RegisterInstance given) {
        RegisterInstance command = new RegisterInstance(
                validated(given.spec().toBuilder()),
                given.condition(),
                given.previousLeaseId(),
                given.expectedRevision());
        ApiCaller internal = new ApiCaller(caller.address(), caller.timeout(), RequestCredentials.INTERNAL);
        AdmittedRequest ticket = admission.admit(caller, ApiRequestKind.REGISTER, need);
        CompletableFuture<Registered> registered = admission
                .authorizeLinearizably(ticket)
                .thenCompose(from -> probes.authorize(ticket, from, need.scope(), command))
                .thenCompose(amended -> submissions.submit(
                        internal, ApiRequestKind.REGISTER, WritePriority.REGISTRATION, request, amended))
                .thenApply(result -> new Registered(
                        result.position(), leaseId(result), command.spec().ttlMillis()));
        return admission.audit(ticket, () -> auditText).track(registered, done -> OptionalLong.empty());
    }

    /** Renews 1..{@link #MAX_RENEWALS} distinct leases. The array is neither modified nor retained. */
    public CompletableFuture<Renewed> renew(ApiCaller caller, long[] leaseIds) {
        long[] sorted = sortedDistinct(leaseIds);
        AdmittedRequest ticket = admission.admit(caller, ApiRequestKind.RENEW, RequiredPermission.RENEW_ANY);
        return renewals.renew(ticket, sorted);
    }

    /** Updates a registered instance. */
    public CompletableFuture<Updated> update(ApiCaller caller, @Nullable RequestId request, UpdateInstance update) {
        UpdateInstance command = InstanceValidator.update(update);
        WeightValidator.warmup("metadata", command.metadata());
        return submissions
                .submitAmended(
                        caller,
                        ApiRequestKind.REGISTER,
                        lane(command.status()),
                        request,
                        command,
                        ticket -> probes.authorize(ticket, command))
                .thenApply(RegistrationOperations::updated);
    }

    /** Updates the result of one health check of an instance. */
    public CompletableFuture<Updated> reportCheck(ApiCaller caller, @Nullable RequestId request, ReportCheck report) {
        return submissions
                .submit(
                        caller,
                        ApiRequestKind.REGISTER,
                        WritePriority.REGISTRATION,
                        request,
                        InstanceValidator.report(report))
                .thenApply(RegistrationOperations::updated);
    }

    /** Removes an instance. Unless {@code leaseId} is 0, the instance must have that lease. */
    public CompletableFuture<CommandPosition> deregister(
            ApiCaller caller, @Nullable RequestId request, InstanceKey key, long leaseId) {
        return deregister(caller, request, new DeregisterInstance(key, leaseId)).thenApply(Deregistered::position);
    }

    /** Removes an instance. Drops the reason if the feature level is too low for it, because a dead instance must leave in any case. */
    public CompletableFuture<Deregistered> deregister(
            ApiCaller caller, @Nullable RequestId request, DeregisterInstance requested) {
        DeregisterInstance valid = InstanceValidator.deregistration(requested);
        DeregisterInstance command = valid.requiredLevel() <= submissions.featureLevel() ? valid : valid.asRequested();
        return submissions
                .submit(caller, ApiRequestKind.REGISTER, WritePriority.LEAVE, request, command)
                .thenApply(result -> new Deregistered(result.position(), command.hasReason()));
    }

    /**
     * Authorizes and audits a write that another system executes. Nothing enters the log.
     *
     * @param auditText the text of the audit line
     * @param write called only if the caller has all the permissions
     */
    public <T> CompletableFuture<T> forward(
            ApiCaller caller, String auditText, Supplier<CompletableFuture<T>> write, RequiredPermission... needs) {
        return forwardWithPermissions(caller, auditText, permissions -> write.get(), needs);
    }

    /** Like {@link #forward}, for a write that depends on the permissions with which the caller was authorized. */
    public <T> CompletableFuture<T> forwardWithPermissions(
            ApiCaller caller,
            String auditText,
            Function<Permissions, CompletableFuture<T>> write,
            RequiredPermission... needs) {
        AdmittedRequest ticket = admission.admit(caller, ApiRequestKind.REGISTER, needs);
        return admission
                .audit(ticket, () -> auditText)
                .track(
                        admission
                                .authorizeLinearizably(ticket)
                                .thenCompose(allowed -> write.apply(allowed.permissions())),
                        done -> OptionalLong.empty());
    }

    /** Returns the number of writes of this node's callers that wait for the log, without renewals. */
    public int pendingWrites() {
        return submissions.pending();
    }

    private CompletableFuture<CommandResult> submit(
            ApiCaller caller, @Nullable RequestId request, RegisterInstance command) {
        return submissions.submitAmended(
                caller,
                ApiRequestKind.REGISTER,
                WritePriority.REGISTRATION,
                request,
                command,
                ticket -> probes.authorize(ticket, command.requiredPermission().scope(), command));
    }

    private static InstanceSpec validated(InstanceSpec.Builder draft) {
        InstanceSpec spec = InstanceValidator.spec("instance", draft);
        if (spec.key().service().namespace().equals(AccessRule.NODES)) {
            throw new FieldValidationException(
                    "instance.key.namespace", AccessRule.NODES, "another one, because rules use it for Consul nodes");
        }
        WeightValidator.warmup("instance.metadata", spec.metadata());
        return spec;
    }

    /** Returns the write queue for a status change. Taking an instance out of service has priority over registrations. */
    private static WritePriority lane(@Nullable DeclaredInstanceStatus status) {
        return status == DeclaredInstanceStatus.DRAINING
                        || status == DeclaredInstanceStatus.OUT_OF_SERVICE
                        || status == DeclaredInstanceStatus.DOWN
                ? WritePriority.LEAVE
                : WritePriority.REGISTRATION;
    }

    private static long[] sortedDistinct(long[] leaseIds) {
        if (leaseIds.length < 1 || leaseIds.length > MAX_RENEWALS) {
            throw FieldValidationException.describing("lease_ids", leaseIds.length + " of them", "1.." + MAX_RENEWALS);
        }
        for (int i = 0; i < leaseIds.length; i++) {
            if (leaseIds[i] < 1) { // builds the field name only on failure
                FieldValidator.number("lease_ids[" + i + ']', leaseIds[i], 1, Long.MAX_VALUE);
            }
        }
        long[] sorted = leaseIds.clone();
        Arrays.sort(sorted);
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i] == sorted[i - 1]) {
                throw new FieldValidationException("lease_ids", Long.toString(sorted[i]), "each lease once");
            }
        }
        return sorted;
    }

    static Updated updated(CommandResult result) {
        if (result.outcome() instanceof CommandOutcome.Updated updated) {
            return new Updated(result.position(), updated.modifiedRevision());
        }
        throw unexpected(result);
    }

    static long leaseId(CommandResult result) {
        if (result.outcome() instanceof CommandOutcome.Registered registered) {
            return registered.leaseId();
        }
        throw unexpected(result);
    }

    static IllegalStateException unexpected(CommandResult result) {
        return new IllegalStateException("outcome: " + result.outcome() + " (expected: that of the command submitted)");
    }
}
