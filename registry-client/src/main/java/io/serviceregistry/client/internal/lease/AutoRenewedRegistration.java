package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeaseReplacedException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.ErrorClassifier;
import io.serviceregistry.client.internal.call.HomeRoute;
import io.serviceregistry.client.internal.call.RetryLog;
import io.serviceregistry.client.internal.concurrent.ClientLog;
import io.serviceregistry.client.internal.concurrent.RecoveringScheduler;
import io.serviceregistry.client.internal.model.ClientRequestMapper;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Registers one instance and keeps it registered, retrying indefinitely. Its states are those of {@link RegistrationState}.
 *
 * <p>All work in flight belongs to an {@link RegistrationEpoch}, and is invalidated if the lease is lost or the registration terminates. A Register
 * request that may have been applied is retried with the same request id until its outcome is known, so that it never grants two leases.
 *
 * <p>Confined to the scheduler's thread, unless a method is marked thread-safe.
 */
public final class AutoRenewedRegistration implements RenewalListener {

    private static final ClientLog log = ClientLog.of(AutoRenewedRegistration.class);

    private final HomeRoute<RegistrationDependencies> route;
    private volatile RegistrationDependencies env; // of the cluster that serves the namespace
    private final InstanceKey key;
    private final RegistrationOptions options;
    private final DesiredInstanceSpec desired;
    private final RegistrationStateHolder state;

    private final CompletableFuture<Void> terminated = new CompletableFuture<>();

    private final RecoveringScheduler loop;
    private final RegistrationEpoch epoch;
    private final InstanceUpdateSender updates;

    private volatile @Nullable RegistryException failure; // last Register failure; null once registered
    private boolean closing;
    private Departure departure = Departure.PLANNED;
    private volatile boolean crashRecorded;
    private volatile boolean drainedDuringExit;
    private @Nullable PendingRegistration pending;
    private @Nullable PreviousHomeLease previousHome;
    private volatile long leaseId; // the last lease granted, or 0
    private long revision; // revision at which the lease was granted
    private boolean hasLease;
    /** A Register request with a lost outcome that could not be verified, because this client may not read the instance. */
    private @Nullable PendingRegistration unverified;

    public AutoRenewedRegistration(InstanceSpec spec, RegistrationOptions options, RegistrationDependencies env) {
        this(spec, options, () -> env);
    }

    public AutoRenewedRegistration(
            InstanceSpec spec, RegistrationOptions options, HomeRoute<RegistrationDependencies> route) {
        this.route = route;
        this.env = route.current();
        this.key = spec.key();
        this.options = options;

        this.desired = new DesiredInstanceSpec(spec, env.notifier().completions());
        this.state = new RegistrationStateHolder(spec.key(), options.listener(), env);
        this.loop = new RecoveringScheduler(env.scheduler(), this::recover);
        this.epoch = new RegistrationEpoch(
                loop, env.backoff(), env.limiter(), new RetryLog(log, "register or update " + key));
        this.updates = new InstanceUpdateSender(desired, () -> env.calls(), epoch, this::fence, this::loseLease);
    }

    /** Starts registering. Must be called once. Thread-safe. */
    public void start() {
        loop.execute(this::registerAgain);
    }

    /** Returns the holder of the current registration state. Thread-safe. */
    public RegistrationStateHolder state() {
        return state;
    }

    /** Returns the desired spec of the instance. Thread-safe. */
    public InstanceSpec spec() {
        return desired.current();
    }

    /** Returns the last known failure that prevents registration, if any. Thread-safe. */
    public Optional<RegistryException> lastFailure() {
        return Optional.ofNullable(failure).or(env.calls()::lastFailure);
    }

    /** Returns the last lease granted, or 0. Thread-safe. */
    public long leaseId() {
        return leaseId;
    }

    /** Registers in the new home of the namespace, if it has moved. Thread-safe. */
    public void refreshHome() {
        loop.execute(() -> {
            if (!closing && !state.current().isFinal() && route.refresh()) {
                switchCluster();
                registerAgain();
            }
        });
    }

    /** Returns true once the registry has recorded a crash of this instance. Thread-safe. */
    public boolean isCrashRecorded() {
        return crashRecorded;
    }

    public RegistrationOptions options() {
        return options;
    }

    /** Returns a future that completes once the registration is in a final state. Thread-safe. */
    public CompletableFuture<Void> terminated() {
        return terminated;
    }

