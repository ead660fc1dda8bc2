package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.bench.robustness.inject.FaultType.VictimScope;
import io.serviceregistry.testkit.LinkConditions;
import io.serviceregistry.testkit.MemberAddresses;
import io.serviceregistry.testkit.Polling;
import io.serviceregistry.testkit.TcpProxy;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/** Network faults between nodes. Clients can still reach every node during these faults. */
public final class NetworkFaults {
    private static final long MIN_MILLIS = 1_000;
    private static final long MAX_MILLIS = 8_000;
    private static final int FLAPS = 4;
    private static final Duration RESET = Duration.ofMillis(300);

    public static final FaultType LEADER_ISOLATED = kind("leader isolation", VictimScope.LEADER, partition(true, true));

    /** The network faults of the {@code storm} scenario, except {@link #SLOW_LINKS}, which has additional requirements on the machine. */
    public static final List<FaultType> ALL = List.of(
            LEADER_ISOLATED,
            kind("partition", VictimScope.MINORITY, partition(true, true)),
            kind("bridge", VictimScope.ALL, NetworkFaults::bridge),
            kind("ring", VictimScope.ALL, NetworkFaults::ring),
            // Asymmetric partition: a node can send to its peers, but receives nothing from them.
            kind("inbound partition", VictimScope.ONE, partition(true, false)),
            // Asymmetric partition: a node receives from its peers, but cannot send to them.
            kind("outbound partition", VictimScope.ONE, partition(false, true)),
            kind("packet loss", VictimScope.ONE, (target, victims, random) -> {
                int percent = random.nextInt(5, 31);
                fromOthers(target, victims, (other, node) -> target.network().dropPackets(other, node, percent));
            }),
            // Every packet from a peer to the node resets its TCP connection.
            kind("connection resets", VictimScope.ONE, (target, victims, random) -> {
                fromOthers(target, victims, target.network()::reset);
            }),
            // Limits a node's outgoing bandwidth, so that its packets are queued for up to 0.4 s.
            FaultType.of("limited bandwidth", VictimScope.ONE, (target, victims, random) -> {
                        target.markFaulty(victims.get(0));
                        target.network().limitBandwidth(victims.get(0), random.nextInt(500, 2_000));
                        return InjectedFault.of(
                                time(random), () -> target.network().restoreBandwidth(victims.get(0)));
                    })
                    .asNetworkFault(),
            FaultType.of("flapping link", VictimScope.ONE, NetworkFaults::flap).asNetworkFault());

    /**
     * Delays all traffic between one node and its peers by 10 to 200 ms in each direction, plus up to 50% jitter, like an intercontinental
     * link. Existing connections are reset when the fault starts and ends.
     */
    public static final FaultType SLOW_LINKS =
            FaultType.of("slow links", VictimScope.ONE, NetworkFaults::slow).asNetworkFault();

    /** Wrong firewall rules, under which some connections between two nodes work and others do not. */
    public static final List<FaultType> BLOCKED_PORTS = List.of(
            kind("blocked peer port", VictimScope.ONE, blockPorts(true, member -> List.of(member.peerPort()))),
            kind("blocked Raft port", VictimScope.ONE, blockPorts(true, member -> List.of(member.raftPort()))),
            kind("blocked inbound connections", VictimScope.ONE, blockPorts(true, NetworkFaults::internalPorts)),
            kind("blocked outbound connections", VictimScope.ONE, blockPorts(false, NetworkFaults::internalPorts)));

    /** Cuts read replicas off from all voters that are not victims too. A voter among the victims also loses the other replicas. */
    static final FaultType.Injector REPLICA_PARTITION = (target, victims, random) -> {
        victims.forEach(target::markFaulty);
        List<String> all = target.cluster().allIds();
        List<String> others =
                all.stream().filter(node -> !victims.contains(node)).toList();
        victims.forEach(node -> target.network().partition(node, others));
        return InjectedFault.of(time(random), () -> victims.forEach(target.network()::heal));
    };

    private NetworkFaults() {}

    private interface Disruption {
        void disrupt(FaultTargetCluster target, List<String> victims, RandomGenerator random);
    }

    /** Returns a network fault that lasts 1 to 8 s, and is healed by clearing the firewall rules of all nodes. */
    private static FaultType kind(String text, VictimScope reach, Disruption harm) {
        return FaultType.of(text, reach, (target, victims, random) -> {
                    harm.disrupt(target, victims, random);
                    return InjectedFault.of(time(random), () -> target.nodes().forEach(target.network()::heal));
                })
                .asNetworkFault();
    }

