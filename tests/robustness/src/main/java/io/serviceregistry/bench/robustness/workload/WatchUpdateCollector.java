package io.serviceregistry.bench.robustness.workload;

import io.serviceregistry.bench.robustness.checker.DeliveredWatchUpdate;
import io.serviceregistry.bench.robustness.checker.WatchUpdateAssembler;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects the steps that a watch delivers, and counts its resumes, resyncs and stream closures. Thread-safe. */
public final class WatchUpdateCollector implements ResumingWatcher.Listener {
    private final Map<WatchEvent, WatchEvent> interned;
    private final WatchUpdateAssembler assembler = new WatchUpdateAssembler();
    private final List<DeliveredWatchUpdate> steps = new ArrayList<>();
    private final Map<String, Integer> events = new TreeMap<>();

    /**
     * @param interned a thread-safe map, shared between watches, that interns equal events to save memory
     */
    public WatchUpdateCollector(Map<WatchEvent, WatchEvent> interned) {
        this.interned = interned;
    }

    @Override
    public synchronized void onOpen(String node, WatchRequest request) {
        assembler.open(request).ifPresent(steps::add);
        if (request.hasResume()) {
            events.merge("resumed", 1, Integer::sum);
        }
    }

    @Override
    public synchronized void onResponse(String node, WatchResponse response) {
        if (response.hasResync()) {
            events.merge("resyncs", 1, Integer::sum);
        }
        assembler
                .accept(response)
                .ifPresent(step ->
                        steps.add(step instanceof DeliveredWatchUpdate.Changed changed ? intern(changed) : step));
    }

    private DeliveredWatchUpdate intern(DeliveredWatchUpdate.Changed step) {
        if (step.coalesced()) {
            events.merge("coalesced steps", 1, Integer::sum);
        }
        List<WatchEvent> same = step.events().stream()
                .map(event -> interned.computeIfAbsent(event, first -> first))
                .toList();
        return new DeliveredWatchUpdate.Changed(step.fromRevision(), step.toRevision(), step.coalesced(), same);
    }

    @Override
    public synchronized void completed(String node, String why) {
        events.merge("ended: " + why, 1, Integer::sum);
    }

    public synchronized List<DeliveredWatchUpdate> steps() {
        return List.copyOf(steps);
    }

    /** Returns the number of resumes, resyncs, coalesced steps and stream closures, by description. */
    public synchronized Map<String, Integer> events() {
        return new TreeMap<>(events);
    }
}
