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
 * The gate that each use case asks: may this caller do that, here and now? Thread-safe, never blocks.
 *
 * <p>{@link #admit} finds out who he is, counts the call, and looks whether this node can serve. His rights are then judged by a state. A
 * refusal by this node's own state is first confirmed with the leader, so a grant holds on every node once it is acknowledged.
 */
public final class AdmissionControl {
    /** For calls that need no majority: without one they are refused after this time. */
    private static final Duration CONFIRM_WITHIN = Duration.ofSeconds(1);

    /** Calls that this node's state refuses, and that wait to hear the leader. Each may hold a command. */
    static final int MAX_IN_DOUBT = 2_000;

    private final Readiness readiness;
    private final Auth auth;
    private final Views views;
    private final ReadBarrier barrier;
    private final BiConsumer<Caller, Action> witness;
    private final Semaphore inDoubt = new Semaphore(MAX_IN_DOUBT);
    private final LongAdder anonymousCalls = new LongAdder();
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();

    /** {@code witness} is told who asks for what, whether he gets in or not. */
    public AdmissionControl(
            Readiness readiness, Auth auth, Views views, ReadBarrier barrier, BiConsumer<Caller, Action> witness) {
        this.readiness = readiness;
        this.auth = auth;
        this.views = views;
        this.barrier = barrier;
        this.witness = witness;
    }

    /** How many calls came without a name. */
    public long anonymousCalls() {
        return anonymousCalls.sum();
    }

    /** From now on every request is refused. */
    public void stop() {
        stopping.complete(null);
    }

    /** Ends what would not end by itself: runs when requests are refused for good, within {@link #stop}; at once if they are. */
    public void whenStopping(Runnable end) {
        var unused = stopping.thenRun(end);
    }

    /**
     * Lets a request in that needs these rights.
     *
     * @throws NotServingException when it must go elsewhere
     * @throws OverBudgetException when its caller makes too many
     */
    Pass admit(Caller caller, Action action, Need... needs) {
        return admit(caller, action, false, needs);
    }

    /** The same for a read, which a node that is not ready may serve if the caller accepts data of unknown age. */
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
        // Who merely claims a name does not spend its budget.
        boolean named = !pass.identity().isAnonymous() && pass.findRights(view).isPresent();
        auth.budgets().spend(action.budget(), named ? pass.identity().toString() : caller.address());
        if (action != Action.RENEW || !pass.isAllowedBy(view)) { // else the service of each lease is noted
            pass.noteMissing(view, pass.needs());
        }
        return pass;
    }

    /** Judges a call that needs no majority. Without one this node's state decides, if it has ever caught up. */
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

    /** Keeps a command out of the log that apply would refuse anyway: strangers cost no disk. */
    CompletableFuture<?> judgeBeforeTheLog(Pass pass) {
        return pass.isAllowedBy(views.current())
                ? CompletableFuture.completedFuture(null)
                : confirmedView(pass, pass.caller().budget()).thenApply(pass::require);
    }

    /** Judges a change of members, which the leader alone takes: by a linearizable view, wherever a revocation could matter. */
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

    /** What this node has. */
    CatalogView view() {
        return views.current();
    }

    /** A linearizable view. Strangers have only so many places to wait for one, and take none from callers that are known here. */
    CompletableFuture<CatalogView> confirmedView(Pass pass, Duration within) {
        if (pass.isAllowedBy(views.current())) {
            return barrier.await(within);
        }
        return inDoubt.tryAcquire()
                ? barrier.await(within).whenComplete((view, failure) -> inDoubt.release())
                : CompletableFuture.failedFuture(new TooManyWaitingException(MAX_IN_DOUBT));
    }

    /** The audit line of a change that begins now. */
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
        // Writes too: what they are good for is counted from this node's registry time, which is old until it catches
        // up.
        readiness.notReadyReason().ifPresent(reason -> {
            throw staleReads
                    ? new NotServingException(
                            Reason.STALE_READS_ONLY, reason + "; it serves only LOCAL reads without a maximum age")
                    : new NotServingException(Reason.NOT_READY, reason);
        });
    }

    /** Why a node that stops refuses a request, or ends a stream. */
    public static NotServingException stopping() {
        return new NotServingException(Reason.STOPPING, "the node is stopping");
    }

    /**
     * Stops a request that was let in before this node's state was found wrong, and would be answered from it now.
     *
     * @throws NotServingException when it must go elsewhere
     */
    public void requireRightState() {
        readiness.divergence().ifPresent(difference -> {
            throw new NotServingException(Reason.STATE_DIVERGED, difference);
        });
    }
}
