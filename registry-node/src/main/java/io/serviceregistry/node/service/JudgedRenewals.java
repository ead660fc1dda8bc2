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
 * Renews the leases that their caller may renew. Each is judged by itself: losing one service costs him no lease of another.
 *
 * <p>Renewals of all callers go into the log as one command, so this node's view judges them, and the command says by which rights. When
 * that view refuses something, or apply has newer rights, a linearizable view judges again. So a revocation holds at once, and the usual
 * renewal waits for no reader.
 */
record JudgedRenewals(Renewals renewals, AdmissionControl admission) {
    /** After this a holder is better off at another node. */
    private static final Duration JUDGE_WITHIN = Duration.ofSeconds(1);

    private static final Need OF_ALL = Need.of(Verb.REGISTER, Scope.EVERYTHING);

    /** Of ascending leases; completes with a {@link DeniedException} when he may renew none. */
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
                // Not by its name: lease ids can be guessed.
                throw DeniedException.lacking(
                        pass.identity(), Verb.REGISTER + " on the service of lease " + leaseIds[0]);
            }
            long[] allowed = Arrays.stream(leaseIds)
                    .filter(leaseId -> Collections.binarySearch(denied, leaseId) < 0)
                    .toArray();
            return renewals.renew(allowed, RenewLeases.ANY_RIGHTS).thenCompose(result -> answer(result, denied));
        });
    }

    /** Leases that are gone are not among them: the log says what became of those. */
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
