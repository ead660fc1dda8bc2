package io.serviceregistry.bench.fault;

import io.serviceregistry.bench.check.WatchAssembly;
import io.serviceregistry.bench.check.WatchStep;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Collects the steps that a watch delivers, and counts its resumes, resyncs and stream closures. Thread-safe. */
final class ToldSteps implements Watcher.Reader {
    private final Map<WatchEvent, WatchEvent> known;
    private final WatchAssembly assembly = new WatchAssembly();
    private final List<WatchStep> steps = new ArrayList<>();
    private final Map<String, Integer> events = new TreeMap<>();

    /**
     * @param known a thread-safe map, shared between watches, that interns equal events to save memory
     */
    ToldSteps(Map<WatchEvent, WatchEvent> known) {
        this.known = known;
    }

    @Override
    public synchronized void opened(String node, WatchRequest request) {
        assembly.open(request).ifPresent(steps::add);
        if (request.hasResume()) {
            events.merge("resumed", 1, Integer::sum);
        }
    }

    @Override
    public synchronized void told(String node, WatchResponse response) {
        if (response.hasResync()) {
            events.merge("resyncs", 1, Integer::sum);
        }
        assembly.take(response)
                .ifPresent(step -> steps.add(step instanceof WatchStep.Changed changed ? kept(changed) : step));
    }

    private WatchStep kept(WatchStep.Changed step) {
        if (step.coalesced()) {
            events.merge("coalesced steps", 1, Integer::sum);
        }
        List<WatchEvent> same = step.events().stream()
                .map(event -> known.computeIfAbsent(event, first -> first))
                .toList();
        return new WatchStep.Changed(step.fromRevision(), step.toRevision(), step.coalesced(), same);
    }

    @Override
    public synchronized void ended(String node, String why) {
        events.merge("ended: " + why, 1, Integer::sum);
    }

    synchronized List<WatchStep> steps() {
        return List.copyOf(steps);
    }

    /** Returns the number of resumes, resyncs, coalesced steps and stream closures, by description. */
    synchronized Map<String, Integer> events() {
        return new TreeMap<>(events);
    }
}
