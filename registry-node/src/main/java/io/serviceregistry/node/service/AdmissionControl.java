package io.serviceregistry.node.service;

import io.serviceregistry.node.auth.Auth;
import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Rights;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.replication.ReadBarrier;
import io.serviceregistry.node.replication.Views;
import io.serviceregistry.node.service.NotServingException.Reason;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Authenticates, rate-limits and authorizes every API request. Thread-safe and non-blocking.
 *
 * <p>{@link #admit} checks that this node can serve, identifies the caller and applies the rate limit. Permissions are checked afterwards,
 * against a view of the replicated state. A denial by the local state is first confirmed with the leader, so a grant is effective on every
 * node as soon as it is acknowledged.
 */
public final class AdmissionControl {
    /** Maximum time to wait for the leader to confirm a denial, for requests that need no quorum. */
    private static final Duration CONFIRM_WITHIN = Duration.ofSeconds(1);

    /** Maximum number of locally denied requests that wait for confirmation by the leader. Each may retain a command. */
    static final int MAX_IN_DOUBT = 2_000;

    private final Readiness readiness;
    private final Auth auth;
    private final Views views;
    private final ReadBarrier barrier;
    private final BiConsumer<Caller, Action> witness;
    private final Semaphore inDoubt = new Semaphore(MAX_IN_DOUBT);
    private final LongAdder anonymousCalls = new LongAdder();
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();

    /**
     * @param witness notified of the caller and action of every request, whether or not it is admitted
     */
    public AdmissionControl(
            Readiness readiness, Auth auth, Views views, ReadBarrier barrier, BiConsumer<Caller, Action> witness) {
        this.readiness = readiness;
        this.auth = auth;
        this.views = views;
        this.barrier = barrier;
        this.witness = witness;
    }

    /** Returns the number of requests from anonymous callers. */
    public long anonymousCalls() {
        return anonymousCalls.sum();
    }

    /** Rejects all further requests that need a ready node, because the node is shutting down. */
    public void stop() {
        stopping.complete(null);
    }

    /** Runs a task when {@link #stop} is called, or immediately if it already was. Used to close long-lived streams. */
    public void whenStopping(Runnable end) {
        var unused = stopping.thenRun(end);
    }

    /**
     * Admits a request, and returns a ticket with the permissions that it needs.
     *
     * @throws NotServingException if the caller must use another node
     * @throws OverBudgetException if the caller exceeds its rate limit
     */
    Pass admit(Caller caller, Action action, Need... needs) {
        return admit(caller, action, false, needs);
    }

    /** Admits a read. A node that is not ready may still admit it if the caller accepts data of unknown age. */
    Pass admitRead(Caller caller, Action action, ReadOptions read, Need... needs) {
        return admit(caller, action, read.acceptsUnknownAge(), needs);
    }

    private Pass admit(Caller caller, Action action, boolean acceptsUnknownAge, Need... needs) {
        witness.accept(caller, action);
        if (action.needsReadyNode()) {
            requireServing(acceptsUnknownAge);
        }
        Pass pass = new Pass(
                caller, action, auth.identities().prove(caller.credentials(), caller.address()), List.of(needs), auth);
        CatalogView view = views.current();
        if (!pass.identity().isOperator()
                && pass.findRights(view).filter(readiness::mayBeRevoked).isPresent()) {
            throw new NotServingException(
                    Reason.NOT_READY,
                    "the node has not caught up since it started, and its log may change the caller's permissions");
        }
        if (pass.identity().isAnonymous()) {
            anonymousCalls.increment();
        }
        // Unauthenticated callers are limited by address, so they cannot exhaust the limit of a name that they claim.
        boolean named = !pass.identity().isAnonymous() && pass.findRights(view).isPresent();
        auth.budgets().spend(action.budget(), named ? pass.identity().toString() : caller.address());
        if (action != Action.RENEW || !pass.isAllowedBy(view)) { // allowed renewals are tracked per lease instead
            pass.noteMissing(view, pass.needs());
        }
        return pass;
    }

    /** Authorizes a request that needs no quorum. If no quorum confirms a denial, the local state decides, if it has caught up. */
    CompletableFuture<Rights> judgeLocally(Pass pass) {
        CatalogView view = views.current();
        if (pass.isAllowedBy(view)) {
            return CompletableFuture.completedFuture(pass.require(view));
        }
        return confirmedView(pass, pass.caller().within(CONFIRM_WITHIN)).handle((confirmed, failure) -> {
            if (failure != null) {
                requireServing(false);
            }
            return pass.require(views.current());
        });
    }

    /** Authorizes a command before it is proposed, so that unauthorized callers cause no writes to the Raft log. */
    CompletableFuture<?> judgeBeforeTheLog(Pass pass) {
        return pass.isAllowedBy(views.current())
                ? CompletableFuture.completedFuture(null)
                : confirmedView(pass, pass.caller().budget()).thenApply(pass::require);
    }

    /**
     * Authorizes a change that the state machine does not check, such as a membership change. Uses a linearizable view if the caller's
     * permission could have been revoked.
     */
    CompletableFuture<ReadView> judgeLinearizably(Pass pass) {
        CatalogView view = views.current();
        boolean beyondDoubt =
                pass.identity().isOperator() || (!auth.inForce(view).closed() && pass.isAllowedBy(view));
        return (beyondDoubt
                        ? CompletableFuture.completedFuture(view)
                        : confirmedView(pass, pass.caller().budget()))
                .thenApply(found -> ReadView.of(found, pass));
    }

    /** Returns the founding id of the cluster, or 0 if this node has applied none. */
    public long foundingId() {
        return view().foundingId();
    }

    /** Returns this node's current catalog view, which may be stale. */
    CatalogView view() {
        return views.current();
    }

    /**
     * Returns a linearizable view. Only a limited number of locally denied requests may wait for one, so that they cannot crowd out
     * authorized callers.
     */
    CompletableFuture<CatalogView> confirmedView(Pass pass, Duration within) {
        if (pass.isAllowedBy(views.current())) {
            return barrier.await(within);
        }
        return inDoubt.tryAcquire()
                ? barrier.await(within).whenComplete((view, failure) -> inDoubt.release())
                : CompletableFuture.failedFuture(new TooManyWaitingException(MAX_IN_DOUBT));
    }

    /** Starts the audit record of a change. Nothing is logged if auditing is off for this request. */
    Audit audit(Pass pass, Supplier<String> what) {
        boolean wanted = auth.audit().isAlwaysOn()
                || auth.inForce(views.current()).closed()
                || (pass.action() == Action.GRANT && pass.isNoted(views.current()));
        return new Audit(wanted ? Optional.of(auth.audit()) : Optional.empty(), pass.identity(), what);
    }

    private void requireServing(boolean acceptsUnknownAge) {
        if (stopping.isDone()) {
            throw stopping();
        }
        requireRightState();
        boolean staleReads = readiness.servesStaleReads();
        if (staleReads && acceptsUnknownAge) {
            return;
        }
        // Writes are rejected too: their deadline is based on this node's registry time, which is stale until it
        // catches up.
        readiness.notReadyReason().ifPresent(reason -> {
            throw staleReads
                    ? new NotServingException(
                            Reason.STALE_READS_ONLY, reason + "; it serves only LOCAL reads without a maximum age")
                    : new NotServingException(Reason.NOT_READY, reason);
        });
    }

    /** Returns the error with which a stopping node rejects requests and closes streams. */
    public static NotServingException stopping() {
        return new NotServingException(Reason.STOPPING, "the node is stopping");
    }

    /**
     * Fails an admitted request if this node's state has since been found to diverge from that of the majority.
     *
     * @throws NotServingException if the state has diverged
     */
    public void requireRightState() {
        readiness.divergence().ifPresent(difference -> {
            throw new NotServingException(Reason.STATE_DIVERGED, difference);
        });
    }
}
