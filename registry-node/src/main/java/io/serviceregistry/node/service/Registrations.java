package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.DeregisterInstance;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.Position;
import io.serviceregistry.node.core.command.RegisterInstance;
import io.serviceregistry.node.core.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.command.ReportCheck;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.command.UpdateInstance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.replication.Lane;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * API operations that register, renew, update and deregister instances, and report check results. Thread-safe and non-blocking.
 *
 * <p>Every method either throws {@link InvalidFieldException} or {@link NotServingException} before anything is proposed, or returns a
 * future that completes as described in {@code Writes}. It fails with {@link RejectedException} if the state machine rejects the command.
 * The request id is null if the caller sent none.
 */
public final class Registrations {
    /** Maximum number of leases in one renewal request. */
    public static final int MAX_RENEWALS = 10_000;

    /** The result of a successful registration. */
    public record Registered(Position position, long leaseId, long ttlMillis) {}

    /** The result of a successful instance update. */
    public record Updated(Position position, long modifiedRevision) {}

    /** The result of a renewal request. Every lease that is not listed was renewed. {@code denied} is in ascending order. */
    public record Renewed(Position position, Outcome.Renewed exceptions, List<Long> denied) {}

    private final Submissions submissions;
    private final JudgedRenewals renewals;
    private final AdmissionControl admission;

    public Registrations(Submissions submissions, Renewals renewals, AdmissionControl admission) {
        this.submissions = submissions;
        this.renewals = new JudgedRenewals(renewals, admission);
        this.admission = admission;
    }

    /**
     * Registers an instance.
     *
     * @param previousLeaseId the caller's previous lease if the condition is {@link Condition#PREVIOUS_LEASE}, otherwise 0
     */
    public CompletableFuture<Registered> register(
            Caller caller,
            @Nullable RequestId request,
            InstanceDraft draft,
            Condition condition,
            long previousLeaseId) {
        RequestId checked = checked(request);
        InstanceSpec spec = InstanceRules.spec("instance", draft);
        if (condition == Condition.PREVIOUS_LEASE) {
            FieldRules.number("previous_lease_id", previousLeaseId, 1, Long.MAX_VALUE);
        }
        return submissions
                .submit(
                        caller,
                        Action.REGISTER,
                        Lane.REGISTRATION,
                        checked,
                        new RegisterInstance(spec, condition, previousLeaseId))
                .thenApply(result -> new Registered(result.position(), leaseId(result), spec.ttlMillis()));
    }

    /** Registers an instance only if its current revision is {@code seenRevision}, where 0 means that it must not exist. */
    public CompletableFuture<Position> replace(Caller caller, InstanceDraft draft, long seenRevision) {
        RegisterInstance command = new RegisterInstance(
                InstanceRules.spec("instance", draft),
                seenRevision == 0 ? Condition.IF_ABSENT : Condition.NONE,
                0,
                seenRevision);
        return submissions
                .submit(caller, Action.REGISTER, Lane.REGISTRATION, null, command)
                .thenApply(Result::position);
    }

    /** Renews 1..{@link #MAX_RENEWALS} distinct leases. The array is neither modified nor retained. */
    public CompletableFuture<Renewed> renew(Caller caller, long[] leaseIds) {
        long[] sorted = sortedDifferent(leaseIds);
        Pass pass = admission.admit(caller, Action.RENEW, Need.of(Verb.REGISTER, Scope.SOMETHING));
        return renewals.renew(pass, sorted);
    }

    /** Updates a registered instance. */
    public CompletableFuture<Updated> update(Caller caller, @Nullable RequestId request, InstanceUpdate update) {
        RequestId checked = checked(request);
        UpdateInstance command = InstanceRules.update(update);
        return submissions
                .submit(caller, Action.REGISTER, lane(command.status()), checked, command)
                .thenApply(Registrations::updated);
    }

    /** Updates the result of one health check of an instance. */
    public CompletableFuture<Updated> reportCheck(Caller caller, @Nullable RequestId request, ReportCheck report) {
        RequestId checked = checked(request);
        return submissions
                .submit(caller, Action.REGISTER, Lane.REGISTRATION, checked, InstanceRules.report(report))
                .thenApply(Registrations::updated);
    }

    /** Removes an instance. Unless {@code leaseId} is 0, the instance must have that lease. */
    public CompletableFuture<Position> deregister(
            Caller caller, @Nullable RequestId request, InstanceKey key, long leaseId) {
        RequestId checked = checked(request);
        DeregisterInstance command =
                new DeregisterInstance(InstanceRules.key("key", key), InstanceRules.leaseId("lease_id", leaseId));
        return submissions
                .submit(caller, Action.REGISTER, Lane.LEAVE, checked, command)
                .thenApply(Result::position);
    }

    /**
     * Authorizes and audits a write that another system executes. Nothing enters the log.
     *
     * @param what the text of the audit line
     * @param write called only if the caller has all the permissions
     */
    public <T> CompletableFuture<T> forward(
            Caller caller, String what, Supplier<CompletableFuture<T>> write, Need... needs) {
        Pass pass = admission.admit(caller, Action.REGISTER, needs);
        return admission
                .audit(pass, () -> what)
                .of(
                        admission.judgeLinearizably(pass).thenCompose(allowed -> write.get()),
                        done -> OptionalLong.empty());
    }

    /** Returns the number of writes of this node's callers that wait for the log, without renewals. */
    public int pendingWrites() {
        return submissions.pending();
    }

    /** Returns the write queue for a status change. Taking an instance out of service has priority over registrations. */
    private static Lane lane(@Nullable Status status) {
        return status == Status.DRAINING || status == Status.OUT_OF_SERVICE || status == Status.DOWN
                ? Lane.LEAVE
                : Lane.REGISTRATION;
    }

    private static @Nullable RequestId checked(@Nullable RequestId request) {
        return request == null ? null : InstanceRules.request("request_id", request);
    }

    private static long[] sortedDifferent(long[] leaseIds) {
        if (leaseIds.length < 1 || leaseIds.length > MAX_RENEWALS) {
            throw InvalidFieldException.noting("lease_ids", leaseIds.length + " of them", "1.." + MAX_RENEWALS);
        }
        for (int i = 0; i < leaseIds.length; i++) {
            if (leaseIds[i] < 1) { // builds the field name only on failure
                FieldRules.number("lease_ids[" + i + ']', leaseIds[i], 1, Long.MAX_VALUE);
            }
        }
        long[] sorted = leaseIds.clone();
        Arrays.sort(sorted);
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i] == sorted[i - 1]) {
                throw new InvalidFieldException("lease_ids", Long.toString(sorted[i]), "each lease once");
            }
        }
        return sorted;
    }

    private static Updated updated(Result result) {
        if (result.outcome() instanceof Outcome.Updated updated) {
            return new Updated(result.position(), updated.modifiedRevision());
        }
        throw unexpected(result);
    }

    private static long leaseId(Result result) {
        if (result.outcome() instanceof Outcome.Registered registered) {
            return registered.leaseId();
        }
        throw unexpected(result);
    }

    static IllegalStateException unexpected(Result result) {
        return new IllegalStateException("outcome: " + result.outcome() + " (expected: that of the command submitted)");
    }
}
