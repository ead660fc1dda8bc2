package io.serviceregistry.node.outcome;

import io.serviceregistry.node.outcome.OperatorIntent.Scope;
import io.serviceregistry.node.outcome.OutcomeReport.Situation;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares the instances that callers are offered with the processes that are really alive. */
final class LookupChecker {
    /** The documented number of expiries below which the registry does not assume a partition. */
    private static final int SMALLEST_PARTITION = 5;

    private final SimFleet fleet;
    private final List<SimLink> links;
    private final SimCallers callers;
    private final OutcomeReport report;

    /** The processes that were usable until a partition, of the services that have had no usable process since. */
    private final List<SimProcess> stranded = new ArrayList<>();

    LookupChecker(SimFleet fleet, List<SimLink> links, SimCallers callers, OutcomeReport report) {
        this.fleet = fleet;
        this.links = links;
        this.callers = callers;
        this.report = report;
    }

    void beforePartition(List<String> zones, OperatorIntent intent) {
        List<SimProcess> cut = fleet.select(each -> each.isRenewing() && zones.contains(each.zone));
        if (cut.size() >= SMALLEST_PARTITION && fleet.isSettled()) {
            cut.stream().filter(intent::allows).forEach(stranded::add);
        }
    }

    /** Stops expecting that the unreachable processes of a service are offered. */
    void release(String service) {
        stranded.removeIf(each -> each.service.equals(service));
    }

    /** Checks the addresses that each protocol offers for a service in the local cluster. */
    void checkLocal(String service, Map<String, List<String>> lookups, OperatorIntent intent) {
        List<SimProcess> usable = intent.usable(fleet, service);
        checkExclusions(lookups, intent);
        stranded.removeIf(each -> !each.cutOff || !each.running || mayBeReplaced(each));
        if (!usable.isEmpty()) {
            release(service);
        }
        if (!fleet.isSettled()) {
            return;
        }
        if (usable.isEmpty()) {
            checkWithoutUsable(service, lookups, intent);
            return;
        }
        expectAny(OutcomeProperty.LOOKUP_OFFERS_A_LIVE_INSTANCE, lookups, usable);
        expectNoExpired(lookups);
        checkShare(service, usable, intent);
        List<SimProcess> retained = callers.held(service).stream()
                .map(fleet.started::get)
                .filter(intent::allows)
                .toList();
        report.note(Situation.FEW_LIVE_INSTANCES_AMONG_MANY_RETAINED, retained.size() > 3 * usable.size());
        report.note(
                Situation.FULL_SHARE_HAS_ONLY_EXPIRED_INSTANCES,
                retained.stream().anyMatch(each -> intent.hasShare(each, 100))
                        && usable.stream().noneMatch(each -> intent.hasShare(each, 100)));
    }

    /** Checks the lookups that ask for one version. {@code anywhere} is the result without that filter. */
    void checkFiltered(String service, List<String> anywhere, OperatorIntent intent) {
        Map<String, List<String>> lookups = callers.lookUpVersion();
        Predicate<SimProcess> matches = each -> each.version.equals(SimCallers.VERSION);
        checkExclusions(lookups, intent);
        if (!fleet.isSettled()) {
            return;
        }
        // A share of 100 % for another version drains this one, for all callers.
        List<SimProcess> usable = intent.usable(fleet, service).stream()
                .filter(matches.and(each -> anywhere.contains(each.address)))
                .toList();
        if (!usable.isEmpty()) {
            expectAny(OutcomeProperty.LOOKUP_OFFERS_A_LIVE_INSTANCE, lookups, usable);
            expectNoExpired(lookups);
            return;
        }
        // A live instance of another version must not take the retained ones away from these callers.
        List<SimProcess> retained = callers.held(service).stream()
                .map(fleet.started::get)
                .filter(matches.and(intent::allows))
                .toList();
        expectAny(OutcomeProperty.PARTITION_EMPTIES_NO_SERVICE, lookups, retained);
        report.note(
                Situation.FILTER_MATCHES_ONLY_RETAINED_INSTANCES,
                !retained.isEmpty() && anywhere.stream().map(fleet.started::get).anyMatch(SimProcess::isRenewing));
    }

