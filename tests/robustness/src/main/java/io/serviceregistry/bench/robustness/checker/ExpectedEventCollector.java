package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.model.ModelCommandResult;
import io.serviceregistry.bench.robustness.model.ModelInstanceChange;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.StateReport;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.WatchEvent;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Collects, during a log replay, the events that an unfiltered watch must receive, starting at the first retained revision. Also checks the
 * state digests in the log's consistency check commands. Single-use and not thread-safe.
 */
final class ExpectedEventCollector implements MergedRaftLog.Visitor {
    private final List<GuaranteeViolation> violations = new ArrayList<>();
    private final Map<InstanceKey, ExpectedServiceEvents> services = new HashMap<>();
    private ExpectedWatchEvents truth = new ExpectedWatchEvents(0, Map.of());
    private long revision;
    private int comparisons;

    @Override
    public void begin(RegistryModel model) {
        revision = model.revision();
        Map<InstanceKey, Instance> base = new HashMap<>();
        services.clear();
        model.all().forEach(instance -> base.put(instance.getSpec().getKey(), instance));
        base.forEach((key, instance) -> serviceOf(key).add(instance));
        base.replaceAll((key, instance) -> serviceOf(key).shown(instance));
        truth = new ExpectedWatchEvents(revision, base);
    }

    @Override
    public void after(ExportedEntry entry, List<ModelCommandResult> effects, RegistryModel model) {
        for (ModelCommandResult effect : effects) {
            if (!effect.changes().isEmpty()) {
                revision = effect.reported().revision();
                Map<ExpectedServiceEvents, List<WatchEvent>> byService = effect.changes().stream()
                        .filter(change ->
                                change.before().isPresent() || change.after().isPresent())
                        .map(this::event)
                        .collect(Collectors.groupingBy(
                                event -> serviceOf(event.getKey()), LinkedHashMap::new, Collectors.toList()));
                List<WatchEvent> events = new ArrayList<>();
                byService.forEach((service, changes) -> events.addAll(service.apply(revision, changes)));
                truth.add(revision, events);
            }
            if (effect.command().hasCompareStates()) {
                compare(entry.getIndex(), effect.command().getCompareStates().getReportsList());
            }
        }
        revision = model.revision(); // permission changes also advance the revision
    }

    private ExpectedServiceEvents serviceOf(InstanceKey key) {
        return services.computeIfAbsent(
                key.toBuilder().clearInstanceId().build(), first -> new ExpectedServiceEvents());
    }

    /** Omits the kind and the previous status, which depend on the filter of a watch, so that {@link WatchChecker} derives them. */
    private WatchEvent event(ModelInstanceChange change) {
        WatchEvent.Builder event = WatchEvent.newBuilder()
                .setRevision(revision)
                .setKey(change.name().toKey())
                .setReason(change.reason());
        change.after().ifPresent(event::setInstance);
        return event.build();
    }

    private void compare(long index, List<StateReport> reports) {
        comparisons++;
        List<StateReport> withDigest =
                reports.stream().filter(StateReport::hasDigest).toList();
        if (withDigest.stream().map(StateReport::getDigest).distinct().count() > 1) {
            violations.add(new GuaranteeViolation(
                    "SameDigestAtSameIndex",
                    "entry " + index + " reports diverged state digests: "
                            + withDigest.toString().replaceAll("\\s+", " ")));
        }
    }

    ExpectedWatchEvents expectedEvents() {
        return truth;
    }

    /** Returns the last revision of the replayed log. */
    long revision() {
        return revision;
    }

    int comparisons() {
        return comparisons;
    }

    List<GuaranteeViolation> violations() {
        return violations;
    }
}
