package io.serviceregistry.node.outcome;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/** The events of one run, the situations that it reached, and the first violation of each property. */
final class OutcomeReport {
    /** The situations without which the properties would hold trivially. */
    enum Situation {
        DEAD_INSTANCES_ARE_OFFERED,
        FEW_LIVE_INSTANCES_AMONG_MANY_RETAINED,
        FILTER_MATCHES_ONLY_RETAINED_INSTANCES,
        FULL_SHARE_HAS_ONLY_EXPIRED_INSTANCES,
        PREFERRED_ZONE_HAS_ONLY_EXPIRED_INSTANCES,
        ONLY_THE_LAST_REMOTE_IS_ALIVE,
        FAILOVER_WITH_A_STALE_MIRROR,
        ONLY_DRAINED_INSTANCES_ARE_ALIVE,
        ONLY_A_SHARE_OF_ZERO_IS_ALIVE,
        WHOLE_SERVICE_IS_CUT_OFF,
        PARTIAL_SHARE_IS_MEASURED,
        PREVIEW_MOVES_CALLS_BETWEEN_GROUPS,
        GUARD_REJECTS_BESIDE_EXPIRED_INSTANCES,
        REPLACEMENTS_NEED_THE_ROOM_OF_THE_DEAD,
        FORMER_HOLDER_RETURNS,
        ONLY_RETAINED_INSTANCES_CLAIM_THE_TAG,
        ANOTHER_INSTANCE_HAS_THE_TAG_AS_AN_ORDINARY_ONE
    }

    final Set<Situation> situations = EnumSet.noneOf(Situation.class);
    final Map<OutcomeProperty, String> violations = new EnumMap<>(OutcomeProperty.class);
    private final List<String> events = new ArrayList<>();

    void log(String event) {
        events.add(event);
    }

    void note(Situation situation, boolean reached) {
        if (reached) {
            situations.add(situation);
        }
    }

    void check(OutcomeProperty property, boolean holds, Supplier<String> detail) {
        if (!holds) {
            violations.computeIfAbsent(
                    property, first -> detail.get() + ", after:\n  " + String.join("\n  ", events) + '\n');
        }
    }
}
