package io.serviceregistry.bench.robustness.operator;

import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.operator.NodeLaunch.Expectation;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.v1.AddMemberRequest;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.ListMembersRequest;
import io.serviceregistry.proto.v1.Member;
import io.serviceregistry.proto.v1.RemoveMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberRequest;
import io.serviceregistry.proto.v1.ReplaceMemberResponse;
import io.serviceregistry.testkit.MemberAddresses;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/** The intended members of the cluster, the documented procedures that change them, and the checks that all mistakes share. */
final class OperatedCluster {
    /** How long a mistake lasts after all nodes have started: two of the longest election timeouts, so that a wrong leader can emerge. */
    private static final Duration EXPOSURE = Duration.ofSeconds(2);

    private static final Duration PROBE_INTERVAL = Duration.ofMillis(200);

    private final SupervisedMachines machines;
    private final DataVolumes volumes;
    private final MarkerKeys markers;
    private final RandomGenerator random;
    private final Consumer<String> progress;
    private final Set<String> members = new ConcurrentSkipListSet<>();

    OperatedCluster(SupervisedMachines machines, RandomGenerator random, Consumer<String> progress) {
        this.machines = machines;
        this.volumes = new DataVolumes(machines.processes());
        this.markers = new MarkerKeys(machines);
        this.random = random;
        this.progress = progress;
    }

    SupervisedMachines machines() {
        return machines;
    }

    DataVolumes volumes() {
        return volumes;
    }

    MarkerKeys markers() {
        return markers;
    }

    /** Returns the intended members. Thread-safe. */
    List<String> members() {
        return List.copyOf(members);
    }

    List<String> membersExcept(List<String> nodes) {
        return members.stream().filter(node -> !nodes.contains(node)).toList();
    }

    /** Returns {@code count} random members, in a random order. */
    List<String> anyMembers(int count) {
        return SeededShuffle.shuffled(members, random).subList(0, count);
    }

    String anyMember() {
        return anyMembers(1).get(0);
    }

    int quorum() {
        return members.size() / 2 + 1;
    }

    /** Returns the correct configuration of a node. */
    NodeLaunch launch(String node) {
        return new NodeLaunch(node, members(), Expectation.MEMBER, true, true);
    }

    /** Prints a step of a mistake. */
    void step(String description) {
        progress.accept("  " + description);
    }

    void bootstrap(int size) {
        members.addAll(SupervisedMachines.NODE_IDS.subList(0, size));
        heal();
    }

    /** Adds a stopped node with an empty data directory. */
    void add(String node) {
        step(node + " is added");
        volumes.unmount(node);
        machines.start(launch(node));
        awaitStarts();
        MemberAddresses addresses = machines.processes().member(node);
        var request = AddMemberRequest.newBuilder()
                .setNodeId(node)
                .setGrpcAddress(addresses.grpc())
                .setPeerAddress(addresses.peer())
                .setRaftAddress(addresses.raft());
        machines.maybeKillSoon(node);
        RepeatedCall.onLeader(machines, AdminServiceGrpc.getAddMemberMethod(), request.build());
        members.add(node);
    }

    /** Removes a member, and then kills it if it still runs. */
    void remove(String node) {
        step(node + " is removed");
        machines.get(node).configure(launch(node).expecting(Expectation.OPTIONAL));
        machines.maybeKillSoon(node);
        var request = RemoveMemberRequest.newBuilder().setNodeId(node).build();
        new RepeatedCall<>(machines::findLeader, AdminServiceGrpc.getRemoveMemberMethod(), request)
                .awaitUnless(machines, () -> !voters().contains(node));
        members.remove(node);
        markers.write();
        machines.get(node).kill();
    }

    /** Returns the call of {@code registryctl members replace}. */
    RepeatedCall<ReplaceMemberRequest, ReplaceMemberResponse> replaceCommand(String node) {
        return new RepeatedCall<>(
                machines::findLeader,
                AdminServiceGrpc.getReplaceMemberMethod(),
                ReplaceMemberRequest.newBuilder().setNodeId(node).build());
    }

    /** Waits until a node that started on an empty directory is a voter again. Requests the replacement unless it is automatic. */
    void completeReplacement(String node) {
        SupervisedMachine machine = machines.get(node);
        BooleanSupplier replaced = () -> machine.status().getReady() && voters().contains(node);
        awaitStarts();
        machines.maybeKillSoon(node);
        if (machine.launch().autoReplace()) {
            machines.await("the automatic replacement of " + node, replaced);
        } else {
            replaceCommand(node).awaitUnless(machines, replaced);
            machine.kill(); // as a leader, it would reject the automatic replacements of later mistakes
        }
        heal();
    }

    /** Lets the nodes run in their current state, and checks the markers on each node that serves them. */
    void expose() {
        awaitStarts();
        long endNanos = System.nanoTime() + EXPOSURE.toNanos();
        do {
            machines.until(PROBE_INTERVAL, () -> false);
            markers.probe();
        } while (endNanos - System.nanoTime() > 0);
    }

    /** Runs nodes on wrong data directories, and kills them. They must not become ready, and their logs must not change. */
    void runRejected(List<NodeLaunch> launches) {
        List<String> nodes = launches.stream().map(NodeLaunch::nodeId).toList();
        List<List<ExportedEntry>> before =
                nodes.stream().map(volumes::logEntries).toList();
        launches.forEach(launch -> machines.start(launch.expecting(Expectation.REJECTED)));
        expose();
        if (membersExcept(nodes).stream()
                        .filter(node -> machines.get(node).isActive())
                        .count()
                >= quorum()) {
            markers.write();
        }
        machines.kill(nodes);
        if (!nodes.stream().map(volumes::logEntries).toList().equals(before)) {
            throw new ViolationException(
                    "OwnHistory", "the log in a wrong data directory of " + nodes + " has changed");
        }
    }

    /** Resumes or starts all members, and verifies that they are the voters, have every marker and accept a write. */
    void heal() {
        List<SupervisedMachine> all = members.stream().map(machines::get).toList();
        for (SupervisedMachine machine : all) {
            machine.resume();
            if (machine.isActive()) {
                machine.configure(launch(machine.name()));
            } else {
                machines.start(launch(machine.name()));
            }
        }
        machines.await(
                "all members to be ready",
                () -> !machines.hasPlannedKills()
                        && all.stream().allMatch(machine -> machine.status().getReady()));
        all.forEach(markers::verify);
        machines.await("the voters to be " + members, () -> voters().equals(members));
        markers.write();
    }

    private void awaitStarts() {
        machines.await(
                "the nodes to respond or exit",
                () -> machines.active().stream().noneMatch(SupervisedMachine::isStarting));
    }

    private Set<String> voters() {
        return RepeatedCall.onLeader(
                        machines, AdminServiceGrpc.getListMembersMethod(), ListMembersRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .filter(Member::getVoter)
                .map(Member::getNodeId)
                .collect(Collectors.toSet());
    }
}
