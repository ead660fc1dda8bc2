package io.serviceregistry.node.api.operation;

import io.serviceregistry.node.api.cluster.LeaseRenewalSubmitter;
import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.operation.RegistrationOperations.Renewed;
import io.serviceregistry.node.api.request.AdmittedRequest;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.permission.AccessScope;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Authorizes and submits lease renewals. Each lease is authorized separately, so losing the permission for one service does not affect the
 * caller's other leases.
 *
 * <p>Renewals of all callers enter the log as one command, so they are authorized against this node's view, and the command carries the
 * revision of the permissions used. If that view denies a lease, or permissions have changed when the command is applied, the renewals are
 * authorized again against a linearizable view. A revocation thus takes effect immediately, and a normal renewal needs no read barrier.
 */
record RenewalAuthorizer(LeaseRenewalSubmitter renewals, AdmissionControl admission) {
    /**
     * Maximum wait for a linearizable view. It outlasts an election, and a replica's change of its source, because the lease holder may have
     * no better node. One that does leaves by its own timeout.
     */
    private static final Duration AUTHORIZE_TIMEOUT = Duration.ofSeconds(5);

    private static final RequiredPermission REGISTER_ANY =
            RequiredPermission.of(AccessVerb.REGISTER, AccessScope.EVERYTHING);

    private static final RequiredPermission LOCK_ANY = RequiredPermission.of(AccessVerb.LOCK, AccessScope.EVERYTHING);

    /** Renews leases, given in ascending order. Fails with {@link AuthorizationException} if the caller may renew none of them. */
    CompletableFuture<Renewed> renew(AdmittedRequest ticket, long[] leaseIds) {
        CatalogView view = admission.view();
        if (!allowsAll(view, ticket, leaseIds)) {
            return reauthorize(ticket, leaseIds);
        }
        boolean usesPermissions = ticket.tracksPermissions(view);
        return renewals.renew(leaseIds, usesPermissions ? view.image().access().revision() + 1 : RenewLeases.ANY_POLICY)
                .thenCompose(
                        result -> result.outcome().equals(CommandOutcome.rejected(RejectionReason.PERMISSION_CHANGED))
                                ? reauthorize(ticket, leaseIds)
                                : toRenewed(ticket, result, List.of()));
    }

    private static boolean allowsAll(CatalogView view, AdmittedRequest ticket, long[] leaseIds) {
        if (!ticket.isAllowedBy(view)) {
            return false;
        }
        AuthorizedReadView from = AuthorizedReadView.of(view, ticket);
        boolean allLeasesKnown =
                leaseIds[leaseIds.length - 1] < view.image().scalars().nextLeaseId();
        return (allLeasesKnown || from.permissions().allows(REGISTER_ANY))
                && denied(from, ticket, leaseIds).isEmpty();
    }

    private CompletableFuture<Renewed> reauthorize(AdmittedRequest ticket, long[] leaseIds) {
        return admission.confirmedView(ticket, AUTHORIZE_TIMEOUT).thenCompose(view -> {
            List<Long> denied = denied(AuthorizedReadView.of(view, ticket), ticket, leaseIds);
            if (denied.size() == leaseIds.length) {
                // The error omits the service name, because lease ids can be guessed.
                throw AuthorizationException.missingPermission(
                        ticket.identity(),
                        AccessVerb.REGISTER + " on the service of lease " + leaseIds[0]
                                + (view.locks().sessions().containsKey(leaseIds[0])
                                        ? ", or LOCK on the name of its session"
                                        : ""));
            }
            long[] allowed = Arrays.stream(leaseIds)
                    .filter(leaseId -> Collections.binarySearch(denied, leaseId) < 0)
                    .toArray();
            return renewals.renew(allowed, RenewLeases.ANY_POLICY)
                    .thenCompose(result -> toRenewed(ticket, result, denied));
        });
    }

    /** Returns the leases that the caller may not renew. Unknown leases are not included: the state machine reports their outcome. */
    private static List<Long> denied(AuthorizedReadView from, AdmittedRequest ticket, long[] leaseIds) {
        Permissions own =
                ticket.tracksPermissions(from.view()) ? from.permissions().withoutAnonymous() : from.permissions();
        if (own.allows(REGISTER_ANY) && (from.view().locks().sessions().isEmpty() || own.allows(LOCK_ANY))) {
            return List.of();
        }
        Map<RequiredPermission, Boolean> allowedByNeed = new HashMap<>();
        List<Long> denied = new ArrayList<>();
        for (long leaseId : leaseIds) {
            Lease lease = from.view().image().leases().get(leaseId);
            if (lease != null
                    && !allowedByNeed.computeIfAbsent(lease.owner().renewalPermission(), from.permissions()::allows)) {
                denied.add(leaseId);
            }
        }
        ticket.trackMissing(from.view(), allowedByNeed.keySet());
        return denied;
    }

    private static CompletableFuture<Renewed> toRenewed(
            AdmittedRequest ticket, CommandResult result, List<Long> denied) {
        return ApiCommandSubmitter.failIfRejected(CompletableFuture.completedFuture(result))
                .thenApply(accepted -> {
                    if (accepted.outcome() instanceof CommandOutcome.Renewed renewed) {
                        return new Renewed(accepted.position(), renewed, denied, ticket.nameOrAddress());
                    }
                    throw RegistrationOperations.unexpected(accepted);
                });
    }
}
