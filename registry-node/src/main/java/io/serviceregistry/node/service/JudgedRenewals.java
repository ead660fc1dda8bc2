package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.command.Outcome;
import io.serviceregistry.node.core.command.Rejection;
import io.serviceregistry.node.core.command.RenewLeases;
import io.serviceregistry.node.core.command.Result;
import io.serviceregistry.node.core.model.FeatureLevel;
import io.serviceregistry.node.core.model.Lease;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.service.Registrations.Renewed;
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
record JudgedRenewals(Renewals renewals, AdmissionControl admission) {
    /** Maximum wait for a linearizable view. After this time, the lease holder should try another node. */
    private static final Duration JUDGE_WITHIN = Duration.ofSeconds(1);

    private static final Need OF_ALL = Need.of(Verb.REGISTER, Scope.EVERYTHING);

    /** Renews leases, given in ascending order. Fails with {@link DeniedException} if the caller may renew none of them. */
    CompletableFuture<Renewed> renew(Pass pass, long[] leaseIds) {
        CatalogView view = admission.view();
        if (!allowsAll(view, pass, leaseIds)) {
            return judgeAgain(pass, leaseIds);
        }
        boolean usesRights = view.image().featureLevel() >= FeatureLevel.RIGHTS && pass.isNoted(view);
        return renewals.renew(leaseIds, usesRights ? view.image().access().revision() + 1 : RenewLeases.ANY_RIGHTS)
                .thenCompose(result -> result.outcome().equals(Outcome.rejected(Rejection.PERMISSION_CHANGED))
                        ? judgeAgain(pass, leaseIds)
                        : answer(result, List.of()));
    }

    private static boolean allowsAll(CatalogView view, Pass pass, long[] leaseIds) {
        if (!pass.isAllowedBy(view)) {
            return false;
        }
        ReadView from = ReadView.of(view, pass);
        boolean knowsAll =
                leaseIds[leaseIds.length - 1] < view.image().scalars().nextLeaseId();
        return (knowsAll || from.rights().allow(OF_ALL))
                && denied(from, pass, leaseIds).isEmpty();
    }

    private CompletableFuture<Renewed> judgeAgain(Pass pass, long[] leaseIds) {
        return admission.confirmedView(pass, JUDGE_WITHIN).thenCompose(view -> {
            List<Long> denied = denied(ReadView.of(view, pass), pass, leaseIds);
            if (denied.size() == leaseIds.length) {
                // The error omits the service name, because lease ids can be guessed.
                throw DeniedException.lacking(
                        pass.identity(), Verb.REGISTER + " on the service of lease " + leaseIds[0]);
            }
            long[] allowed = Arrays.stream(leaseIds)
                    .filter(leaseId -> Collections.binarySearch(denied, leaseId) < 0)
                    .toArray();
            return renewals.renew(allowed, RenewLeases.ANY_RIGHTS).thenCompose(result -> answer(result, denied));
        });
    }

    /** Returns the leases that the caller may not renew. Unknown leases are not included: the state machine reports their outcome. */
    private static List<Long> denied(ReadView from, Pass pass, long[] leaseIds) {
        if ((pass.isNoted(from.view()) ? from.rights().own() : from.rights()).allow(OF_ALL)) {
            return List.of();
        }
        Map<Need, Boolean> judged = new HashMap<>();
        List<Long> denied = new ArrayList<>();
        for (long leaseId : leaseIds) {
            Lease lease = from.view().image().leases().get(leaseId);
            if (lease != null
                    && !judged.computeIfAbsent(
                            Need.of(Verb.REGISTER, lease.key().service()), from.rights()::allow)) {
                denied.add(leaseId);
            }
        }
        pass.noteMissing(from.view(), judged.keySet());
        return denied;
    }

    private static CompletableFuture<Renewed> answer(Result result, List<Long> denied) {
        return Submissions.accepted(CompletableFuture.completedFuture(result)).thenApply(accepted -> {
            if (accepted.outcome() instanceof Outcome.Renewed renewed) {
                return new Renewed(accepted.position(), renewed, denied);
            }
            throw Registrations.unexpected(accepted);
        });
    }
}
