package io.serviceregistry.cli.chaos.application;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Records when each node was the leader, and when each instance had which status. All times are Unix times. Thread-safe. */
public final class ChaosTimeline {
    /** The status of an instance that is no longer registered. */
    public static final String REMOVED = "REMOVED";

    /** A leader that has not responded for this long is not shown as the leader in between. */
    private static final long LEADER_SILENCE_MILLIS = 1500;

    /** Bounds the memory that flapping instances take. Later changes are not recorded. */
    private static final int MAX_CHANGES = 100_000;

    /** A period in which a node reported that it was the leader. */
    public record Leadership(String node, long fromMillis, long toMillis) {}

    /** A new status of an instance, and whether lookups return it. The name of its container is empty if it is unknown. */
    public record Change(InstanceKey key, String container, long atMillis, String status, boolean discoverable) {}

    /**
     * A period in which lookups did not return an instance.
     *
     * @param status the status with which it left
     * @param returned the return of the instance, or of a successor with a new id; null if there was none
     */
    public record Absence(
            InstanceKey key,
            String container,
            String status,
            long leftMillis,
            @Nullable Change returned) {}

    private final List<Leadership> leaders = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    private final Map<InstanceKey, Change> registered = new TreeMap<>();

    private final Function<InstanceSpec, String> containerOf;

    ChaosTimeline(Function<InstanceSpec, String> containerOf) {
        this.containerOf = containerOf;
    }

    /** Names an instance after its container, if that is known. */
    public static String nameOf(InstanceKey key, String container) {
        return container.isEmpty() ? key.service() + '/' + key.instanceId() : container + " (" + key.service() + ')';
    }

    synchronized void leaderSeen(String node, long nowMillis) {
        Leadership last = leaders.isEmpty() ? null : leaders.get(leaders.size() - 1);
        if (last != null && last.node().equals(node) && nowMillis - last.toMillis() <= LEADER_SILENCE_MILLIS) {
            leaders.set(leaders.size() - 1, new Leadership(node, last.fromMillis(), nowMillis));
        } else {
            leaders.add(new Leadership(node, nowMillis, nowMillis));
        }
    }

    /** Records the current instances, and returns what has changed. */
    synchronized List<Change> update(List<Instance> instances, long nowMillis) {
        Map<InstanceKey, Change> before = new TreeMap<>(registered);
        List<Change> news = new ArrayList<>();
        registered.clear();
        for (Instance instance : instances) {
            Change previous = before.remove(instance.key());
            Change now = new Change(
                    instance.key(),
                    previous == null || previous.container().isEmpty()
                            ? containerOf.apply(instance.spec())
                            : previous.container(),
                    nowMillis,
                    instance.held() ? "HELD" : instance.status().name(),
                    instance.healthy());
            if (previous == null || !previous.status().equals(now.status())) {
                news.add(now);
            }
            registered.put(instance.key(), now);
        }
        before.forEach((key, last) -> news.add(new Change(key, last.container(), nowMillis, REMOVED, false)));
        news.stream().limit(MAX_CHANGES - changes.size()).forEach(changes::add);
        return news;
    }

    /** Finds the containers of the healthy instances again, because containers that restart together may exchange their addresses. */
    synchronized void identifyContainers(List<Instance> instances) {
        for (Instance instance : instances) {
            String container = instance.healthy() ? containerOf.apply(instance.spec()) : "";
            if (!container.isEmpty()) {
                registered.computeIfPresent(
                        instance.key(),
                        (key, last) -> new Change(key, container, last.atMillis(), last.status(), last.discoverable()));
            }
        }
    }

    /** Returns the absences that began at or after the given time. */
    synchronized List<Absence> absencesSince(long fromMillis) {
        Map<InstanceKey, Boolean> discoverable = new HashMap<>();
        List<Change> departures = new ArrayList<>();
        List<Change> returns = new ArrayList<>();
        List<Change> newcomers = new ArrayList<>();
        for (Change change : changes) {
            boolean known = discoverable.containsKey(change.key());
            if (change.discoverable() == discoverable.getOrDefault(change.key(), false)) {
                continue;
            }
            discoverable.put(change.key(), change.discoverable());
            if (change.atMillis() >= fromMillis) {
                List<Change> arrivals = known ? returns : newcomers;
                (change.discoverable() ? arrivals : departures).add(change);
            }
        }
        List<Absence> absences = new ArrayList<>();
        for (Change left : departures) {
            Optional<Change> returned = returns.stream()
                    .filter(back -> back.key().equals(left.key()) && back.atMillis() >= left.atMillis())
                    .findFirst()
                    .or(() -> newcomers.stream()
                            .filter(other -> !other.key().equals(left.key())
                                    && other.key().service().equals(left.key().service()))
                            .findFirst());
            returned.ifPresent(newcomers::remove);
            absences.add(
                    new Absence(left.key(), left.container(), left.status(), left.atMillis(), returned.orElse(null)));
        }
        return absences;
    }

    synchronized List<Leadership> leaders() {
        return List.copyOf(leaders);
    }

    synchronized List<Change> changes() {
        return List.copyOf(changes);
    }
}