    /**
     * Changes the spec. The future completes, without a timeout, once the registry has acknowledged the change. Thread-safe.
     *
     * @param change must not modify the fields that only registration sets: key, endpoints, tags, zone and lease
     * @param assigned the fields to send even if they keep their value
     */
    public CompletableFuture<Void> change(UnaryOperator<InstanceSpec> change, UpdatableField... assigned) {
        CompletableFuture<Void> acknowledged = new CompletableFuture<>();
        loop.execute(() -> {
            if (state.current().isFinal() || closing) {
                env.notifier()
                        .completions()
                        .execute(() -> acknowledged.completeExceptionally(
                                new IllegalStateException("registration: " + state.current() + " (expected: open)")));
                return;
            }
            desired.change(change.apply(desired.current()), List.of(assigned), acknowledged);
            failChangesIfFenced();
            updates.sendPending();
        });
        return acknowledged;
    }

    /** Changes the status like {@link #change}. Thread-safe. */
    public CompletableFuture<Void> changeStatus(ReportedStatus status, boolean jvmExiting) {
        drainedDuringExit = jvmExiting && status == ReportedStatus.DRAINING;
        return change(spec -> spec.withStatus(status), UpdatableField.STATUS);
    }

    /** Returns true if the latest status is DRAINING, and was set while the JVM was exiting. Thread-safe. */
    public boolean isDrainedDuringExit() {
        return drainedDuringExit;
    }

    /** Closes the registration as a planned stop, unless the JVM is exiting because of a crash. */
    public CompletableFuture<Void> close(Duration timeout) {
        return close(timeout, JvmExitCause.current());
    }

    /** Closes the registration within the timeout, and deregisters the instance if the options require it. Idempotent and thread-safe. */
    public CompletableFuture<Void> close(Duration timeout, Departure reported) {
        loop.execute(() -> {
            if (closing || state.current().isFinal()) {
                return;
            }
            closing = true;
            departure = reported;
            releasePreviousHome();
            env.renewer().stopRenewing(leaseId);
            if (!options.deregisterOnClose() || (!hasLease && pending == null)) {
                terminate(new RegistrationState.Closed());
                return;
            }
            loop.schedule(timeout.toNanos(), () -> terminate(new RegistrationState.Closed()));
            if (hasLease) {
                deregister();
            } // otherwise a Register is in flight, and its response has the lease to deregister
        });
        return terminated;
    }

    /** Recovers from an exception in a step, using only the pending request, the last lease and the closing flag. */
    private void recover() {
        if (state.current().isFinal()) {
            state.settled().complete(state.current());
            terminated.complete(null);
            return;
        }
        epoch.next();
        epoch.retry(() -> {
            PendingRegistration attempt = pending;
            if (attempt != null) {
                register(attempt); // same request id, so it is applied at most once
            } else if (!closing) {
                env.renewer().stopRenewing(leaseId);
                registerAgain();
            } else if (hasLease && options.deregisterOnClose()) {
                deregister();
            } else {
                terminate(new RegistrationState.Closed());
            }
        });
    }

    /** Continues in the current cluster of the route, in which earlier leases and request ids are meaningless. */
    private void switchCluster() {
        if (pending != null) {
            env.calls().releaseId(pending.id());
        }
        PreviousHomeLease earlier = previousHome;
        previousHome = hasLease ? PreviousHomeLease.handOver(env, key, leaseId) : null;
        env = route.current();
        epoch.next(env.limiter());
        leaseId = earlier == null ? 0 : earlier.leaseIdIn(env);
        hasLease = false;
        pending = null;
        unverified = null;
        if (earlier != null) {
            earlier.release();
        }
    }

    private void followRedirect(RegistryException redirect) {
        RegistryException notFollowed = route.follow(redirect).orElse(null);
        switchCluster();
        if (notFollowed == null) {
            registerAgain();
        } else {
            failure = notFollowed;
            epoch.retry(notFollowed, this::registerAgain);
        }
    }

    private void registerAgain() {
        if (state.isFenced()) {
            startRegistering(RegisterCondition.ifAbsent(), true);
            return;
        }
        RegisterCondition first = options.ifAbsent() ? RegisterCondition.ifAbsent() : RegisterCondition.none();
        startRegistering(leaseId == 0 ? first : RegisterCondition.previousLease(leaseId), false);
    }

    private void startRegistering(RegisterCondition condition, boolean reclaiming) {
        becomeUnregistered(state.isFenced());
        epoch.runWithPermit(() -> createRequest(condition, reclaiming));
    }

    private void becomeUnregistered(boolean fenced) {
        epoch.next();
        hasLease = false;
        pending = null;
        updates.stop();
        state.transitionTo(fenced ? new RegistrationState.Fenced(leaseId) : new RegistrationState.Registering(leaseId));
    }

