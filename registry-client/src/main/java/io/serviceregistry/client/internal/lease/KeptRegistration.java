package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.InstanceNotFoundException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.InvalidFieldException;
import io.serviceregistry.client.LeaseReplacedException;
import io.serviceregistry.client.Outcome;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.RegistrationCounters;
import io.serviceregistry.client.RegistrationOptions;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.ClusterIdentity;
import io.serviceregistry.client.internal.call.EndlessLoop;
import io.serviceregistry.client.internal.call.News;
import io.serviceregistry.client.internal.call.RegistrationCalls;
import io.serviceregistry.client.internal.call.Scheduler;
import io.serviceregistry.client.internal.call.StatusMapper;
import io.serviceregistry.client.internal.model.RequestMapper;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.GetInstanceRequest;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Registers one instance and keeps it registered, retrying indefinitely. Its states are those of {@link RegistrationState}.
 *
 * <p>All work in flight belongs to an {@link Era}, and is invalidated if the lease is lost or the registration terminates. A Register
 * request that may have been applied is retried with the same request id until its outcome is known, so that it never grants two leases.
 *
 * <p>Confined to the scheduler's thread, unless a method is marked thread-safe.
 */
public final class KeptRegistration implements LeaseHolder {

    private static final Logger log = LoggerFactory.getLogger(KeptRegistration.class);

    /** The dependencies shared by all registrations of a client. */
    public record Environment(
            Scheduler scheduler,
            RegistrationCalls calls,
            LeaseKeeper keeper,
            Backoff backoff,
            InstantSource wallClock,
            News news,
            Turns turns) {

        public Environment(
                Scheduler scheduler,
                RegistrationCalls calls,
                LeaseKeeper keeper,
                Backoff backoff,
                InstantSource wallClock,
                News news) {
            this(scheduler, calls, keeper, backoff, wallClock, news, new Turns());
        }
    }

    private final Environment env;
    private final RegistrationOptions options;
    private final DesiredSpec desired;
    private final StateCell state;
    private volatile CompletableFuture<RegistrationState> settled = new CompletableFuture<>();
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final RenewalCounts counts = new RenewalCounts();

    private final EndlessLoop loop;
    private final Era era;
    private final SpecUpdates updates;

    private volatile @Nullable RegistryException failure; // last Register failure; null once registered
    private boolean closing;
    private @Nullable PendingRegister pending;
    private long leaseId; // the last lease granted, or 0
    private long revision; // revision at which the lease was granted
    private boolean held;
    /** A Register request with a lost outcome that could not be verified, because this client may not read the instance. */
    private @Nullable PendingRegister unseen;

    public KeptRegistration(InstanceSpec spec, RegistrationOptions options, Environment env) {
        this.env = env;
        this.options = options;
        this.desired = new DesiredSpec(spec, env.news().completions());
        this.state = new StateCell(new RegistrationState.Registering(0));
        this.loop = new EndlessLoop(env.scheduler(), this::mend);
        this.era = new Era(loop, env.backoff(), env.turns());
        this.updates = new SpecUpdates(desired, env.calls(), era, this::fence, this::loseLease);
    }

    /** Starts registering. Must be called once. Thread-safe. */
    public void start() {
        loop.execute(this::beginAnew);
    }

    /** Returns the holder of the current registration state. Thread-safe. */
    public StateCell state() {
        return state;
    }

    /** Returns the desired spec of the instance. Thread-safe. */
    public InstanceSpec spec() {
        return desired.current();
    }

    /** Returns the last known failure that prevents registration, if any. Thread-safe. */
    public Optional<RegistryException> trouble() {
        return Optional.ofNullable(failure).or(env.calls()::trouble);
    }

    public RegistrationOptions options() {
        return options;
    }

    /** Returns the numbers of renewals, recoveries and re-registrations. Thread-safe. */
    public RegistrationCounters counters() {
        return counts.snapshot();
    }

    /**
     * Returns a future that completes on the first successful registration or on termination. It fails if access is denied before then.
     * Thread-safe.
     */
    public CompletableFuture<RegistrationState> settled() {
        return settled;
    }

