package io.serviceregistry.node.outcome;

import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.mirror.NamespaceMirror;
import io.serviceregistry.node.outcome.OperatorIntent.Scope;
import io.serviceregistry.node.outcome.OutcomeReport.Situation;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.RemoteSamples;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** One run: a random deployment, and a random sequence of failures, rollouts and operator commands, with lookups after each. */
final class OutcomeScenario {
    private static final int STEPS = 12;
    private static final int MAX_SERVICE_SIZE = 12;

    /** The service that is read in every protocol, and that the remote clusters have too. The others are read over gRPC. */
    private static final String MAIN_SERVICE = "orders";

    private final OutcomeReport report = new OutcomeReport();
    private final ManualClock clock = new ManualClock();
    private final List<SimLink> links = new ArrayList<>();
    private final SplittableRandom random;
    private final int featureLevel;
    private final List<String> services;
    private final SimFleet local;
    private final InMemoryNode node;
    private final SimCallers callers;
    private final SimOperator operator;
    private final LookupChecker checker;
    private final HolderChecker holders;
    private int quota = Integer.MAX_VALUE;

    private OutcomeScenario(long seed, int featureLevel) {
        this.random = new SplittableRandom(seed);
        this.featureLevel = featureLevel;
        clock.advance(Duration.ofDays(1)); // Eureka needs a wall clock after 1970
        services = List.of(MAIN_SERVICE, "payments", "stock").subList(0, random.nextInt(1, 4));
        local = newFleet("local", 0);
        node = new InMemoryNode(local.leader, clock);
        callers = new SimCallers(node, MAIN_SERVICE, random.split());
        operator = new SimOperator(node, local, services, callers, report);
        checker = new LookupChecker(local, links, callers, report);
        holders = new HolderChecker(local, MAIN_SERVICE, callers, report);
    }

    static OutcomeReport run(long seed, int featureLevel) {
        OutcomeScenario scenario = new OutcomeScenario(seed, featureLevel);
        scenario.setUp();
        scenario.check();
        for (int step = 0; step < STEPS; step++) {
            scenario.act();
            scenario.check();
        }
        return scenario.report;
    }

    private SimFleet newFleet(String name, int network) {
        ClusterSettings usual = ClusterSettings.DEFAULT;
        var settings = new ClusterSettings(
                0,
                usual.requestWindowMillis(),
                usual.maxStoredRequests(),
                oneIn(4) ? MAX_SERVICE_SIZE : usual.maxInstancesPerService(),
                usual.maxInstances(),
                usual.massExpiryPercent(),
                usual.massExpiryMinLeases(),
                usual.maxPreservationMillis());
        return new SimFleet(
                name, network, new InMemoryLeader(featureLevel, settings, clock), pick(List.of(8_000, 60_000)), report);
    }

    private void setUp() {
        services.forEach(service -> deploy(local, service));
        if (oneIn(3)) {
            List<RemoteCluster> remotes = List.of(RemoteSamples.remote("west"), RemoteSamples.remote("north"));
            remotes.forEach(remote -> local.leader.apply(new SetRemote(remote, false)));
            node.mirrors.configure(remotes);
            for (NamespaceMirror mirror : node.mirrors.all()) {
                SimFleet remote = newFleet(mirror.remoteName(), links.size() + 1);
                links.add(new SimLink(remote, mirror, clock));
                deploy(remote, MAIN_SERVICE);
            }
        }
        if (oneIn(2)) {
            quota = local.started.size() + random.nextInt(4);
            report.log("quota of " + quota + " instances");
            local.leader.apply(new SetQuota("default", quota, 0));
        }
        advance(2);
        operate();
    }

    /** Starts two versions of a service, each either in one zone or spread over all. */
    private void deploy(SimFleet fleet, String service) {
        int ttlSeconds = oneIn(4) ? SimFleet.MAX_TTL_SECONDS : 3;
        for (String version : List.of("1", "2")) {
            List<String> zones = someZones(3);
            for (int left = version.equals("1") ? random.nextInt(1, 5) : random.nextInt(1, 9); left > 0; left--) {
                fleet.start(service, pick(zones), version, ttlSeconds);
            }
        }
        report.log(fleet.name + ": deploy with a TTL of " + ttlSeconds + " s "
                + fleet.select(each -> each.service.equals(service)));
    }

    private void act() {
        if (random.nextInt(5) < 2) {
            operate();
            return;
        }
        if (links.isEmpty() || oneIn(2)) {
            disturb(local);
        } else if (oneIn(6)) {
            SimLink link = pick(links);
            link.cut = !link.cut;
            report.log((link.cut ? "cut" : "restore") + " the link to " + link.remote.name);
        } else {
            disturb(pick(links).remote);
        }
        advance(oneIn(4) ? random.nextInt(1, 4) : SimFleet.MAX_TTL_SECONDS + 1);
    }

