package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.cluster.NodeReadiness;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.NotServingException.Reason;
import io.serviceregistry.node.api.error.TooManyWaitingReadsException;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.api.request.ApiRequestKind;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.auth.AuditLog;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.auth.AuthenticationResult;
import io.serviceregistry.node.auth.JwtCaller;
import io.serviceregistry.node.auth.RateLimitExceededException;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.net.limits.ReconnectSignal;
import io.serviceregistry.node.replication.ViewPublisher;
import io.serviceregistry.node.replication.read.ReadBarrier;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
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
    static final Duration CONFIRM_TIMEOUT = Duration.ofSeconds(1);

    /** Maximum number of locally denied requests that wait for confirmation by the leader. Each may retain a command. */
    static final int MAX_PENDING_DENIALS = 2_000;

    /** Stands for every caller whose credentials are invalid, because it can claim any name. */
    private static final String INVALID_CREDENTIALS = "invalid credentials";

    private final NodeReadiness readiness;
    private final AuthServices auth;
    private final ViewPublisher views;
    private final ReadBarrier barrier;
    private final BiConsumer<ApiCaller, ApiRequestKind> observer;
    private final Semaphore pendingDenials = new Semaphore(MAX_PENDING_DENIALS);
    private final LongAdder anonymousCalls = new LongAdder();
    private final CompletableFuture<Void> stopping = new CompletableFuture<>();

    /**
     * @param observer notified of the caller and action of every request, whether or not it is admitted
     */
    public AdmissionControl(
            NodeReadiness readiness,
            AuthServices auth,
            ViewPublisher views,
            ReadBarrier barrier,
            BiConsumer<ApiCaller, ApiRequestKind> observer) {
        this.readiness = readiness;
        this.auth = auth;
        this.views = views;
        this.barrier = barrier;
        this.observer = observer;
    }

    /** Returns the number of requests from anonymous callers. */
    public long anonymousCalls() {
        return anonymousCalls.sum();
    }

    /** Returns the name under which a request is counted and logged. Authenticates the caller only if {@link #admit} has not named it. */
    public String callerName(ApiCaller caller) {
        String known = caller.credentials().callerName();
        if (known != null) {
            return known;
        }
        try {
            AuthenticationResult proof = auth.authenticator().authenticate(caller.credentials(), caller.address());
            nameCaller(new AdmittedRequest(caller, ApiRequestKind.LOOK, proof, List.of(), auth), views.current());
        } catch (RateLimitExceededException tooManySignatures) {
            return INVALID_CREDENTIALS;
        }
        return Objects.requireNonNullElse(caller.credentials().callerName(), INVALID_CREDENTIALS);
    }

    /** Names the caller, unless the view does not know its token, which the leader may yet confirm. */
    private static void nameCaller(AdmittedRequest ticket, CatalogView view) {
        if (ticket.findPermissions(view).isPresent()) {
            ticket.caller().credentials().setCallerName(ticket.proof().callerName());
        } else if (ticket.proof().credentialError().isPresent()) {
            ticket.caller().credentials().setCallerName(INVALID_CREDENTIALS);
        }
    }

    /** Rejects all further requests that need a ready node, because the node is shutting down. */
    public void stop() {
        stopping.complete(null);
    }

    /** Runs a task when {@link #stop} is called, or immediately if it already was. Used to close long-lived streams. */
    public void whenStopping(Runnable task) {
        var unused = stopping.thenRun(task);
    }

    /**
     * Admits a request, and returns a ticket with the permissions that it needs.
     *
     * @throws NotServingException if the caller must use another node
     * @throws RateLimitExceededException if the caller exceeds its rate limit
     */
    AdmittedRequest admit(ApiCaller caller, ApiRequestKind action, RequiredPermission... needs) {
        return admit(caller, action, false, needs);
    }

    /**
     * Admits a request to a node that has no state, and so no grants, and returns the caller's identity.
     *
     * @throws AuthorizationException if the node enforces access control and the caller is no operator
     */
    static CallerIdentity admitBeforeBootstrap(ApiCaller caller, AuthServices auth) {
        CallerIdentity identity = auth.authenticator()
                .authenticate(caller.credentials(), caller.address())
                .identity();
        if (auth.enforced() && !identity.isOperator()) {
            throw AuthorizationException.unauthenticated(
                    identity, "only an operator token from this node's auth.operators file can bootstrap the cluster");
        }
        return identity;
    }

    /** Admits a read. A node that is not ready may still admit it if the caller accepts data of unknown age. */
    AdmittedRequest admitRead(
            ApiCaller caller, ApiRequestKind action, ReadConsistencyParameters read, RequiredPermission... needs) {
        return admit(caller, action, read.acceptsUnknownAge(), needs);
    }

    private AdmittedRequest admit(
            ApiCaller caller, ApiRequestKind action, boolean acceptsUnknownAge, RequiredPermission... needs) {
        observer.accept(caller, action);
        if (action.needsReadyNode()) {
            requireServing(acceptsUnknownAge);
        }
        AdmittedRequest ticket = new AdmittedRequest(
                caller,
                action,
                auth.authenticator().authenticate(caller.credentials(), caller.address()),
                List.of(needs),
                auth);
        CatalogView view = views.current();
        nameCaller(ticket, view);
        if (!ticket.identity().isOperator()
                && ticket.findPermissions(view).filter(readiness::mayBeRevoked).isPresent()) {
            throw new NotServingException(
                    Reason.NOT_READY,
                    "the node has not caught up since it started, and its log may change the caller's permissions");
        }
        if (ticket.identity().isAnonymous()) {
            anonymousCalls.increment();
        }
        // Unauthenticated callers are limited by address, so they cannot exhaust the limit of a name that they claim.
        // So are the node's own writes, which it may make on behalf of many clients.
        boolean authenticated = !ticket.identity().isAnonymous()
                && !caller.credentials().equals(RequestCredentials.INTERNAL)
                && ticket.findPermissions(view).isPresent();
        auth.rateLimiter()
                .acquire(action.rateLimit(), authenticated ? ticket.proof().callerName() : caller.address());
        if (action != ApiRequestKind.RENEW
                || !ticket.isAllowedBy(view)) { // allowed renewals are tracked per lease instead
            ticket.trackMissing(view, ticket.needs());
        }
        return ticket;
    }

    /**
     * Authenticates the caller of a large request before it is parsed. The future fails if access control is enforced, and the
     * credentials are invalid or the caller is anonymous without a grant. The parsed request must still be admitted.
     */
    public CompletableFuture<?> authenticateInAdvance(ApiCaller caller) {
        AuthenticationResult proof = auth.authenticator().authenticate(caller.credentials(), caller.address());
        AdmittedRequest probe = new AdmittedRequest(
                        caller, ApiRequestKind.REGISTER, proof, List.of(RequiredPermission.ANY_GRANT), auth)
                .ignoringHomes();
        CatalogView view = views.current();
        // A caller whose grants are in another cluster has none here, but must be told about that cluster.
        if (probe.isAllowedBy(view)
                || (!probe.identity().isAnonymous()
                        && probe.findPermissions(view).isPresent())) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.completedFuture(caller).thenCompose(unknown -> {
            AdmittedRequest ticket =
                    admit(unknown, probe.action(), RequiredPermission.ANY_GRANT).ignoringHomes();
            return audit(ticket, () -> "send a large request").trackDenial(authorizeInAdvance(ticket));
        });
    }

    /** Authorizes a request that needs no quorum. If no quorum confirms a denial, the local state decides, if it has caught up. */
    CompletableFuture<Permissions> authorizeLocally(AdmittedRequest ticket) {
        CatalogView view = views.current();
        if (ticket.isAllowedBy(view)) {
            return CompletableFuture.completedFuture(ticket.require(view));
        }
        return confirmedView(ticket, ticket.caller().timeoutAtMost(CONFIRM_TIMEOUT))
                .handle((confirmed, failure) -> {
                    if (failure != null) {
                        requireServing(false);
                    }
                    return ticket.require(views.current());
                });
    }

    /** Authorizes a request before it is proposed or waits, so that unauthorized callers cause no log writes and occupy no read slots. */
    CompletableFuture<?> authorizeInAdvance(AdmittedRequest ticket) {
        CatalogView view = views.current();
        if (ticket.isAllowedBy(view)) {
            return CompletableFuture.completedFuture(null);
        }
        // The clients of another cluster must find their home even if this cluster has no quorum.
        return ticket.isMisdirected(view)
                ? authorizeLocally(ticket)
                : confirmedView(ticket, ticket.caller().timeout()).thenApply(ticket::require);
    }

    /**
     * Authorizes a change that the state machine does not check, such as a membership change. Uses a linearizable view if the caller's
     * permission could have been revoked.
     */
    CompletableFuture<AuthorizedReadView> authorizeLinearizably(AdmittedRequest ticket) {
        CatalogView view = views.current();
        boolean irrevocable =
                ticket.identity().isOperator() || (!auth.effectiveAccess(view).enforced() && ticket.isAllowedBy(view));
        return (irrevocable
                        ? CompletableFuture.completedFuture(view)
                        : confirmedView(ticket, ticket.caller().timeout()))
                .thenApply(found -> AuthorizedReadView.of(found, ticket));
    }

    /** Returns the founding id of the cluster, or 0 if this node has applied none. */
    public long foundingId() {
        return view().bootstrapId();
    }

    /** Returns this node's current catalog view, which may be stale. */
    public CatalogView view() {
        return views.current();
    }

    /**
     * Returns a linearizable view. Only a limited number of locally denied requests may wait for one, so that they cannot crowd out
     * authorized callers.
     */
    CompletableFuture<CatalogView> confirmedView(AdmittedRequest ticket, Duration within) {
        if (ticket.isAllowedBy(views.current())) {
            return barrier.await(within);
        }
        return pendingDenials.tryAcquire()
                ? barrier.await(within).whenComplete((view, failure) -> pendingDenials.release())
                : CompletableFuture.failedFuture(new TooManyWaitingReadsException(MAX_PENDING_DENIALS));
    }

    /** Starts the audit record of a change. Nothing is logged if auditing is off for this request. */
    AuditRecorder audit(AdmittedRequest ticket, Supplier<String> auditText) {
        boolean enabled = auth.audit().isAlwaysOn()
                || auth.effectiveAccess(views.current()).enforced()
                || (ticket.action() == ApiRequestKind.GRANT && ticket.tracksPermissions(views.current()));
        return new AuditRecorder(
                enabled ? Optional.of(auth.audit()) : Optional.empty(),
                () -> new AuditLog.Caller(
                        ticket.recordedIdentity(views.current()),
                        ticket.proof().jwt().map(JwtCaller::subject).orElse("")),
                () -> ticket.isAllowedBy(views.current()),
                auditText);
    }

    /** Throws {@link NotServingException} if the caller must use another node. */
    void requireServing(boolean acceptsUnknownAge) {
        if (stopping.isDone()) {
            throw stopping();
        }
        requireNotDiverged();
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

    /** Returns the error that ends a stream whose signal was raised. */
    public static NotServingException sentAway(ReconnectSignal signal) {
        return signal.isRaisedBy(ReconnectSignal.Cause.STOPPING)
                ? stopping()
                : new NotServingException(NotServingException.Reason.NOT_READY, ReconnectSignal.REASON);
    }

    /**
     * Fails an admitted request if this node's state has since been found to diverge from that of the majority.
     *
     * @throws NotServingException if the state has diverged
     */
    public void requireNotDiverged() {
        readiness.divergence().ifPresent(difference -> {
            throw new NotServingException(Reason.STATE_DIVERGED, difference);
        });
    }

    public boolean isDiverged() {
        return readiness.divergence().isPresent();
    }
}