    /** Returns a future that completes once the registration is in a final state. Thread-safe. */
    public CompletableFuture<Void> ended() {
        return ended;
    }

    /**
     * Changes the spec. The future completes, without a timeout, once the registry has acknowledged the change. Thread-safe.
     *
     * @param change must not modify the fields that only registration sets: key, endpoints, tags, zone and lease
     */
    public CompletableFuture<Void> change(UnaryOperator<InstanceSpec> change) {
        CompletableFuture<Void> told = new CompletableFuture<>();
        loop.execute(() -> {
            if (state.current().isFinal() || closing) {
                env.news()
                        .completions()
                        .execute(() -> told.completeExceptionally(
                                new IllegalStateException("registration: " + state.current() + " (expected: open)")));
                return;
            }
            desired.change(change.apply(desired.current()), told);
            updates.tell();
        });
        return told;
    }

    /** Closes the registration within the timeout, and deregisters the instance if the options require it. Idempotent and thread-safe. */
    public CompletableFuture<Void> close(Duration timeout) {
        loop.execute(() -> {
            if (closing || state.current().isFinal()) {
                return;
            }
            closing = true;
            env.keeper().drop(leaseId);
            if (!options.deregisterOnClose() || (!held && pending == null)) {
                end(new RegistrationState.Closed());
                return;
            }
            loop.schedule(timeout.toNanos(), () -> end(new RegistrationState.Closed()));
            if (held) {
                deregister();
            } // otherwise a Register is in flight, and its response has the lease to deregister
        });
        return ended;
    }

    /** Recovers from an exception in a step, using only the pending request, the last lease and the closing flag. */
    private void mend() {
        if (state.current().isFinal()) {
            settled.complete(state.current());
            ended.complete(null);
            return;
        }
        era.next();
        era.retry(() -> {
            PendingRegister asked = pending;
            if (asked != null) {
                register(asked); // same request id, so it is applied at most once
            } else if (!closing) {
                env.keeper().drop(leaseId);
                beginAnew();
            } else if (held && options.deregisterOnClose()) {
                deregister();
            } else {
                end(new RegistrationState.Closed());
            }
        });
    }

    private void beginAnew() {
        RegisterCondition first = options.ifAbsent() ? RegisterCondition.ifAbsent() : RegisterCondition.none();
        begin(leaseId == 0 ? first : RegisterCondition.previousLease(leaseId), false);
    }

    private void begin(RegisterCondition condition, boolean reclaiming) {
        era.next();
        held = false;
        pending = null;
        updates.stop();
        become(new RegistrationState.Registering(leaseId));
        era.inTurn(() -> ask(condition, reclaiming));
    }

    private void ask(RegisterCondition condition, boolean reclaiming) {
        era.during(
                env.calls().nextId(),
                id -> {
                    InstanceSpec spec = desired.current();
                    RegisterRequest request = RequestMapper.register(spec, condition)
                            .setRequestId(id)
                            .build();
                    PendingRegister asked = new PendingRegister(
                            request,
                            spec,
                            desired.version(),
                            condition,
                            reclaiming,
                            env.scheduler().nowNanos());
                    pending = asked;
                    register(asked);
                },
                error -> era.retry(() -> begin(condition, reclaiming)),
                env.calls()::answered);
    }

    private void register(PendingRegister asked) {
        era.during(
                env.calls().registerAs(asked.request),
                answer -> registered(asked, answer),
                error -> registerFailed(asked, error));
    }

    private void registered(PendingRegister asked, RegisterResponse answer) {
        // The response may be a deduplicated result of the first attempt, so assume that the lease started then.
        long grantedNanos = asked.firstSentNanos;
        hold(
                asked,
                answer.getHeader(),
                answer.getLeaseId(),
                answer.getHeader().getRevision(),
                answer.getTtlMillis(),
                grantedNanos);
    }