    private void createRequest(RegisterCondition condition, boolean reclaiming) {
        epoch.onCompletion(
                env.calls().nextId(),
                id -> {
                    PendingRegistration attempt =
                            new PendingRegistration(id, desired, condition, reclaiming, loop.nowNanos());
                    pending = attempt;
                    register(attempt);
                },
                error -> epoch.retry(() -> startRegistering(condition, reclaiming)),
                env.calls()::releaseId);
    }

    private void register(PendingRegistration attempt) {
        epoch.onCompletion(
                env.calls().registerAs(attempt.request),
                response -> onRegistered(attempt, response),
                error -> registerFailed(attempt, error));
    }

    private void onRegistered(PendingRegistration attempt, RegisterResponse response) {
        // The response may be a deduplicated result of the first attempt, so assume that the lease started then.
        ResponseHeader header = response.getHeader();
        acceptLease(
                attempt,
                header,
                response.getLeaseId(),
                header.getRevision(),
                response.getTtlMillis(),
                attempt.firstSentNanos);
    }

    private void acceptLease(
            PendingRegistration attempt,
            ResponseHeader header,
            long newLeaseId,
            long atRevision,
            long ttlMillis,
            long grantedNanos) {
        env.calls().releaseId(attempt.id());
        state.onLeaseGranted(leaseId == 0);
        pending = null;
        failure = null;
        epoch.onSuccess();
        route.onAccepted();
        hasLease = true;
        unverified = null;
        leaseId = newLeaseId;
        revision = atRevision;
        log.info("Registered {} with lease {} at revision {}", attempt.spec.key(), leaseId, revision);
        desired.acknowledged(attempt.spec, attempt.version);
        if (closing) {
            deregister();
            return;
        }
        state.transitionTo(new RegistrationState.Registered(leaseId, revision));
        if (ttlMillis > 0) {
            long ttlNanos = TimeUnit.MILLISECONDS.toNanos(ttlMillis);
            env.renewer().startRenewing(leaseId, ClusterIdentity.of(header), ttlNanos, grantedNanos, this);
        }
        updates.onLeaseGranted(leaseId);
    }

    private void registerFailed(PendingRegistration attempt, RegistryException error) {
        if (error.reason() == ErrorReason.WRONG_CLUSTER && !closing) {
            followRedirect(error);
            return;
        }
        failure = error;
        if (error instanceof AccessRefusedException denial) {
            state.onDenied(denial, leaseId == 0);
        }
        attempt.maybeApplied |= error.outcome() == Outcome.INDETERMINATE;
        PendingRegistration lost = error instanceof InstanceExistsException ? unverified : null;
        boolean taken = error instanceof InstanceExistsException && lost == null;
        if (error instanceof LeaseReplacedException || (taken && attempt.reclaiming)) {
            env.calls().releaseId(attempt.id());
            fence();
        } else if (error.reason() == ErrorReason.REQUEST_TOO_OLD) {
            env.calls().releaseId(attempt.id());
            reclaim(attempt);
        } else if (attempt.maybeApplied && !ErrorClassifier.isDefinitive(error)) {
            epoch.retry(error, () -> register(attempt));
        } else {
            env.calls().releaseId(attempt.id());
            pending = null;
            boolean first = leaseId == 0;
            // On an old node, each further attempt would register the instance and remove it again.
            boolean unsupported = error.reason() == ErrorReason.FEATURE_LEVEL_TOO_LOW
                    && !attempt.spec.exclusiveTags().isEmpty();
            if (closing) {
                terminate(new RegistrationState.Closed());
            } else if (first && (ErrorClassifier.isInvalidRequest(error) || taken || unsupported)) {
                log.warn("Cannot register {}: {}", attempt.spec.key(), error.getMessage());
                desired.failWaiters(error);
                terminate(new RegistrationState.Rejected(error));
            } else {
                // The cause (registry full, access denied, no leader) may clear, so a healthy process keeps retrying.
                // An expired replacement may recover in the meantime, so its condition is not reused.
                Runnable startOver = state.isFenced()
                        ? this::registerAgain
                        : () -> startRegistering(attempt.condition, attempt.reclaiming);
                epoch.retry(error, lost != null ? () -> reclaim(lost) : startOver);
            }
        }
    }

    /** Reads the instance to determine the outcome of a Register request whose deduplication record has expired. */
    private void reclaim(PendingRegistration lost) {
        unverified = null;

        epoch.onCompletion(
                env.calls().getInstance(lost.lookup()),
                response -> reclaimed(lost, response.getHeader(), response.getInstance()),
                error -> {
                    unverified = error instanceof AccessRefusedException ? lost : null;
                    if (error instanceof InstanceNotFoundException
                            || error.reason() == ErrorReason.WRONG_CLUSTER
                            || unverified != null) {
                        reclaimed(lost, ResponseHeader.getDefaultInstance(), null);
                    } else {
                        epoch.retry(error, () -> reclaim(lost));
                    }
                });
    }

