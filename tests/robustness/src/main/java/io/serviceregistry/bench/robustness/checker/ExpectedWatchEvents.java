package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.WatchEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** The reference for checking watches: a base state and all later events by revision, derived from the Raft log. Not thread-safe. */
public final class ExpectedWatchEvents {
    private final NavigableMap<Long, List<WatchEvent>> events = new TreeMap<>();
    private final long baseRevision;
    private final Map<InstanceKey, Instance> base;

    ExpectedWatchEvents(long baseRevision, Map<InstanceKey, Instance> base) {
        this.baseRevision = baseRevision;
        this.base = Map.copyOf(base);
    }

    /** Derives the expected watch events by replaying the exported Raft log of one node. */
    public static ExpectedWatchEvents of(ExportedLog log) {
        ExpectedEventCollector logged = new ExpectedEventCollector();
        MergedRaftLog.of(List.of(log)).replay(List.of(logged));
        return logged.expectedEvents();
    }

    void add(long revision, List<WatchEvent> revisionEvents) {
        events.put(revision, revisionEvents);
    }

    public long baseRevision() {
        return baseRevision;
    }

    /** Returns all instances that existed at a revision. */
    public Map<InstanceKey, Instance> at(long revision) {
        Replay replay = new Replay();
        replay.advance(revision);
        return replay.state();
    }

    /** Returns the events after {@code fromRevision}, up to and including {@code toRevision}, in order. */
    List<WatchEvent> between(long fromRevision, long toRevision) {
        return events.subMap(fromRevision, false, toRevision, true).values().stream()
                .flatMap(List::stream)
                .toList();
    }

    public int size() {
        return events.values().stream().mapToInt(List::size).sum();
    }

    /** A cursor that applies the expected events to a copy of the base state. */
    final class Replay {
        private final Map<InstanceKey, Instance> state = new HashMap<>(base);
        private long revision = baseRevision;

        Map<InstanceKey, Instance> state() {
            return state;
        }

        /** An event, with the state of its instance before and after it. */
        record Transition(WatchEvent event, Optional<Instance> before, Optional<Instance> after) {}

        /** Applies the events up to a revision, and returns the resulting transitions. */
        List<Transition> advance(long toRevision) {
            List<Transition> transitions = new ArrayList<>();
            for (WatchEvent event : between(revision, toRevision)) {
                Optional<Instance> before = Optional.ofNullable(state.get(event.getKey()));
                if (event.hasInstance()) {
                    state.put(event.getKey(), event.getInstance());
                } else {
                    state.remove(event.getKey());
                }
                transitions.add(new Transition(event, before, Optional.ofNullable(state.get(event.getKey()))));
            }
            revision = Math.max(revision, toRevision);
            return transitions;
        }
    }
}
