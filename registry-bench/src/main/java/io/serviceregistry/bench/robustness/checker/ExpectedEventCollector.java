package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.model.ModelCommandResult;
import io.serviceregistry.bench.robustness.model.ModelInstanceChange;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.log.v1.StateReport;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchEventKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Collects, during a log replay, the events that an unfiltered watch must receive, starting at the first retained revision. Also checks the
 * state digests in the log's consistency check commands. Single-use and not thread-safe.
 */
final class ExpectedEventCollector implements MergedRaftLog.Visitor {
    private final List<GuaranteeViolation> violations = new ArrayList<>();
    private ExpectedWatchEvents truth = new ExpectedWatchEvents(0, Map.of());
    private long revision;
    private int comparisons;

    @Override
    public void begin(RegistryModel model) {
        revision = model.revision();
        Map<InstanceKey, Instance> base = new HashMap<>();
        model.all().forEach(instance -> base.put(instance.getSpec().getKey(), instance));
        truth = new ExpectedWatchEvents(revision, base);
    }

    @Override
    public void after(ExportedEntry entry, List<ModelCommandResult> effects, RegistryModel model) {
        for (ModelCommandResult effect : effects) {
            if (!effect.changes().isEmpty()) {
                revision = effect.reported().revision();
                truth.add(
                        revision,
                        effect.changes().stream()
                                .filter(change -> change.before().isPresent()
                                        || change.after().isPresent())
                                .map(change -> event(change, revision))
                                .toList());
            }
            if (effect.command().hasCompareStates()) {
                compare(entry.getIndex(), effect.command().getCompareStates().getReportsList());
            }
        }
        revision = model.revision(); // permission changes also advance the revision
    }

    private static WatchEvent event(ModelInstanceChange change, long revision) {
        WatchEvent.Builder event = WatchEvent.newBuilder()
                .setKind(
                        change.after().isEmpty()
                                ? WatchEventKind.WATCH_EVENT_KIND_LEFT
                                : change.before().isEmpty()
                                        ? WatchEventKind.WATCH_EVENT_KIND_JOINED
                                        : WatchEventKind.WATCH_EVENT_KIND_CHANGED)
                .setRevision(revision)
                .setKey(change.name().toKey())
                .setPreviousStatus(
                        change.before().map(Instance::getStatus).orElse(EffectiveStatus.EFFECTIVE_STATUS_UNSPECIFIED))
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
