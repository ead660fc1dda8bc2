package io.serviceregistry.node.outcome;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.ExclusiveTags;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.protocol.eureka.model.EurekaInstanceParser;
import io.serviceregistry.node.protocol.eureka.model.EurekaMapper;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/** The processes that register in one cluster. A process only ever starts in place of another, so a fleet that fits a limit keeps fitting it. */
final class SimFleet {
    static final List<String> ZONES = List.of("a", "b", "c");
    static final List<String> VERSIONS = List.of("1", "2", "3");
    static final int MAX_TTL_SECONDS = 6;

    final String name;
    final InMemoryLeader leader;

    /** Every process that was ever started, by address. */
    final Map<String, SimProcess> started = new LinkedHashMap<>();

    private final List<SimProcess> current = new ArrayList<>();
    private final Set<String> cutZones = new HashSet<>();
    private final int network;
    private final long removeAfterMillis;
    private final OutcomeReport report;
    private int second;

    SimFleet(String name, int network, InMemoryLeader leader, long removeAfterMillis, OutcomeReport report) {
        this.name = name;
        this.network = network;
        this.leader = leader;
        this.removeAfterMillis = removeAfterMillis;
        this.report = report;
    }

    /** Returns the matching processes among those that have not been replaced. */
    List<SimProcess> select(Predicate<SimProcess> filter) {
        return current.stream().filter(filter).toList();
    }

    /** Returns true if the TTL of every dead or unreachable process has passed, so that the registry can know which ones are alive. */
    boolean isSettled() {
        return started.values().stream()
                .allMatch(each ->
                        each.leaseId == 0 || each.isRenewing() || second > each.renewedAtSecond + each.ttlSeconds);
    }

    void start(String service, String zone, String version, int ttlSeconds) {
        String address = "10." + network + '.' + started.size() / 256 + '.' + started.size() % 256;
        SimProcess process = new SimProcess(address, service, zone, version, ttlSeconds);
        process.cutOff = cutZones.contains(zone);
        started.put(address, process);
        current.add(process);
    }

    /** Stops a process, which deregisters if it can, and starts another in its place. */
    void replace(SimProcess old, String zone, String version) {
        if (old.isRenewing()) {
            leader.apply(Fixtures.deregister(old.path(), old.leaseId));
            old.leaseId = 0;
        }
        start(old.service, zone, version, old.ttlSeconds);
        old.running = false;
        current.remove(old);
    }

    void setPassing(SimProcess process, boolean passing) {
        process.passing = passing;
        leader.apply(Fixtures.updateChecks(process.path(), process.check()));
    }

    /** Cuts zones off from the registry. Their processes keep running, and callers can still reach them. */
    void partition(List<String> zones) {
        cutZones.addAll(zones);
        current.forEach(each -> each.cutOff = cutZones.contains(each.zone));
    }

    void heal() {
        cutZones.clear();
        current.forEach(each -> each.cutOff = false);
    }

    void advanceOneSecond() {
        second++;
        leader.advanceOneSecond();
        renew(select(each -> each.isRenewing() && second - each.renewedAtSecond >= each.ttlSeconds / 3));
        leader.runTasks();
        select(each -> each.running && !each.cutOff && each.leaseId == 0).forEach(this::register);
    }

    private void renew(List<SimProcess> due) {
        if (due.isEmpty()) {
            return;
        }
        Command renewal =
                Fixtures.renew(due.stream().mapToLong(each -> each.leaseId).toArray());
        var outcome = (CommandOutcome.Renewed)
                leader.apply(LoggedCommand.internal(renewal)).outcome();
        for (SimProcess process : due) {
            process.renewedAtSecond = second;
            if (outcome.unknown().contains(process.leaseId)) {
                process.previousLeaseId = process.leaseId;
                process.leaseId = 0;
            }
        }
    }

    /** Returns the fields of a Eureka registration whose VIP names the service and the version. */
    private static ProtocolSpecificData withVip(SimProcess process) {
        ObjectNode json = JsonNodeFactory.instance
                .objectNode()
                .put("app", process.service)
                .put("hostName", process.address)
                .put("ipAddr", process.address)
                .put("vipAddress", process.service + "-v" + process.version);
        json.putObject("dataCenterInfo").put("name", "MyOwn");
        return EurekaMapper.draft(Fixtures.key(process.path()), EurekaInstanceParser.parse(json))
                .build()
                .origin();
    }

    private void register(SimProcess process) {
        boolean claims =
                process.claims() && leader.views.current().image().featureLevel() >= FeatureLevel.EXCLUSIVE_TAGS;
        InstanceSpec spec = InstanceSpec.builder(Fixtures.key(process.path()))
                .endpoints(List.of(
                        new Endpoint("", "http://" + process.address + ":80"),
                        new Endpoint("v" + process.version, "http://" + process.address + ":81")))
                .zone(process.zone)
                .tags(claims ? List.of("v" + process.version) : List.of("v" + process.version, SimCallers.PRIMARY))
                .exclusive(claims ? ExclusiveTags.of(List.of(SimCallers.PRIMARY), List.of()) : ExclusiveTags.NONE)
                .metadata(Fixtures.metadata("version", process.version))
                .checks(List.of(process.check()))
                .ttlMillis(process.ttlSeconds * 1_000L)
                .removeAfterMillis(removeAfterMillis)
                .origin(process.version.equals(SimCallers.VERSION) ? withVip(process) : ProtocolSpecificData.NONE)
                .build();
        CommandOutcome outcome = leader.apply(
                process.previousLeaseId == 0
                        ? Fixtures.register(spec)
                        : new RegisterInstance(
                                spec, RegisterInstance.Condition.PREVIOUS_LEASE, process.previousLeaseId));
        if (outcome instanceof CommandOutcome.Registered registered) {
            process.leaseId = registered.leaseId();
            process.registeredAtSecond = second;
            process.renewedAtSecond = second;
        } else {
            report.check(
                    OutcomeProperty.DEAD_INSTANCES_CAN_BE_REPLACED, !isSettled(), () -> process + " got " + outcome);
        }
    }
}
