package io.serviceregistry.client.balance;

import io.serviceregistry.client.ServiceSnapshot;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The cached result of a balancer's stages, reused for every call until the snapshot or the epoch of a stage changes. Immutable except for
 * the state of the picker.
 *
 * @param snapshot the snapshot from which the result was computed
 * @param epoch the sum of the stages' epochs at that time; epochs only grow, so the sum changes if any of them does
 * @param selections the result of each stage
 * @param candidates the instances that passed the last stage
 * @param picker the picker over the candidates, or null if there are none
 */
record CachedCandidates(
        ServiceSnapshot snapshot,
        long epoch,
        List<Selection> selections,
        List<Candidate> candidates,
        @Nullable Picker picker) {

    boolean isCurrent(ServiceSnapshot current, long currentEpoch) {
        return snapshot == current && epoch == currentEpoch;
    }
}
