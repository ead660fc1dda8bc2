package io.serviceregistry.node.outcome;

import io.serviceregistry.node.outcome.OutcomeReport.Situation;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Checks which instances callers see with the exclusive tag of one service. */
final class HolderChecker {
    private final SimFleet fleet;
    private final String service;
    private final SimCallers callers;
    private final OutcomeReport report;
    private final Set<SimProcess> formerHolders = new HashSet<>();

    /** The holder at the last check, if it was alive and reachable. */
    private @Nullable SimProcess previous;

    HolderChecker(SimFleet fleet, String service, SimCallers callers, OutcomeReport report) {
        this.fleet = fleet;
        this.service = service;
        this.callers = callers;
        this.report = report;
    }

    /** @param offered the result of a lookup without the tag */
    void check(List<String> offered, OperatorIntent intent) {
        Map<String, List<String>> lookups = callers.lookUpPrimary();
        report.check(
                OutcomeProperty.AT_MOST_ONE_HOLDER,
                callers.statesWithTwoHolders().isEmpty(),
                () -> "a watch has shown " + callers.statesWithTwoHolders());
        List<SimProcess> registered = processes(callers.registered(service, ""));
        if (registered.stream().noneMatch(SimProcess::claims)) {
            previous = null;
            return; // the tag is an ordinary one again
        }
        List<SimProcess> holders = processes(lookups.get("gRPC"));
        lookups.forEach((protocol, shown) -> report.check(
                OutcomeProperty.AT_MOST_ONE_HOLDER,
                shown.size() <= 1 && processes(shown).equals(holders),
                () -> protocol + " shows " + shown + ", and gRPC " + holders));

        List<SimProcess> claimants =
                processes(offered).stream().filter(SimProcess::claims).toList();
        List<SimProcess> live =
                claimants.stream().filter(SimProcess::isRenewing).toList();
        report.check(
                OutcomeProperty.HOLDER_IS_LIVE_AND_PASSING,
                holders.stream().allMatch(each -> each.claims() && intent.allows(each))
                        && (!fleet.isSettled() || (live.containsAll(holders) && live.isEmpty() == holders.isEmpty())),
                () -> holders + " holds the tag, and the live claimants are " + live);
        report.check(
                OutcomeProperty.HOLDER_KEEPS_ITS_TAG,
                previous == null || !live.contains(previous) || holders.contains(previous),
                () -> holders + " has taken the tag from " + previous);

        report.note(
                Situation.FORMER_HOLDER_RETURNS,
                live.stream().anyMatch(each -> formerHolders.contains(each) && !holders.contains(each)));
        report.note(
                Situation.ONLY_RETAINED_INSTANCES_CLAIM_THE_TAG,
                fleet.isSettled() && live.isEmpty() && !claimants.isEmpty());
        report.note(
                Situation.ANOTHER_INSTANCE_HAS_THE_TAG_AS_AN_ORDINARY_ONE,
                !holders.isEmpty() && offered.size() > claimants.size());
        formerHolders.addAll(holders);
        previous = holders.stream().filter(SimProcess::isRenewing).findFirst().orElse(null);
    }

    private List<SimProcess> processes(List<String> addresses) {
        return addresses.stream().map(fleet.started::get).toList();
    }
}