    private static Duration time(RandomGenerator random) {
        return FaultType.randomDuration(MIN_MILLIS, MAX_MILLIS, random);
    }

    /** Drops the traffic from the other nodes to the victims ({@code in}), in the opposite direction ({@code out}), or both. */
    private static Disruption partition(boolean in, boolean out) {
        return (target, victims, random) -> fromOthers(target, victims, (other, node) -> {
            if (in) {
                target.network().block(other, node);
            }
            if (out) {
                target.network().block(node, other);
            }
        });
    }

    private static Disruption blockPorts(boolean inbound, Function<MemberAddresses, List<Integer>> ports) {
        return (target, victims, random) -> fromOthers(target, victims, (other, node) -> {
            String from = inbound ? other : node;
            String to = inbound ? node : other;
            ports.apply(target.cluster().member(to))
                    .forEach(port -> target.network().blockPort(from, to, port));
        });
    }

    private static List<Integer> internalPorts(MemberAddresses member) {
        return List.of(member.peerPort(), member.raftPort());
    }

    private static void fromOthers(
            FaultTargetCluster target, List<String> nodes, BiConsumer<String, String> breakLink) {
        for (String node : nodes) {
            target.markFaulty(node);
            target.nodes().stream()
                    .filter(other -> !nodes.contains(other))
                    .forEach(other -> breakLink.accept(other, node));
        }
    }

    private static void cut(FaultTargetCluster target, String from, String to) {
        target.markFaulty(from);
        target.markFaulty(to);
        target.network().block(from, to);
    }

    /** Splits the cluster into two halves, with one bridge node that can still reach both. */
    private static void bridge(FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        int half = victims.size() / 2;
        List<String> shuffled = SeededShuffle.shuffled(victims, random);
        for (String one : shuffled.subList(0, half)) {
            for (String other : shuffled.subList(half, 2 * half)) {
                cut(target, one, other);
                cut(target, other, one);
            }
        }
    }

    /**
     * Connects each of five nodes only to its two neighbours, which forms a ring of overlapping majorities. With three nodes, cuts one
     * link.
     */
    private static void ring(FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        List<String> ring = SeededShuffle.shuffled(victims, random);
        int size = ring.size();
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < size; j++) {
                int steps = Math.floorMod(i - j, size);
                boolean neighbours = steps == 1 || steps == size - 1;
                boolean theOneLinkOfThree = size == 3 && i + j == 1;
                if (i != j && (!neighbours || theOneLinkOfThree)) {
                    cut(target, ring.get(i), ring.get(j));
                }
            }
        }
    }

    /** Repeatedly partitions and reconnects a node, switching every 0.2 to 1 s. */
    private static InjectedFault flap(FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        for (int i = 0; i < FLAPS; i++) {
            partition(true, true).disrupt(target, victims, random);
            Polling.sleep(FaultType.randomDuration(200, 1_000, random));
            target.nodes().forEach(target.network()::heal);
            Polling.sleep(FaultType.randomDuration(200, 1_000, random));
        }
        return InjectedFault.of(Duration.ZERO, () -> {});
    }

    private static InjectedFault slow(FaultTargetCluster target, List<String> victims, RandomGenerator random) {
        String node = victims.get(0);
        List<String> others = new ArrayList<>(target.nodes());
        others.remove(node);
        NetworkNamespaces network = target.network();
        List<TcpProxy> proxies = new ArrayList<>();
        LinkConditions link =
                LinkConditions.delayedWithJitter(FaultType.randomDuration(10, 200, random), random.nextLong());
        target.markFaulty(node);
        for (String each : target.nodes()) {
            for (InetSocketAddress address : target.cluster().listenAddresses(each)) {
                proxies.add(new TcpProxy(new InetSocketAddress(network.proxyHost(), address.getPort()), address, link));
            }
        }
        for (String other : others) {
            network.redirect(node, other);
            network.redirect(other, node);
            network.reset(node, other);
            network.reset(other, node);
        }
        Polling.sleep(RESET);
        target.nodes().forEach(network::heal);
        return InjectedFault.of(FaultType.randomDuration(2_000, MAX_MILLIS, random), () -> {
            target.nodes().forEach(network::clearRedirects);
            proxies.forEach(TcpProxy::close);
        });
    }
}
