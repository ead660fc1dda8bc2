package io.serviceregistry.client.internal.view;

import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceEvent;
import io.serviceregistry.client.InstanceEvent.Kind;
import io.serviceregistry.client.InstanceKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Computes the change events between two lists of instances, for updates that come without events. */
final class SnapshotDifference {

    private SnapshotDifference() {}

    /**
     * Returns the join and change events, then the leave events in key order, and last the events that gain an exclusive tag. Leave
     * events get {@code revision}, as theirs is unknown.
     */
    static List<InstanceEvent> between(List<Instance> before, List<Instance> after, long revision) {
        Map<InstanceKey, Instance> left = new TreeMap<>();
        before.forEach(instance -> left.put(instance.key(), instance));
        List<InstanceEvent> events = new ArrayList<>();
        List<InstanceEvent> gains = new ArrayList<>();
        for (Instance instance : after) {
            Instance earlier = left.remove(instance.key());
            List<InstanceEvent> target = gainsTag(earlier, instance) ? gains : events;
            if (earlier == null) {
                target.add(new InstanceEvent(
                        Kind.JOINED, instance.modifiedRevision(), instance.key(), instance, null, instance.reason()));
            } else if (!earlier.equals(instance)) {
                target.add(new InstanceEvent(
                        Kind.CHANGED,
                        instance.modifiedRevision(),
                        instance.key(),
                        instance,
                        earlier.status(),
                        instance.reason()));
            }
        }
        left.forEach((key, instance) ->
                events.add(new InstanceEvent(Kind.LEFT, revision, key, null, instance.status(), ChangeReason.UNTOLD)));
        events.addAll(gains);
        return events;
    }

    private static boolean gainsTag(@Nullable Instance earlier, Instance instance) {
        return instance.spec().holdsExclusiveTag()
                && instance.spec().exclusiveTags().stream()
                        .filter(instance.spec().tags()::contains)
                        .anyMatch(
                                tag -> earlier == null || !earlier.spec().tags().contains(tag));
    }
}
