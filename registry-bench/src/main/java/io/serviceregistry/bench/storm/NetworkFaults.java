package io.serviceregistry.bench.storm;

import io.serviceregistry.bench.cluster.NetworkNamespaces;
import io.serviceregistry.bench.cluster.SlowRelay;
import io.serviceregistry.bench.storm.Kind.Reach;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;

/** Network faults between nodes. Clients can still reach every node during these faults. */
public final class NetworkFaults {
    private static final long LEAST_MILLIS = 1_000;
    private static final long MOST_MILLIS = 8_000;
    private static final int FLAPS = 4;
    private static final Duration RESET = Duration.ofMillis(300);

    /** Partitions the leader from all other nodes. */
    public static final Kind LEADER_ISOLATED =
            kind("leader isolation", Reach.LEADER, (ground, victims, random) -> cutOff(ground, victims, true, true));

    /** All network faults except {@link #SLOW_LINKS}, which has additional requirements on the machine. */
    public static final List<Kind> ALL = List.of(
            LEADER_ISOLATED,
            kind("partition", Reach.MINORITY, (ground, victims, random) -> cutOff(ground, victims, true, true)),
            kind("bridge", Reach.ALL, NetworkFaults::bridge),
            kind("ring", Reach.ALL, NetworkFaults::ring),
            // Asymmetric partition: a node can send to its peers, but receives nothing from them.
            kind("inbound partition", Reach.ONE, (ground, victims, random) -> cutOff(ground, victims, true, false)),
            // Asymmetric partition: a node receives from its peers, but cannot send to them.
            kind("outbound partition", Reach.ONE, (ground, victims, random) -> cutOff(ground, victims, false, true)),
            kind("packet loss", Reach.ONE, (ground, victims, random) -> {
                int percent = random.nextInt(5, 31);
                fromOthers(ground, victims, (other, node) -> ground.network().lose(other, node, percent));
            }),
            // Every packet from a peer to the node resets its TCP connection.
            kind(
                    "connection resets",
                    Reach.ONE,
                    (ground, victims, random) -> fromOthers(ground, victims, ground.network()::reset)),
            // Limits a node's outgoing bandwidth, so that its packets are queued for up to 0.4 s.
            Kind.of("limited bandwidth", Reach.ONE, (ground, victims, random) -> {
                        ground.attack(victims.get(0));
                        ground.network().narrow(victims.get(0), random.nextInt(500, 2_000));
                        return Injury.of(time(random), () -> ground.network().widen(victims.get(0)));
                    })
                    .ofNetwork(),
            Kind.of("flapping link", Reach.ONE, NetworkFaults::flap).ofNetwork());

    /**
     * Delays all traffic between one node and its peers by 10 to 200 ms in each direction, plus up to 50% jitter, like an intercontinental
     * link. Existing connections are reset when the fault starts and ends.
     */
    public static final Kind SLOW_LINKS =
            Kind.of("slow links", Reach.ONE, NetworkFaults::slow).ofNetwork();

    private NetworkFaults() {}

    private interface Harm {
        void to(Ground ground, List<String> victims, RandomGenerator random);
    }

    private interface Link {
        void harm(String from, String to);
    }

    /** Returns a network fault that lasts 1 to 8 s, and is healed by clearing the firewall rules of all nodes. */
    private static Kind kind(String text, Reach reach, Harm harm) {
        return Kind.of(text, reach, (ground, victims, random) -> {
                    harm.to(ground, victims, random);
                    return Injury.of(time(random), () -> ground.nodes().forEach(ground.network()::rejoin));
                })
                .ofNetwork();
    }

    private static Duration time(RandomGenerator random) {
        return Kind.between(LEAST_MILLIS, MOST_MILLIS, random);
    }

    /** Drops the traffic from the other nodes to these nodes ({@code in}), in the opposite direction ({@code out}), or both. */
    private static void cutOff(Ground ground, List<String> nodes, boolean in, boolean out) {
        fromOthers(ground, nodes, (other, node) -> {
            if (in) {
                ground.network().cut(other, node);
            }
            if (out) {
                ground.network().cut(node, other);
            }
        });
    }

    private static void fromOthers(Ground ground, List<String> nodes, Link link) {
        for (String node : nodes) {
            ground.attack(node);
            ground.nodes().stream().filter(other -> !nodes.contains(other)).forEach(other -> link.harm(other, node));
        }
    }

    private static void cut(Ground ground, String from, String to) {
        ground.attack(from);
        ground.attack(to);
        ground.network().cut(from, to);
    }

    /** Splits the cluster into two halves, with one bridge node that can still reach both. */
    private static void bridge(Ground ground, List<String> victims, RandomGenerator random) {
        int half = victims.size() / 2;
        List<String> shuffled = Lots.shuffled(victims, random);
        for (String one : shuffled.subList(0, half)) {
            for (String other : shuffled.subList(half, 2 * half)) {
                cut(ground, one, other);
                cut(ground, other, one);
            }
        }
    }

    /**
     * Connects each of five nodes only to its two neighbours, which forms a ring of overlapping majorities. With three nodes, cuts one
     * link.
     */
    private static void ring(Ground ground, List<String> victims, RandomGenerator random) {
        List<String> ring = Lots.shuffled(victims, random);
        int size = ring.size();
        for (int i = 0; i < size; i++) {
            for (int j = 0; j < size; j++) {
                int steps = Math.floorMod(i - j, size);
                boolean neighbours = steps == 1 || steps == size - 1;
                boolean theOneLinkOfThree = size == 3 && i + j == 1;
                if (i != j && (!neighbours || theOneLinkOfThree)) {
                    cut(ground, ring.get(i), ring.get(j));
                }
            }
        }
    }

    /** Repeatedly partitions and reconnects a node, switching every 0.2 to 1 s. */
    private static Injury flap(Ground ground, List<String> victims, RandomGenerator random) {
        for (int i = 0; i < FLAPS; i++) {
            cutOff(ground, victims, true, true);
            ground.elapse(Kind.between(200, 1_000, random));
            ground.nodes().forEach(ground.network()::rejoin);
            ground.elapse(Kind.between(200, 1_000, random));
        }
        return Injury.of(Duration.ZERO, () -> {});
    }

    private static Injury slow(Ground ground, List<String> victims, RandomGenerator random) {
        String node = victims.get(0);
        List<String> others = new ArrayList<>(ground.nodes());
        others.remove(node);
        NetworkNamespaces network = ground.network();
        SlowRelay relay = new SlowRelay(Kind.between(10, 200, random), random.nextLong());
        ground.attack(node);
        for (String each : ground.nodes()) {
            for (InetSocketAddress listens : ground.listens(each)) {
                relay.relay(new InetSocketAddress(network.clientHost(), listens.getPort()), listens);
            }
        }
        for (String other : others) {
            network.detour(node, other);
            network.detour(other, node);
            network.reset(node, other);
            network.reset(other, node);
        }
        ground.elapse(RESET);
        ground.nodes().forEach(network::rejoin);
        return Injury.of(Kind.between(2_000, MOST_MILLIS, random), () -> {
            ground.nodes().forEach(network::straighten);
            relay.close();
        });
    }
}
