package io.serviceregistry.bench.robustness.inject;

import io.serviceregistry.bench.robustness.inject.FaultType.VictimScope;
import io.serviceregistry.testkit.Polling;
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
    private static final String VOTE_FILE = "raft-meta";

    /** Power cuts that hit one node, or hit the nodes at different times. */
    public static final List<FaultType> PARTIAL = List.of(
            FaultType.of("power cut of the leader", VictimScope.LEADER, PowerCuts::cut),
            FaultType.of("power cut of a follower", VictimScope.FOLLOWER, PowerCuts::cut),
            FaultType.of(
                    "power cut of the leader, and of all others once one has voted",
                    VictimScope.LEADER,
                    PowerCuts::cutAfterVote));

    private PowerCuts() {}

    /** Cuts the power of the nodes at the same instant. Healing the returned fault restarts them. */
    public static InjectedFault cut(FaultTargetCluster target, List<String> nodes, RandomGenerator random) {
        nodes.forEach(target::markFaulty);
        nodes.forEach(target::expectExit);
        target.environment()
                .disks()
                .cut(nodes.stream().collect(Collectors.toMap(node -> node, target::process)), random);
        return InjectedFault.of(FaultType.randomDuration(0, 2_000, random), () -> nodes.forEach(target::restart));
    }

    /**
     * Cuts the power of the leader, then of all followers as soon as one has voted. A node that had not fsynced its vote could vote again.
     */
    private static InjectedFault cutAfterVote(FaultTargetCluster target, List<String> leader, RandomGenerator random) {
        List<String> followers =
                target.nodes().stream().filter(node -> !leader.contains(node)).toList();
        Map<String, FileTime> votes = votes(target, followers);
        cut(target, leader, random);
        Polling.until(LONGEST_ELECTION, () -> !votes(target, followers).equals(votes));
        InjectedFault rest = cut(target, followers, random);
        return InjectedFault.of(rest.duration(), () -> target.nodes().forEach(target::restart));
    }

    /** Returns the last modification time of each node's Raft term and vote file. */
    private static Map<String, FileTime> votes(FaultTargetCluster target, List<String> nodes) {
        Map<String, FileTime> times = new HashMap<>();
        for (String node : nodes) {
            try (Stream<Path> files =
                    Files.find(target.dataDirectory(node), 4, (file, is) -> file.endsWith(VOTE_FILE))) {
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