    /** Checks that every flag and count calls exactly the offered instances healthy. */
    void checkHealthy(List<String> offered) {
        callers.flaggedHealthy()
                .forEach((reader, healthy) -> report.check(
                        OutcomeProperty.HEALTHY_MEANS_OFFERED,
                        healthy.equals(offered),
                        () -> reader + " calls " + healthy + " healthy, but a lookup offers " + offered));
        int count = callers.countedHealthy();
        report.check(
                OutcomeProperty.HEALTHY_MEANS_OFFERED,
                count == offered.size(),
                () -> "the list of services counts " + count + " as healthy, but a lookup offers " + offered);
    }

    /** Checks the lookups that prefer the callers' zone. {@code anywhere} is the result without that preference. */
    void checkNear(List<String> anywhere, OperatorIntent intent) {
        Map<String, List<String>> lookups = callers.lookUpNear();
        checkExclusions(lookups, intent);
        if (!fleet.isSettled()) {
            return;
        }
        List<SimProcess> offered = anywhere.stream().map(fleet.started::get).toList();
        List<SimProcess> live = offered.stream().filter(SimProcess::isRenewing).toList();
        Predicate<SimProcess> near = each -> each.zone.equals(SimCallers.ZONE);
        List<SimProcess> best = live.isEmpty() ? offered : live;
        expectAny(OutcomeProperty.ZONE_PREFERENCE_OFFERS_A_LIVE_INSTANCE, lookups, best);
        if (!live.isEmpty()) {
            expectNoExpired(lookups);
        }
        if (best.stream().anyMatch(near)) {
            expectOnly(
                    OutcomeProperty.CALLS_STAY_NEAR_IF_POSSIBLE,
                    lookups,
                    address -> near.test(fleet.started.get(address)));
        } else {
            report.note(
                    Situation.PREFERRED_ZONE_HAS_ONLY_EXPIRED_INSTANCES,
                    !live.isEmpty()
                            && callers.held(live.get(0).service).stream()
                                    .map(fleet.started::get)
                                    .anyMatch(near));
        }
    }

    void checkFailover(String service, OperatorIntent intent) {
        Map<String, List<String>> lookups = callers.lookUpWithFailover();
        checkExclusions(lookups, intent);
        if (!fleet.isSettled() || !links.stream().allMatch(SimLink::isSettled)) {
            return;
        }
        List<SimProcess> usable = new ArrayList<>(intent.usable(fleet, service));
        if (!usable.isEmpty()) {
            expectOnly(OutcomeProperty.CALLS_STAY_NEAR_IF_POSSIBLE, lookups, fleet.started::containsKey);
        }
        links.stream()
                .filter(link -> !link.cut)
                .forEach(link -> usable.addAll(OperatorIntent.NONE.usable(link.remote, service)));
        // A caller that requires several instances has chosen to prefer a stale mirror that has enough.
        if (links.stream().noneMatch(link -> link.cut)) {
            lookups.put("gRPC with a minimum", callers.lookUpWithFailover(4));
        }
        expectAny(OutcomeProperty.FAILOVER_OFFERS_A_LIVE_INSTANCE, lookups, usable);
        if (!usable.isEmpty() && links.stream().noneMatch(link -> link.cut)) {
            expectNoExpired(lookups);
        }
        if (!usable.isEmpty() && !fleet.started.containsKey(usable.get(0).address)) {
            report.note(
                    Situation.ONLY_THE_LAST_REMOTE_IS_ALIVE,
                    OperatorIntent.NONE.usable(links.get(0).remote, service).isEmpty());
            report.note(Situation.FAILOVER_WITH_A_STALE_MIRROR, links.stream().anyMatch(link -> link.cut));
        }
    }

