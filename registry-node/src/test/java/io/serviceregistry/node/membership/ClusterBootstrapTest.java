package io.serviceregistry.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.membership.ClusterBootstrap.AwaitInvitation;
import io.serviceregistry.node.membership.ClusterBootstrap.Bootstrap;
import io.serviceregistry.node.membership.ClusterBootstrap.Decision;
import io.serviceregistry.node.membership.ClusterBootstrap.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class ClusterBootstrapTest {
    private static final List<String> THREE = List.of("n1", "n2", "n3");
    private static final Map<String, String> BOOTSTRAP_NODES = Map.of("n1", "a", "n2", "b", "n3", "c");

    @Test
    void aSingleNodeBootstrapsImmediately() {
        assertThat(decide(MembershipInfo.of("n1", List.of("n1"), MembershipRecord.fresh("a")), List.of()))
                .isEqualTo(new Bootstrap(new TreeMap<>(Map.of("n1", "a"))));
    }

    @Test
    void newNodesBootstrapOnlyAfterAllHaveResponded() {
        assertThat(decide(fresh("n1", "a"), List.of(fresh("n2", "b"))))
                .isEqualTo(new Wait("waits for n3: all members must be reachable to bootstrap a cluster"));
        assertThat(decide(fresh("n1", "a"), List.of(fresh("n2", "b"), fresh("n3", "c"))))
                .isEqualTo(new Bootstrap(new TreeMap<>(BOOTSTRAP_NODES)));
    }

    @Test
    void oneNodeThatNeedsARequestMakesAllWaitForIt() {
        List<MembershipInfo> others = List.of(fresh("n2", "b"), consenting("n3", "c", BootstrapConsent.ON_REQUEST));
        assertThat(decide(fresh("n1", "a"), others))
                .isInstanceOfSatisfying(
                        Wait.class, wait -> assertThat(wait.reason()).contains("registryctl cluster bootstrap"));
        assertThat(ClusterBootstrap.decide(fresh("n1", "a"), others, true))
                .isEqualTo(new Bootstrap(new TreeMap<>(BOOTSTRAP_NODES)));
    }

    @Test
    void aRequestOverridesNeitherAMissingMemberNorAnExistingCluster() {
        MembershipInfo self = consenting("n1", "x", BootstrapConsent.ON_REQUEST);
        assertThat(ClusterBootstrap.decide(self, List.of(fresh("n2", "b")), true))
                .isEqualTo(new Wait("waits for n3: all members must be reachable to bootstrap a cluster"));
        assertThat(ClusterBootstrap.decide(self, List.of(fresh("n2", "b"), bootstrapNode("n3", "c")), true))
                .isInstanceOf(AwaitInvitation.class);
        assertThat(ClusterBootstrap.decide(
                        self, List.of(fresh("n2", "b"), consenting("n3", "c", BootstrapConsent.NEVER)), true))
                .isEqualTo(new Wait("the data directory is empty, and an existing cluster has called n3"));
    }

    @Test
    void aListedBootstrapNodeDoesNotWaitForTheOthers() {
        assertThat(decide(fresh("n1", "a"), List.of(bootstrapNode("n2", "b"))))
                .isEqualTo(new Bootstrap(new TreeMap<>(BOOTSTRAP_NODES)));
    }

    @Test
    void aNodeThatLostItsDirectoryWaitsToBeAdded() {
        Decision decision = decide(fresh("n1", "x"), List.of(bootstrapNode("n2", "b"), fresh("n3", "c")));
        assertThat(decision)
                .isEqualTo(new AwaitInvitation(
                        "n2 belongs to the cluster, which was bootstrapped with another data directory of n1"));
    }

    @Test
    void aNodeConfiguredAfterBootstrapWaitsToBeAdded() {
        MembershipInfo later = MembershipInfo.of("n4", List.of("n1", "n2", "n3", "n4"), MembershipRecord.fresh("d"));
        assertThat(decide(later, List.of(bootstrapNode("n2", "b"))))
                .isEqualTo(new AwaitInvitation("n2 belongs to the cluster, which was bootstrapped without n4"));
    }

    @Test
    void oneMemberThatDoesNotListTheNodePreventsBootstrap() {
        MembershipInfo invited =
                MembershipInfo.of("n3", THREE, MembershipRecord.fresh("c").asJoined(Map.of("n2", "b"), 0));
        assertThat(decide(fresh("n1", "a"), List.of(bootstrapNode("n2", "b"), invited)))
                .isInstanceOf(AwaitInvitation.class);
    }

    @Test
    void nodesWithDifferentMemberListsDoNotBootstrap() {
        MembershipInfo two = MembershipInfo.of("n2", List.of("n1", "n2"), MembershipRecord.fresh("b"));
        assertThat(decide(fresh("n1", "a"), List.of(two, fresh("n3", "c"))))
                .isEqualTo(new Wait("cluster.members of n2 are [n1, n2], here they are [n1, n2, n3]"));
    }

    @Test
    void restoredNodesBootstrapOnlyWithTheSameState() {
        assertThat(decide(restored("n1", "a", "77aa"), List.of(restored("n2", "b", "77aa"), fresh("n3", "c"))))
                .isEqualTo(new Wait("n3 starts with an empty registry, n1 was restored to state 77aa: all members of a"
                        + " restored cluster must be restored from the same backup"));
        assertThat(decide(fresh("n3", "c"), List.of(restored("n2", "b", "77aa"))))
                .isEqualTo(new Wait("n2 was restored to state 77aa, n3 starts with an empty registry: all members of a"
                        + " restored cluster must be restored from the same backup"));
        assertThat(decide(
                        restored("n1", "a", "77aa"), List.of(restored("n2", "b", "88bb"), restored("n3", "c", "77aa"))))
                .isInstanceOf(Wait.class);
        assertThat(decide(
                        restored("n1", "a", "77aa"), List.of(restored("n2", "b", "77aa"), restored("n3", "c", "77aa"))))
                .isEqualTo(new Bootstrap(new TreeMap<>(BOOTSTRAP_NODES)));
    }

    @Test
    void aRestoredNodeDoesNotJoinABootstrapWithAnotherState() {
        // A release without backup support bootstraps with any node, even a restored one.
        assertThat(decide(restored("n1", "a", "77aa"), List.of(bootstrapNode("n2", "b"))))
                .isInstanceOf(Wait.class);
    }

    @Test
    void aRestoredNodeRejectsInvitations() {
        MembershipStore store = new MembershipStore() {
            @Override
            public MembershipRecord current() {
                return MembershipRecord.restored("d", "77aa");
            }

            @Override
            public void write(MembershipRecord record) {
                throw new AssertionError(record);
            }
        };
        assertThatThrownBy(() -> new LocalMembership("n4", List.of("n4"), store).accept("d", BOOTSTRAP_NODES, false, 0))
                .isInstanceOf(InviteRejectedException.class)
                .hasMessage("n4 was restored from a backup; to be added to a cluster it needs an empty data directory");
    }

    /**
     * Nodes query each other in any order, fail to reach each other, and lose their disks. At every step, all bootstrapped nodes list each
     * other's current data directories. So no node participates together with one for which its lost disk may have voted.
     */
    @Test
    void bootstrapNodesAlwaysListEachOthersCurrentDirectories() {
        for (int seed = 0; seed < 3_000; seed++) {
            Random random = new Random(seed);
            Map<String, MembershipRecord> disks = new TreeMap<>();
            THREE.forEach(id -> disks.put(id, MembershipRecord.fresh(id + "-0")));
            for (int step = 1; step < 40; step++) {
                String id = THREE.get(random.nextInt(3));
                if (random.nextInt(5) == 0) {
                    String incarnation = id + '-' + step;
                    disks.put(
                            id,
                            random.nextInt(3) == 0
                                    ? MembershipRecord.fresh(incarnation)
                                    : MembershipRecord.restored(incarnation, random.nextInt(4) == 0 ? "88bb" : "77aa"));
                } else if (disk(disks, id).phase() == NodeMembershipPhase.NEW) {
                    decide(id, disks, random);
                }
                assertAllListEachOther(disks, "seed " + seed + ", step " + step);
            }
        }
    }

    private static Decision decide(MembershipInfo self, List<MembershipInfo> responses) {
        return ClusterBootstrap.decide(self, responses, false);
    }

    private static MembershipInfo consenting(String id, String incarnation, BootstrapConsent consent) {
        return new MembershipInfo(id, new TreeSet<>(THREE), MembershipRecord.fresh(incarnation), consent);
    }

    private static void decide(String id, Map<String, MembershipRecord> disks, Random random) {
        List<MembershipInfo> responses = new ArrayList<>();
        disks.forEach((other, record) -> {
            if (!other.equals(id) && random.nextInt(3) > 0) {
                responses.add(MembershipInfo.of(other, THREE, record));
            }
        });
        MembershipRecord own = disk(disks, id);
        if (decide(MembershipInfo.of(id, THREE, own), responses) instanceof Bootstrap found) {
            disks.put(id, own.asBootstrapNode(found.bootstrapNodes()));
        }
    }

    private static void assertAllListEachOther(Map<String, MembershipRecord> disks, String when) {
        disks.forEach((id, record) -> disks.forEach((other, known) -> {
            if (record.phase() == NodeMembershipPhase.FOUNDER && known.phase() == NodeMembershipPhase.FOUNDER) {
                assertThat(record.bootstrapNodes()).as(when).containsEntry(other, known.incarnation());
                assertThat(record.restored()).as(when).isEqualTo(known.restored());
            }
        }));
    }

    private static MembershipRecord disk(Map<String, MembershipRecord> disks, String id) {
        return Objects.requireNonNull(disks.get(id));
    }

    private static MembershipInfo fresh(String id, String incarnation) {
        return MembershipInfo.of(id, THREE, MembershipRecord.fresh(incarnation));
    }

    private static MembershipInfo restored(String id, String incarnation, String state) {
        return MembershipInfo.of(id, THREE, MembershipRecord.restored(incarnation, state));
    }

    private static MembershipInfo bootstrapNode(String id, String incarnation) {
        return MembershipInfo.of(id, THREE, MembershipRecord.fresh(incarnation).asBootstrapNode(BOOTSTRAP_NODES));
    }
}
