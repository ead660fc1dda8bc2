package io.serviceregistry.node.service;

import io.serviceregistry.node.core.access.Need;
import io.serviceregistry.node.core.access.Scope;
import io.serviceregistry.node.core.access.Verb;
import io.serviceregistry.node.core.model.Lease;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Which leases of a request their caller may renew. Each is judged by itself: losing one service costs him no lease of another. */
final class RenewalRights {
    private static final Need OF_ALL = Need.of(Verb.REGISTER, Scope.EVERYTHING);

    private final long[] allowed;
    private final List<Long> denied;

    private RenewalRights(long[] allowed, List<Long> denied) {
        this.allowed = allowed;
        this.denied = denied;
    }

    /**
     * Judges ascending leases. Those that the view does not have go on to the log, which says what became of them.
     *
     * @throws DeniedException when he may renew none
     */
    static RenewalRights of(Pass pass, ReadView from, long[] leaseIds) {
        if ((pass.isNoted(from.view()) ? from.rights().own() : from.rights()).allow(OF_ALL)) {
            return new RenewalRights(leaseIds, List.of());
        }
        Map<Need, Boolean> judged = new HashMap<>();
        long[] allowed = new long[leaseIds.length];
        List<Long> denied = new ArrayList<>();
        int count = 0;
        for (long leaseId : leaseIds) {
            Lease lease = from.view().image().leases().get(leaseId);
            if (lease == null
                    || judged.computeIfAbsent(Need.of(Verb.REGISTER, lease.key().service()), from.rights()::allow)) {
                allowed[count++] = leaseId;
            } else {
                denied.add(leaseId);
            }
        }
        pass.noteMissing(from.view(), judged.keySet());
        if (count == 0) {
            // Not by its name: lease ids can be guessed.
            throw DeniedException.lacking(pass.identity(), Verb.REGISTER + " on the service of lease " + leaseIds[0]);
        }
        return new RenewalRights(Arrays.copyOf(allowed, count), denied);
    }

    long[] allowed() {
        return allowed;
    }

    List<Long> denied() {
        return denied;
    }
}