    /** The registry must take a later registration for a replacement, even if the new instance gets no calls yet. */
    private boolean mayBeReplaced(SimProcess silent) {
        return fleet.started.values().stream()
                .anyMatch(each ->
                        each.service.equals(silent.service) && each.registeredAtSecond > silent.renewedAtSecond);
    }

    private void checkWithoutUsable(String service, Map<String, List<String>> lookups, OperatorIntent intent) {
        report.note(
                Situation.DEAD_INSTANCES_ARE_OFFERED,
                lookups.get("gRPC").stream().map(fleet.started::get).anyMatch(each -> !each.running));
        for (SimProcess excluded :
                fleet.select(each -> each.service.equals(service) && each.isRenewing() && each.passing)) {
            report.note(
                    intent.isDrained(excluded)
                            ? Situation.ONLY_DRAINED_INSTANCES_ARE_ALIVE
                            : Situation.ONLY_A_SHARE_OF_ZERO_IS_ALIVE,
                    true);
        }
        if (stranded.stream().anyMatch(each -> each.service.equals(service) && intent.allows(each))) {
            report.note(Situation.WHOLE_SERVICE_IS_CUT_OFF, true);
            lookups.forEach((protocol, offered) -> report.check(
                    OutcomeProperty.PARTITION_EMPTIES_NO_SERVICE,
                    !offered.isEmpty(),
                    () -> protocol + " offers none of " + fleet.select(each -> each.service.equals(service))));
        }
    }

    /** Checks a share that competes with no other, if live instances can take both its calls and the rest. */
    private void checkShare(String service, List<SimProcess> usable, OperatorIntent intent) {
        List<Scope> shares = intent.sharePercents().keySet().stream()
                .filter(each ->
                        each.service().equals(service) && intent.sharePercents().get(each) > 0)
                .toList();
        if (shares.size() != 1) {
            return;
        }
        Scope scope = shares.get(0);
        if (usable.stream().anyMatch(scope::contains) && !usable.stream().allMatch(scope::contains)) {
            int wanted = intent.sharePercents().get(scope);
            double actual =
                    SimCallers.percent(callers.weights(service), address -> scope.contains(fleet.started.get(address)));
            report.note(Situation.PARTIAL_SHARE_IS_MEASURED, wanted < 100);
            report.check(
                    OutcomeProperty.SHARE_IS_MET,
                    Math.abs(actual - wanted) <= Math.min(wanted, 100 - wanted) / 10.0,
                    () -> scope + " gets " + actual + " % of the calls");
        }
    }

    private void checkExclusions(Map<String, List<String>> lookups, OperatorIntent intent) {
        expectOnly(
                OutcomeProperty.EXCLUDED_INSTANCES_GET_NO_CALLS,
                lookups,
                address -> !fleet.started.containsKey(address) || intent.allows(fleet.started.get(address)));
    }

    /** Expects every offered address to belong to a process that is running and can reach its registry. */
    private void expectNoExpired(Map<String, List<String>> lookups) {
        expectOnly(
                OutcomeProperty.NO_EXPIRED_INSTANCE_IS_OFFERED_BESIDE_A_LIVE_ONE,
                lookups,
                address -> Stream.concat(Stream.of(fleet), links.stream().map(link -> link.remote))
                        .map(each -> each.started.get(address))
                        .anyMatch(process -> process != null && process.isRenewing()));
    }

    /** Expects each protocol to offer one of the processes, if there are any. */
    private void expectAny(OutcomeProperty property, Map<String, List<String>> lookups, List<SimProcess> processes) {
        lookups.forEach((protocol, offered) -> report.check(
                property,
                processes.isEmpty() || processes.stream().anyMatch(each -> offered.contains(each.address)),
                () -> protocol + " offers " + offered + ", and none of " + processes));
    }

    private void expectOnly(OutcomeProperty property, Map<String, List<String>> lookups, Predicate<String> allowed) {
        lookups.forEach((protocol, offered) -> report.check(
                property,
                offered.stream().allMatch(allowed),
                () -> protocol + " offers "
                        + offered.stream().filter(allowed.negate()).toList()));
    }
}
