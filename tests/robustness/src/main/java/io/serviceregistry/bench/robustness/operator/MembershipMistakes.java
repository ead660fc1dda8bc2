package io.serviceregistry.bench.robustness.operator;

import com.google.protobuf.ByteString;
import io.serviceregistry.bench.robustness.inject.SeededShuffle;
import io.serviceregistry.bench.robustness.operator.NodeLaunch.Expectation;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.PutKeyRequest;
import java.util.List;
import java.util.random.RandomGenerator;

/** Interrupted membership changes and outdated member lists. Each method begins with a healthy cluster, and keeps its size. */
final class MembershipMistakes {
    private static final int BALLAST_WRITES = 40;
    private static final int BALLAST_BYTES = 120_000;

    private final OperatedCluster cluster;
    private final SupervisedMachines machines;
    private final DataVolumes volumes;
    private final RandomGenerator random;
    private String lastSoleVoter = "";

    MembershipMistakes(OperatedCluster cluster, RandomGenerator random) {
        this.cluster = cluster;
        this.machines = cluster.machines();
        this.volumes = cluster.volumes();
        this.random = random;
    }

    /** Adds or removes random nodes, one at a time. The running nodes keep their outdated member lists. */
    void resizeTo(int size) {
        while (cluster.members().size() > size) {
            cluster.remove(cluster.anyMember());
            cluster.heal();
        }
        while (cluster.members().size() < size) {
            if (cluster.members().size() == 1) {
                lastSoleVoter = cluster.members().get(0);
                writeBallast();
            }
            cluster.add(SeededShuffle.shuffled(SupervisedMachines.NODE_IDS, random).stream()
                    .filter(node -> !cluster.members().contains(node))
                    .findFirst()
                    .orElseThrow());
            cluster.heal();
        }
    }

    /** Lengthens the log, so that a node that copies it can be killed while its newest configuration has a single voter. */
    private void writeBallast() {
        var put = PutKeyRequest.newBuilder().setNamespace("ballast").setKey("ballast");
        for (int i = 0; i <= BALLAST_WRITES; i++) {
            put.setValue(ByteString.copyFrom(new byte[i < BALLAST_WRITES ? BALLAST_BYTES : 0]));
            RepeatedCall.onLeader(machines, KeyValueServiceGrpc.getPutKeyMethod(), put.build());
        }
    }

    /** Changes the cluster to another of the sizes one, three and five, and back. */
    void resize() {
        int size = cluster.members().size();
        int otherSize = size == 3 ? 5 : 3;
        resizeTo(random.nextBoolean() ? 1 : otherSize);
        resizeTo(size);
    }

    /** A replaced node is killed while it copies the log, and restarts while the others are unreachable. Prefers a former sole voter. */
    void interruptedReplacement() {
        String victim = cluster.members().contains(lastSoleVoter) ? lastSoleVoter : cluster.anyMember();
        NodeLaunch launch = cluster.launch(victim).withAutoReplace(random.nextBoolean());
        cluster.step(
                victim + " loses its disk, and is replaced " + (launch.autoReplace() ? "automatically" : "by command"));
        machines.get(victim).kill();
        volumes.unmount(victim);
        machines.start(launch);
        cluster.markers().write();
        var command = cluster.replaceCommand(victim);
        machines.await(
                victim + " to copy the log",
                () -> (!launch.autoReplace() && command.poll())
                        || !volumes.logEntries(victim).isEmpty());
        machines.get(victim).kill();

        cluster.step(victim + " is killed after " + volumes.logEntries(victim).size()
                + " entries, and restarts while the others are paused");
        List<String> others = cluster.membersExcept(List.of(victim));
        machines.pause(others);
        machines.start(launch);
        cluster.expose();
        others.forEach(node -> machines.get(node).resume());
        cluster.completeReplacement(victim);
    }

    /** A node is removed while it is down, and starts again on its directory. */
    void removedNode() {
        String victim = cluster.anyMember();
        machines.get(victim).kill();
        cluster.remove(victim);
        cluster.step(victim + " starts again on its directory");
        machines.start(cluster.launch(victim).expecting(Expectation.REJECTED));
        cluster.expose();
        cluster.markers().write();
        machines.get(victim).kill();
        cluster.add(victim);
    }

    /** A node with intact data restarts with a list that lacks members, or has nodes that are none. */
    void outdatedList() {
        String victim = cluster.anyMember();
        List<String> listed =
                SeededShuffle.shuffled(SupervisedMachines.NODE_IDS, random).subList(0, random.nextInt(3));
        NodeLaunch launch = cluster.launch(victim).listing(listed).expecting(Expectation.OPTIONAL);
        cluster.step(victim + " restarts with the member list " + launch.listed());
        machines.get(victim).kill();
        machines.start(launch);
        cluster.expose();
        cluster.markers().write();
        if (!machines.get(victim).status().getReady()) {
            machines.get(victim).kill();
        }
    }

    /** A node that lists only itself loses its disk, and so may bootstrap a cluster of its own at a member's addresses. */
    void soloBootstrap() {
        String victim = cluster.anyMember();
        cluster.step(victim + " loses its disk, and lists only itself");
        machines.get(victim).kill();
        volumes.unmount(victim);
        // Without automatic replacement: emptying a directory in the middle of one needs members replace.
        machines.start(
                cluster.launch(victim).listing(List.of()).withAutoReplace(false).expecting(Expectation.OTHER_CLUSTER));
        cluster.expose();
        cluster.markers().write();

        cluster.step(victim + " gets the full list and an empty directory");
        machines.get(victim).kill();
        volumes.unmount(victim);
        machines.start(cluster.launch(victim));
        cluster.completeReplacement(victim);
    }
}