    private void operate() {
        List<SimProcess> live = local.select(SimProcess::isRenewing);
        SimProcess sample = pick(live.isEmpty() || oneIn(3) ? local.select(each -> true) : live);
        OperatorIntent intent = operator.intent();
        if (random.nextInt(4) < intent.drains().size()) {
            operator.undrain(pick(intent.drains()));
        } else if (random.nextInt(10) < intent.sharePercents().size()) {
            operator.clearShare(pick(List.copyOf(intent.sharePercents().keySet())));
        } else if (oneIn(20)) {
            report.log("end the self-preservation of " + sample.service);
            local.leader.apply(new ReleaseHold(Fixtures.service(sample.service)));
            checker.release(sample.service);
        } else if (oneIn(2)) {
            operator.setShare(Scope.versionOf(sample), pick(List.of(0, 0, 5, 50, 99, 100, 100, 100)), oneIn(2));
        } else {
            String zone = sample.zone;
            operator.drain(
                    pick(List.of(
                            new Scope("", zone, "", ""),
                            new Scope(sample.service, zone, "", ""),
                            Scope.versionOf(sample),
                            new Scope("", "", "", sample.address))),
                    !oneIn(3));
        }
    }

    private void disturb(SimFleet fleet) {
        SimProcess sample = pick(fleet.select(each -> true));
        List<String> zones = oneIn(fleet == local ? 6 : 2) ? SimFleet.ZONES : List.of(sample.zone);
        Predicate<SimProcess> group = oneIn(3) ? sample::equals : Scope.versionOf(sample)::contains;
        if (!fleet.select(each -> !each.running).isEmpty() && oneIn(3)) {
            replaceDead(fleet, oneIn(2) ? each -> true : each -> each.service.equals(sample.service));
        } else if (!fleet.select(each -> each.cutOff).isEmpty() && oneIn(3)) {
            report.log(fleet.name + ": heal the partition");
            fleet.heal();
        } else {
            switch (random.nextInt(8)) {
                case 0, 1, 2 ->
                    forEach(
                            fleet,
                            "lose the zones " + zones + " with",
                            each -> zones.contains(each.zone),
                            each -> each.running = false);
                case 3, 4 -> partition(fleet, zones);
                case 5 -> forEach(fleet, "crash", group, each -> each.running = false);
                case 6 ->
                    forEach(
                            fleet,
                            "invert the checks of",
                            group.and(SimProcess::isRenewing),
                            each -> fleet.setPassing(each, !each.passing));
                default -> rollOut(fleet, group);
            }
        }
    }

    private void partition(SimFleet fleet, List<String> zones) {
        report.log(fleet.name + ": cut off the zones " + zones);
        if (fleet == local) {
            checker.beforePartition(zones, operator.intent());
        }
        fleet.partition(zones);
    }

    private void rollOut(SimFleet fleet, Predicate<SimProcess> group) {
        String version = pick(SimFleet.VERSIONS);
        forEach(
                fleet,
                "roll out version " + version + " to",
                group.and(each -> !oneIn(4)),
                each -> fleet.replace(each, each.zone, version));
    }

    private void replaceDead(SimFleet fleet, Predicate<SimProcess> group) {
        List<String> zones = someZones(2);
        forEach(
                fleet,
                "replace in the zones " + zones,
                group.and(each -> !each.running),
                each -> fleet.replace(each, pick(zones), each.version));
        int starting = fleet.select(each -> each.running && !each.cutOff && each.leaseId == 0)
                .size();
        report.note(
                Situation.REPLACEMENTS_NEED_THE_ROOM_OF_THE_DEAD,
                fleet == local
                        && fleet.isSettled()
                        && fleet.leader.views.current().size() + starting > quota);
    }

    private void forEach(SimFleet fleet, String event, Predicate<SimProcess> group, Consumer<SimProcess> action) {
        List<SimProcess> selected = fleet.select(group);
        report.log(fleet.name + ": " + event + ' '
                + selected.stream().map(each -> each.address).toList());
        selected.forEach(action);
    }

    private void advance(int seconds) {
        report.log("wait " + seconds + " s");
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            local.advanceOneSecond();
            links.forEach(link -> link.remote.advanceOneSecond());
            links.forEach(SimLink::deliver);
        }
    }

    private void check() {
        operator.awaitCorrection();
        links.forEach(SimLink::deliver);
        OperatorIntent intent = operator.intent();
        Map<String, List<String>> lookups = callers.lookUp();
        checker.checkLocal(MAIN_SERVICE, lookups, intent);
        checker.checkFiltered(MAIN_SERVICE, lookups.get("gRPC"), intent);
        checker.checkHealthy(lookups.get("gRPC"));
        checker.checkNear(lookups.get("gRPC"), intent);
        if (featureLevel >= FeatureLevel.EXCLUSIVE_TAGS) {
            holders.check(lookups.get("gRPC"), intent);
        }
        if (!links.isEmpty()) {
            checker.checkFailover(MAIN_SERVICE, intent);
        }
        for (String other : services.subList(1, services.size())) {
            checker.checkLocal(other, Map.of("gRPC", SimCallers.addresses(callers.offered(other))), intent);
        }
    }

    /** Returns all zones in one of {@code odds} cases, and otherwise a single one. */
    private List<String> someZones(int odds) {
        return oneIn(odds) ? SimFleet.ZONES : List.of(pick(SimFleet.ZONES));
    }

    private boolean oneIn(int odds) {
        return random.nextInt(odds) == 0;
    }

    private <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