    private void hold(
            PendingRegister asked,
            ResponseHeader header,
            long newLeaseId,
            long atRevision,
            long ttlMillis,
            long grantedNanos) {
        env.calls().answered(asked.id());
        if (leaseId != 0) {
            counts.reRegistered();
            env.keeper().counts().reRegistered();
        }
        if (leaseId == 0 && state.refusal().isPresent()) {
            settled = new CompletableFuture<>(); // the previous future failed with the access error
        }
        pending = null;
        failure = null;
        era.worked();
        held = true;
        unseen = null;
        leaseId = newLeaseId;
        revision = atRevision;
        log.info("Registered {} with lease {} at revision {}", asked.spec.key(), leaseId, revision);
        desired.told(asked.spec, asked.version);
        if (closing) {
            deregister();
            return;
        }
        become(new RegistrationState.Registered(leaseId, revision));
        if (ttlMillis > 0) {
            env.keeper()
                    .keep(
                            leaseId,
                            ClusterIdentity.of(header),
                            TimeUnit.MILLISECONDS.toNanos(ttlMillis),
                            grantedNanos,
                            this);
        }
        updates.begin(leaseId);
    }

    private void registerFailed(PendingRegister asked, RegistryException error) {
        failure = error;
        if (error instanceof AccessRefusedException refusal) {
            refused(refusal);
        }
        asked.maybeApplied |= error.outcome() == Outcome.INDETERMINATE;
        PendingRegister lost = error instanceof InstanceExistsException ? unseen : null;
        boolean taken = error instanceof InstanceExistsException && lost == null;
        if (error instanceof LeaseReplacedException || (taken && asked.reclaiming)) {
            env.calls().answered(asked.id());
            fence();
        } else if (error.reason() == ErrorReason.REQUEST_TOO_OLD) {
            env.calls().answered(asked.id());
            reclaim(asked);
        } else if (asked.maybeApplied && !StatusMapper.isDecided(error)) {
            era.retry(error, () -> register(asked));
        } else {
            env.calls().answered(asked.id());
            pending = null;
            boolean first = leaseId == 0;
            if (closing) {
                end(new RegistrationState.Closed());
            } else if (first && (error instanceof InvalidFieldException || taken)) {
                log.warn("Cannot register {}: {}", asked.spec.key(), error.getMessage());
                desired.fail(error);
                end(new RegistrationState.Rejected(error));
            } else {
                // The cause (registry full, access denied, no leader) may clear, so a healthy process keeps retrying.
                log.info("Failed to register {}; retrying: {}", asked.spec.key(), error.getMessage());
                era.retry(error, lost != null ? () -> reclaim(lost) : () -> begin(asked.condition, asked.reclaiming));
            }
        }
    }

    /** Reads the instance to determine the outcome of a Register request whose deduplication record has expired. */
    private void reclaim(PendingRegister lost) {
        unseen = null;
        GetInstanceRequest who = GetInstanceRequest.newBuilder()
                .setKey(lost.request.getInstance().getKey())
                .build();
        era.during(
                env.calls().getInstance(who),
                answer -> reclaimed(lost, answer.getHeader(), answer.getInstance()),
                error -> {
                    unseen = error instanceof AccessRefusedException ? lost : null;
                    if (error instanceof InstanceNotFoundException || unseen != null) {
                        reclaimed(lost, ResponseHeader.getDefaultInstance(), null);
                    } else {
                        era.retry(() -> reclaim(lost));
                    }
                });
    }

    private void reclaimed(PendingRegister lost, ResponseHeader header, @Nullable Instance holder) {
        LostRegistration verdict = LostRegistration.of(lost.request, leaseId, holder);
        log.info("The registry no longer has the outcome of registering {}; decision: {}", lost.spec.key(), verdict);
        Instance adopted = verdict.adopted();
        RegisterCondition condition = verdict.condition();
        if (adopted != null) {
            long ttlMillis = lost.request.getInstance().getLease().getTtlMillis();
            // The lease has not been renewed since it was granted, so make it due immediately.
            long longAgo = env.scheduler().nowNanos() - TimeUnit.MILLISECONDS.toNanos(ttlMillis);
            hold(lost, header, adopted.getLeaseId(), adopted.getRegisteredRevision(), ttlMillis, longAgo);
        } else if (condition != null && !closing) {
            begin(condition, true);
        } else if (condition != null) {
            end(new RegistrationState.Closed());
        } else {
            fence();
        }
    }

