package io.serviceregistry.node.api.request;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.error.WrongClusterException;
import io.serviceregistry.node.auth.AuthServices;
import io.serviceregistry.node.auth.AuthenticationResult;
import io.serviceregistry.node.consumer.ConsumerId;
import io.serviceregistry.node.consumer.ConsumerTracker;
import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An admitted request: its caller and the permissions that it needs. These are checked against the state that serves the request, so a
 * ticket cannot become stale. Thread-safe.
 *
 * <p>The scopes of the permissions also name the request's namespaces. A state in which the home of one of them is a remote cluster does
 * not allow the request, unless the ticket is {@link #ignoringHomes}.
 */
public final class AdmittedRequest {
    /** Maximum number of a caller's names that the log, the history and the audit log record for an ordinary request. */
    public static final int MAX_RECORDED_NAMES = 32;

    private record CachedPermissions(AccessPolicy in, Optional<Permissions> rights) {}

    private final ApiCaller caller;
    private final ApiRequestKind action;
    private final AuthenticationResult proof;
    private final List<RequiredPermission> needs;
    private final AuthServices auth;
    private final boolean checksHomes;

    /** Caches the caller's permissions, which a request checks about five times. Unsynchronized: a race only causes a recomputation. */
    private @Nullable CachedPermissions cached;

    public AdmittedRequest(
            ApiCaller caller,
            ApiRequestKind action,
            AuthenticationResult proof,
            List<RequiredPermission> needs,
            AuthServices auth) {
        this(caller, action, proof, needs, auth, true);
    }

    private AdmittedRequest(
            ApiCaller caller,
            ApiRequestKind action,
            AuthenticationResult proof,
            List<RequiredPermission> needs,
            AuthServices auth,
            boolean checksHomes) {
        this.checksHomes = checksHomes;
        this.caller = caller;
        this.action = action;
        this.proof = proof;
        this.needs = needs;
        this.auth = auth;
    }

    /** Returns a ticket that is also allowed in namespaces whose home is a remote cluster, as needed to read a mirror. */
    public AdmittedRequest ignoringHomes() {
        return new AdmittedRequest(caller, action, proof, needs, auth, false);
    }

    /** Returns a ticket that is allowed only in the namespaces of this cluster. */
    public AdmittedRequest checkingHomes() {
        return new AdmittedRequest(caller, action, proof, needs, auth, true);
    }

    public ApiCaller caller() {
        return caller;
    }

    public ApiRequestKind action() {
        return action;
    }

    public AuthenticationResult proof() {
        return proof;
    }

    public List<RequiredPermission> needs() {
        return needs;
    }

    public CallerIdentity identity() {
        return proof.identity();
    }

    /** Returns the identity to record for this request. If it has too many names, those without a grant in the view are omitted. */
    public CallerIdentity recordedIdentity(CatalogView view) {
        return recordedIdentity(view, MAX_RECORDED_NAMES);
    }

    /** Returns the identity to record, with up to {@code maxGranted} of the names that have a grant, or else with its first name. */
    public CallerIdentity recordedIdentity(CatalogView view, int maxGranted) {
        List<String> names = identity().names();
        if (names.size() <= MAX_RECORDED_NAMES) {
            return identity();
        }
        List<String> granted = view.image().access().namesWithGrants(names, needs);
        return identity()
                .withNames(
                        granted.isEmpty()
                                ? names.subList(0, 1)
                                : granted.subList(0, Math.min(granted.size(), maxGranted)));
    }

    /** Returns the caller's name, or its address if it is anonymous. The name is trustworthy only if the request has been authorized. */
    public String nameOrAddress() {
        return identity().isAnonymous() ? caller.address() : proof.callerName();
    }

    /** Returns the caller's permissions in a view, or empty if its credentials are invalid in that view. */
    @SuppressWarnings("ReferenceEquality") // comparing all grants would cost more than the cache saves
    public Optional<Permissions> findPermissions(CatalogView view) {
        CachedPermissions found = cached;
        if (found == null || found.in() != view.image().access()) {
            AccessPolicy access = auth.effectiveAccess(view);
            found = new CachedPermissions(
                    view.image().access(),
                    access.enforced() && proof.credentialError().isPresent()
                            ? Optional.empty()
                            : access.permissionsOf(identity()));
            cached = found;
            // Here rather than at admission, because a lagging node may know the token only in a later view.
            if (found.rights().isPresent()) {
                recordUse();
            }
        }
        return found.rights();
    }

    /** Counts as a use of the caller's token, which must be valid. Streams call it for as long as they are open. */
    public void recordUse() {
        auth.tokenUses().onUse(identity());
    }

    public boolean isAllowedBy(CatalogView view) {
        return !isMisdirected(view)
                && findPermissions(view)
                        .filter(rights -> firstMissing(rights) == null)
                        .isPresent();
    }

    /**
     * Returns the caller's permissions in a view.
     *
     * @throws AuthorizationException if they do not allow the request
     * @throws WrongClusterException if the request belongs to another cluster. An authenticated caller needs no permission for this error,
     *     because its grants for the namespace are in that cluster
     */
    public Permissions require(CatalogView view) {
        Permissions rights = findPermissions(view).orElseThrow(this::authenticationError);
        RequiredPermission firstMissing = firstMissing(rights);
        String foreign = firstForeignNamespace(view);
        if (foreign != null && (firstMissing == null || !isAnonymousUnderAccessControl(rights))) {
            throw new WrongClusterException(
                    foreign, view.federation().homeOf(foreign).orElseThrow(), !isAnonymousUnderAccessControl(rights));
        }
        if (firstMissing != null) {
            throw proof.credentialError().isPresent() ? authenticationError() : denial(rights, firstMissing);
        }
        return rights;
    }

    /** Returns true if the request reads or writes a namespace whose home is a remote cluster. */
    public boolean isMisdirected(CatalogView view) {
        return firstForeignNamespace(view) != null;
    }

    /** Returns true if access control is enforced and the caller has not authenticated. It may not learn the addresses of remote clusters. */
    public boolean isAnonymousUnderAccessControl(Permissions rights) {
        return !rights.unenforced() && identity().isAnonymous();
    }

    /** Returns true if missing permissions are tracked. Without an operators file or any grant, no caller could request the report. */
    public boolean tracksPermissions(CatalogView view) {
        return auth.operators().isConfigured() || view.image().access().revision() != 0;
    }

    /** Records those required permissions that the caller would lack with access control enforced and no grant for anonymous callers. */
    public void trackMissing(CatalogView view, Collection<RequiredPermission> required) {
        if (!tracksPermissions(view)) {
            return;
        }
        Optional<Permissions> own = findPermissions(view)
                .filter(any -> proof.credentialError().isEmpty())
                .map(Permissions::withoutAnonymous);
        for (RequiredPermission need : required) {
            if (!need.alwaysEnforced() && (own.isEmpty() || !own.get().allows(need))) {
                auth.missingPermissions().track(proof, action.label(), need);
            }
        }
    }

    /** Returns the node's records of consumers. */
    public ConsumerTracker consumers() {
        return auth.consumers();
    }

    /** Returns the caller as a consumer of a remote cluster's mirror, or of the local catalog if {@code cluster} is empty. */
    public ConsumerId asConsumerOf(String cluster) {
        return new ConsumerId(
                proof.callerName(), caller.address(), caller.protocol(), cluster, caller.reportedService());
    }

    private @Nullable String firstForeignNamespace(CatalogView view) {
        if (checksHomes && view.federation().hasHomes()) {
            for (RequiredPermission need : needs) {
                if (view.federation().homeOf(need.scope().namespace()).isPresent()) {
                    return need.scope().namespace();
                }
            }
        }
        return null;
    }

    private @Nullable RequiredPermission firstMissing(Permissions rights) {
        for (RequiredPermission need : needs) {
            if (!rights.allows(need)) {
                return need;
            }
        }
        return null;
    }

    private AuthorizationException denial(Permissions rights, RequiredPermission need) {
        String missing = need.toString();
        AuthorizationException denial = proof.jwt()
                .filter(any -> rights.withoutAnonymous().grants().isEmpty())
                .map(jwt -> AuthorizationException.noGrant(identity(), missing, jwt.describeClaim()))
                .orElseGet(() -> AuthorizationException.missingPermission(identity(), missing));
        return need.scope().isOneNode() ? denial.explained("the request changes a Consul node", need) : denial;
    }

    private RuntimeException authenticationError() {
        AuthenticationResult.CredentialError flaw = proof.credentialError().orElse(null);
        if (flaw == null) {
            return AuthorizationException.invalidToken(identity());
        }
        return flaw.retryable()
                ? new NotServingException(NotServingException.Reason.CANNOT_TELL, flaw.reason())
                : AuthorizationException.unauthenticated(identity(), flaw.reason());
    }
}
