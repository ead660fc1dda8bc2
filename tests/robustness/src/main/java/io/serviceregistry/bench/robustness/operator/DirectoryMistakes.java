package io.serviceregistry.bench.robustness.operator;

import io.serviceregistry.bench.robustness.operator.NodeLaunch.Expectation;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/** Starts nodes on wrong data directories. Each method begins with a healthy cluster, and ends with the right directories in place. */
final class DirectoryMistakes {
    private static final int MAX_FOREIGN_WRITES = 40;

    private final OperatedCluster cluster;
    private final SupervisedMachines machines;
    private final DataVolumes volumes;
    private final RandomGenerator random;

    DirectoryMistakes(OperatedCluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.machines = cluster.machines();
        this.volumes = cluster.volumes();
        this.random = random;
    }

    /** Some nodes start without their volumes. Automatic replacement is on only if the others have no quorum to carry it out. */
    void emptyDirectory() {
        List<String> victims =
                cluster.anyMembers(random.nextInt(1, cluster.members().size()));
        startEmpty(victims, launch -> launch.withAutoReplace(victims.size() >= cluster.quorum()));
    }

    /** All nodes, or one node that lists only itself, start without their volumes and are not allowed to bootstrap. */
    void forbiddenBootstrap() {
        List<String> victims = random.nextBoolean() ? cluster.members() : cluster.anyMembers(1);
        startEmpty(
                victims,
                launch -> launch.listing(victims).withAutoReplace(false).withoutBootstrap());
    }

    private void startEmpty(List<String> victims, UnaryOperator<NodeLaunch> configuration) {
        cluster.step(victims + " start on empty directories");
        machines.kill(victims);
        Map<String, Path> real = volumes.unmount(victims);
        cluster.runRejected(
                victims.stream().map(cluster::launch).map(configuration).toList());
        real.forEach(volumes::mount);
    }

    /** One or two nodes are replaced. Their old directories return, and would form a quorum with nodes that have missed a write. */
    void supersededDirectory() {
        List<String> quorum = cluster.anyMembers(cluster.quorum());
        List<String> victims = quorum.subList(0, random.nextInt(4) == 0 ? 2 : 1);
        List<String> lagging = quorum.subList(victims.size(), quorum.size());
        Map<String, Path> spare = new TreeMap<>();
        for (String node : victims) {
            cluster.step(node + " starts without its volume, and is replaced");
            machines.get(node).kill();
            spare.put(node, volumes.unmount(node));
            machines.start(cluster.launch(node));
            cluster.completeReplacement(node);
        }
        machines.kill(lagging);
        cluster.markers().write();
        if (random.nextInt(4) > 0) {
            cluster.step(cluster.membersExcept(quorum) + " are paused");
            machines.pause(cluster.membersExcept(quorum));
        }
        cluster.step(victims + " start on their old volumes, beside the lagging nodes " + lagging);
        machines.kill(victims);
        spare.replaceAll(volumes::mount);
        lagging.forEach(node -> machines.start(cluster.launch(node)));
        cluster.runRejected(victims.stream().map(cluster::launch).toList());
        spare.forEach(volumes::mount);
    }

    void swappedDirectories() {
        List<String> victims = cluster.anyMembers(2);
        cluster.step(victims + " start on each other's directories");
        machines.kill(victims);
        swap(victims.get(0), victims.get(1));
        cluster.runRejected(victims.stream().map(cluster::launch).toList());
        swap(victims.get(0), victims.get(1));
    }

    private void swap(String one, String other) {
        volumes.mount(one, volumes.mount(other, volumes.unmount(one)));
    }

    /** One node starts on its directory from another bootstrap, or from before a recovery. */
    void foreignDirectory() {
        if (cluster.members().stream().noneMatch(volumes::hasForeign)) {
            Map<String, Path> real = bootstrapAgain();
            machines.kill(cluster.members());
            real.forEach((node, volume) -> volumes.keepForeign(node, volumes.mount(node, volume)));
            cluster.heal();
        }
        String victim = cluster.anyMembers(cluster.members().size()).stream()
                .filter(volumes::hasForeign)
                .findFirst()
                .orElseThrow();
        cluster.step(victim + " starts on a directory of another cluster with the same cluster.id");
        machines.get(victim).kill();
        Path real = volumes.mount(victim, volumes.takeForeign(victim));
        cluster.runRejected(List.of(cluster.launch(victim)));
        volumes.keepForeign(victim, volumes.mount(victim, real));
    }

    /** All nodes bootstrap a second cluster, and return to their volumes one by one. Whichever side is outnumbered may exit. */
    void secondBootstrap() {
        List<String> returned = new ArrayList<>();
        bootstrapAgain().forEach((node, volume) -> {
            cluster.step(node + " returns to its volume");
            machines.get(node).kill();
            volumes.keepForeign(node, volumes.mount(node, volume));
            List<ExportedEntry> before = volumes.logEntries(node);
            returned.add(node);
            if (returned.size() < cluster.members().size()) {
                machines.start(cluster.launch(node).expecting(Expectation.OPTIONAL));
                cluster.expose();
            }
            if (returned.size() < cluster.quorum() && !volumes.logEntries(node).equals(before)) {
                throw new ViolationException("OwnHistory", "another bootstrap has changed the log of " + node);
            }
        });
    }

    /** Restarts all nodes on empty directories, writes to the new cluster, and returns the real volumes in a random order. */
    private Map<String, Path> bootstrapAgain() {
        cluster.step("all nodes start on empty directories, and bootstrap again");
        List<String> all = cluster.anyMembers(cluster.members().size());
        machines.kill(all);
        Map<String, Path> real = volumes.unmount(all);
        all.forEach(node -> machines.start(cluster.launch(node).expecting(Expectation.OTHER_CLUSTER)));
        int writes = random.nextInt(all.size(), MAX_FOREIGN_WRITES);
        for (int i = 0; i < writes; i++) {
            cluster.markers().writeForeign(all.get(i % all.size()));
        }
        return real;
    }

    /** A copy of a running node's directory starts at other addresses, as a cloned virtual machine does. The one that serves is kept. */
    void clonedNode() {
        String original = cluster.anyMember();
        cluster.step(original + " is cloned to machine " + SupervisedMachines.SPARE);
        machines.get(original).pause();
        volumes.copy(original, SupervisedMachines.SPARE);
        machines.get(original).resume();
        cluster.markers().write();
        NodeLaunch launch = cluster.launch(original).expecting(Expectation.OPTIONAL);
        machines.get(original).configure(launch);
        machines.start(SupervisedMachines.SPARE, launch);
        cluster.expose();
        cluster.markers().write();

        SupervisedMachine clone = machines.get(SupervisedMachines.SPARE);
        BooleanSupplier originalServes = () -> machines.get(original).status().getReady();
        machines.await(
                original + " or its clone to be ready",
                () -> !machines.hasPlannedKills()
                        && (originalServes.getAsBoolean() || clone.status().getReady()));
        clone.kill();
        if (!originalServes.getAsBoolean()) {
            cluster.step("the clone has taken over, so its directory moves to " + original);
            machines.get(original).kill();
            volumes.mount(original, volumes.unmount(clone.name()));
        }
    }
}