    private void reclaimed(PendingRegistration lost, ResponseHeader header, @Nullable Instance existing) {
        UnknownOutcomeRecovery decision = UnknownOutcomeRecovery.of(lost.request, leaseId, existing);
        log.info("The registry no longer has the outcome of registering {}; decision: {}", lost.spec.key(), decision);
        Instance adopted = decision.adopted();
        RegisterCondition condition = decision.condition();
        if (adopted != null) {
            long ttlMillis = lost.request.getInstance().getLease().getTtlMillis();
            // The lease has not been renewed since it was granted, so make it due immediately.
            long longAgo = env.scheduler().nowNanos() - TimeUnit.MILLISECONDS.toNanos(ttlMillis);
            acceptLease(lost, header, adopted.getLeaseId(), adopted.getRegisteredRevision(), ttlMillis, longAgo);
        } else if (condition != null && !closing && !state.isFenced()) {
            startRegistering(condition, true);
        } else if (closing) {
            terminate(new RegistrationState.Closed());
        } else {
            fence();
        }
    }

    private void deregister() {
        DeregisterRequest.Builder request = ClientRequestMapper.deregister(key, leaseId) // never removes a newer one
                .setReason(departure.reason())
                .setCrashed(departure.crashed());
        epoch.onCompletion(
                env.calls().deregister(request),
                response -> {
                    crashRecorded = departure.crashed() && response.getReasonRecorded();
                    if (departure.crashed() && !crashRecorded) {
                        log.warn(
                                "The registry recorded the crash of {} as a planned stop, because its upgrade to 2.0 is not final",
                                key);
                    }
                    state.onDeregistered(response.getHeader().getRevision());
                    terminate(new RegistrationState.Closed());
                },
                error -> {
                    log.info("Failed to deregister lease {}; it will expire: {}", leaseId, error.getMessage());
                    terminate(new RegistrationState.Closed());
                });
    }

    @Override
    public void onRenewed(long renewedLeaseId, boolean recovered) {
        ifCurrentLease(renewedLeaseId, () -> state.onRenewed(leaseId, revision, recovered));
    }

    @Override
    public void onUnreachable(long unansweredLeaseId, long lastRenewedNanos) {
        ifCurrentLease(unansweredLeaseId, () -> state.onUnreachable(leaseId, revision, lastRenewedNanos));
    }

    @Override
    public void onDenied(long deniedLeaseId, AccessRefusedException denial) {
        ifCurrentLease(deniedLeaseId, () -> state.onDenied(denial, leaseId == 0));
    }

    @Override
    public void onReplaced(long replacedLeaseId) {
        ifCurrentLease(replacedLeaseId, this::fence);
    }

    @Override
    public void onLeaseUnknown(long unknownLeaseId) {
        ifCurrentLease(unknownLeaseId, this::loseLease);
    }

    private void ifCurrentLease(long reportedLeaseId, Runnable step) {
        if (hasLease && reportedLeaseId == leaseId) {
            loop.runStep(step);
        }
    }

    private void loseLease() {
        env.renewer().counts().lost();
        log.warn("Lease {} of {} is unknown to the registry; registering again", leaseId, key);
        env.renewer().stopRenewing(leaseId);
        registerAgain();
    }

    private void fence() {
        if (closing) {
            terminate(new RegistrationState.Closed());
            return;
        }
        if (!state.isFenced()) {
            log.warn("Fenced: a newer registration has replaced {}; registering again once that one has ended", key);
        }
        env.renewer().stopRenewing(leaseId);
        becomeUnregistered(true);
        failChangesIfFenced();
        new VacancyPoller(env, epoch, key, condition -> startRegistering(condition, true)).schedule();
    }

    /** Fails the futures of changes, so that a replaced process can shut down. The changes remain in the desired spec. */
    private void failChangesIfFenced() {
        if (state.isFenced()) {
            desired.failWaiters(
                    new IllegalStateException("registration: " + state.current() + " (expected: not replaced)"));
        }
    }

    private void terminate(RegistrationState last) {
        if (state.current().isFinal()) {
            return;
        }
        epoch.next();
        hasLease = false;
        updates.stop();
        env.renewer().stopRenewing(leaseId);
        if (pending != null) {
            env.calls().releaseId(pending.id());
            pending = null;
        }
        releasePreviousHome();
        desired.failWaiters(new IllegalStateException("registration: " + last + " (expected: open)"));
        env.renewer().counts().recordTermination(last);
        state.transitionTo(last);
        env.notifier().completions().execute(() -> terminated.complete(null));
    }

    private void releasePreviousHome() {
        if (previousHome != null) {
            previousHome.release();
        }
    }
}
