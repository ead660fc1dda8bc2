package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ServiceSnapshot;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The cached result of a balancer's stages, reused for every call until the snapshot, the epoch of a stage or a warm-up step changes.
 * Immutable except for the pickers.
 *
 * @param snapshot the snapshot from which the result was computed
 * @param epoch the sum of the stages' epochs at that time; epochs only grow, so the sum changes if any of them does
 * @param selections the result of each stage
 * @param candidates the instances that passed the last stage
 * @param picker the picker over the candidates, or null if there are none
 * @param warmupStep the warm-up step that ends first, or null if there is none
 * @param subsetPickers the pickers of {@link Balancer#chooseAmong}, by the offered instances
 */
record CachedCandidates(
        ServiceSnapshot snapshot,
        long epoch,
        List<Selection> selections,
        List<Candidate> candidates,
        @Nullable Picker picker,
        @Nullable WarmupStep warmupStep,
        Map<Set<InstanceKey>, Picker> subsetPickers) {

    boolean isCurrent(ServiceSnapshot current, long currentEpoch) {
        return snapshot == current && epoch == currentEpoch && (warmupStep == null || !warmupStep.hasEnded());
    }

    /** Returns the matching instances of the last stage that has any, or else the healthy and retained ones that match. */
    List<Instance> bestMatching(Predicate<InstanceKey> filter) {
        for (int stage = selections.size() - 1; stage >= 0; stage--) {
            List<Instance> matching = matching(selections.get(stage).instances(), filter);
            if (!matching.isEmpty()) {
                return matching;
            }
        }
        return matching(PanicRule.candidates(snapshot.all()), filter);
    }

    static List<Instance> matching(List<Instance> instances, Predicate<InstanceKey> filter) {
        return instances.stream()
                .filter(instance -> filter.test(instance.key()))
                .toList();
    }
}