    private void deregister() {
        DeregisterRequest.Builder request = DeregisterRequest.newBuilder()
                .setKey(RequestMapper.key(desired.current().key()))
                .setLeaseId(leaseId); // never removes a newer registration
        era.during(
                env.calls().deregister(request),
                answer -> {
                    env.news()
                            .tell(() -> options.listener()
                                    .deregistered(answer.getHeader().getRevision()));
                    end(new RegistrationState.Closed());
                },
                error -> {
                    log.info("Failed to deregister lease {}; it will expire: {}", leaseId, error.getMessage());
                    end(new RegistrationState.Closed());
                });
    }

    @Override
    public void renewed(long renewedLeaseId, boolean recovered) {
        ifHeld(renewedLeaseId, () -> {
            if (recovered) {
                log.warn(
                        "Lease {} of {} had expired and was recovered by a renewal",
                        leaseId,
                        desired.current().key());
                env.news().tell(() -> options.listener().recovered(renewedLeaseId));
            }
            if (state.current() instanceof RegistrationState.Unreachable) {
                become(new RegistrationState.Registered(leaseId, revision));
            }
            counts.renewed(recovered); // last, so that a reader of the count also sees the new state
        });
    }

    @Override
    public void unanswered(long unansweredLeaseId, long lastRenewedNanos) {
        ifHeld(unansweredLeaseId, () -> {
            if (state.current() instanceof RegistrationState.Registered) {
                long silentNanos = env.scheduler().nowNanos() - lastRenewedNanos;
                become(new RegistrationState.Unreachable(
                        leaseId, revision, env.wallClock().instant().minusNanos(silentNanos)));
            }
        });
    }

    @Override
    public void denied(long deniedLeaseId, AccessRefusedException refusal) {
        ifHeld(deniedLeaseId, () -> refused(refusal));
    }

    private void refused(AccessRefusedException refusal) {
        boolean known = state.refusal()
                .filter(last -> last.reason() == refusal.reason())
                .isPresent();
        state.refuse(refusal);
        if (known) {
            return;
        }
        log.warn(
                "The registry denied access for {}; retrying: {}",
                desired.current().key(),
                refusal.getMessage());
        env.news().tell(() -> options.listener().refused(refusal));
        if (leaseId == 0) {
            CompletableFuture<RegistrationState> awaited = settled;
            env.news().completions().execute(() -> awaited.completeExceptionally(refusal));
        }
    }

    @Override
    public void replaced(long replacedLeaseId) {
        ifHeld(replacedLeaseId, this::fence);
    }

    @Override
    public void unknown(long unknownLeaseId) {
        ifHeld(unknownLeaseId, this::loseLease);
    }

    private void ifHeld(long toldLeaseId, Runnable step) {
        if (held && toldLeaseId == leaseId) {
            loop.step(step);
        }
    }

    private void loseLease() {
        env.keeper().counts().lost();
        log.warn(
                "Lease {} of {} is unknown to the registry; registering again",
                leaseId,
                desired.current().key());
        env.keeper().drop(leaseId);
        beginAnew();
    }

    private void fence() {
        log.warn(
                "Fenced: a newer registration has replaced {}",
                desired.current().key());
        end(closing ? new RegistrationState.Closed() : new RegistrationState.Fenced(leaseId));
    }

    private void end(RegistrationState last) {
        if (state.current().isFinal()) {
            return;
        }
        era.next();
        held = false;
        updates.stop();
        env.keeper().drop(leaseId);
        if (pending != null) {
            env.calls().answered(pending.id());
            pending = null;
        }
        desired.fail(new IllegalStateException("registration: " + last + " (expected: open)"));
        env.keeper().counts().ended(last);
        become(last);
        env.news().completions().execute(() -> ended.complete(null));
    }

    private void become(RegistrationState next) {
        RegistrationState previous = state.current();
        if (!previous.equals(next)) {
            state.set(next);
            env.news().tell(() -> options.listener().stateChanged(previous, next));
        }
        if (next instanceof RegistrationState.Registered || next.isFinal()) {
            env.news().completions().execute(() -> settled.complete(next));
        }
    }
}
