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
 * Power loss faults, which discard data that a node has not fsynced. No acknowledged write may be lost, no node may vote twice in a term,
 * and every node must recover without manual repair.
 */
public final class PowerCuts {
    private static final Duration LONGEST_ELECTION = Duration.ofSeconds(10);
    private static final Duration LOOK_AGAIN = Duration.ofMillis(10);
    private static final String VOTE_FILE = "raft-meta";

    /** Power cuts that hit one node, or hit the nodes at different times. */
    public static final List<Kind> PARTIAL = List.of(
            Kind.of("power cut of the leader", Reach.LEADER, PowerCuts::cut),
            Kind.of("power cut of a follower", Reach.FOLLOWER, PowerCuts::cut),
            Kind.of(
                    "power cut of the leader, and of all others once one has voted",
                    Reach.LEADER,
                    PowerCuts::cutAfterVote));

    private PowerCuts() {}

    /** Cuts the power of the nodes at the same instant. Healing the returned fault restarts them. */
    public static Injury cut(Ground ground, List<String> nodes, RandomGenerator random) {
        nodes.forEach(ground::attack);
        nodes.forEach(ground::mayEnd);
        ground.disks().cut(nodes.stream().collect(Collectors.toMap(node -> node, ground::process)), random);
        return Injury.of(Kind.between(0, 2_000, random), () -> nodes.forEach(ground::restart));
    }

    /**
     * Cuts the power of the leader, then of all followers as soon as one has voted. A node that had not fsynced its vote could vote again.
     */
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

    /** Returns the last modification time of each node's Raft term and vote file. */
    private static Map<String, FileTime> votes(Ground ground, List<String> nodes) {
        Map<String, FileTime> times = new HashMap<>();
        for (String node : nodes) {
            try (Stream<Path> files = Files.find(ground.data(node), 4, (file, is) -> file.endsWith(VOTE_FILE))) {
                for (Path file : files.toList()) {
                    times.put(node, Files.getLastModifiedTime(file));
                }
            } catch (IOException | UncheckedIOException e) {
                times.remove(node); // the file is being replaced, which also indicates a vote
            }
        }
        return times;
    }
}
