package io.serviceregistry.bench.storm;

import io.serviceregistry.bench.storm.Kind.Reach;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Power that is cut: what a node had not forced to its disk is gone. Nothing acknowledged is, nobody votes twice, and every node comes
 * back by itself.
 */
public final class PowerCuts {
    private static final Duration LONGEST_ELECTION = Duration.ofSeconds(10);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(10);
    private static final String VOTE_FILE = "raft-meta";

    /** Cuts that hit one node, or hit the nodes at different times. */
    public static final List<Kind> PARTIAL = List.of(
            Kind.of("power cut of the leader", Reach.LEADER, PowerCuts::cut),
            Kind.of("power cut of a follower", Reach.FOLLOWER, PowerCuts::cut),
            Kind.of(
                    "power cut of the leader, and of all others once one has voted",
                    Reach.LEADER,
                    PowerCuts::cutAfterVote));

    private PowerCuts() {}

    /** Cuts the power of the nodes at the same instant. Undoing the result restarts them. */
    public static Injury cut(Ground ground, List<String> nodes, RandomGenerator random) {
        nodes.forEach(ground::attack);
        nodes.forEach(ground::mayEnd);
        ground.disks().cut(nodes.stream().collect(Collectors.toMap(node -> node, ground::process)), random);
        return Injury.of(Kind.between(0, 2_000, random), () -> nodes.forEach(ground::restart));
    }

    /** The vote is on a disk, or it is not; if not, the node may vote again. */
    private static Injury cutAfterVote(Ground ground, List<String> leader, RandomGenerator random) {
        List<String> followers =
                ground.nodes().stream().filter(node -> !leader.contains(node)).toList();
        Map<String, FileTime> votes = votes(ground, followers);
        cut(ground, leader, random);
        long endNanos = System.nanoTime() + LONGEST_ELECTION.toNanos();
        while (votes(ground, followers).equals(votes) && System.nanoTime() - endNanos < 0) {
            ground.elapse(LOOK_AGAIN);
        }
        Injury rest = cut(ground, followers, random);
        return Injury.of(rest.lasts(), () -> ground.nodes().forEach(ground::restart));
    }

    /** When each node's file of term and vote was written last. */
    private static Map<String, FileTime> votes(Ground ground, List<String> nodes) {
        Map<String, FileTime> times = new HashMap<>();
        for (String node : nodes) {
            try (Stream<Path> files = Files.find(ground.data(node), 4, (file, is) -> file.endsWith(VOTE_FILE))) {
                for (Path file : files.toList()) {
                    times.put(node, Files.getLastModifiedTime(file));
                }
            } catch (IOException | UncheckedIOException e) {
                times.remove(node); // it is being replaced: that is a vote too
            }
        }
        return times;
    }
}
