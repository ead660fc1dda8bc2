package io.serviceregistry.bench.robustness.checker;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.bench.robustness.checker.DeliveredWatchUpdate.Changed;
import io.serviceregistry.bench.robustness.checker.ExpectedWatchEvents.Replay;
import io.serviceregistry.bench.robustness.checker.ExpectedWatchEvents.Replay.Transition;
import io.serviceregistry.bench.robustness.model.ModelInstanceKey;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchEventKind;
import io.serviceregistry.proto.v1.WatchRequest;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Checks one watch, across all its streams, against the events derived from the Raft log. Violations are named after the guarantees in
 * docs/concepts/guarantees.md. Single-use and not thread-safe.
 */
public final class WatchChecker {
    private static final int MAX_VIOLATIONS = 3; // later violations usually follow from the first

    private final String name;
    private final Predicate<Instance> matches;
    private final ExpectedWatchEvents expectedEvents;
    private final Replay replay;
    private final List<GuaranteeViolation> violations = new ArrayList<>();
    private long position;

    /** Returns a checker for the namespace, services and filter of a watch request. Selectors are not supported. */
    public static WatchChecker of(String name, WatchRequest request, ExpectedWatchEvents expectedEvents) {
        return of(name, request, service -> true, expectedEvents);
    }

    /** Returns a checker for a watch that may only deliver the services that {@code visible} accepts. */
    static WatchChecker of(
            String name, WatchRequest request, Predicate<String> visible, ExpectedWatchEvents expectedEvents) {
        String namespace =
                ModelInstanceKey.ofService(request.getNamespace(), "").namespace();
        Predicate<Instance> matches = instance -> {
            InstanceKey key = instance.getSpec().getKey();
            return key.getNamespace().equals(namespace)
                    && visible.test(key.getService())
                    && (request.getServicesCount() == 0
                            || request.getServicesList().contains(key.getService()))
                    && RegistryModel.matches(request.getFilter(), instance);
        };
        return new WatchChecker(name, matches, expectedEvents);
    }

    /**
     * Creates a checker for one watch.
     *
     * @param matches tests whether an existing instance matches the watch
     */
    WatchChecker(String name, Predicate<Instance> matches, ExpectedWatchEvents expectedEvents) {
        this.name = name;
        this.matches = matches;
        this.expectedEvents = expectedEvents;
        this.replay = expectedEvents.new Replay();
        this.position = expectedEvents.baseRevision();
    }

    public List<GuaranteeViolation> check(List<DeliveredWatchUpdate> steps) {
        for (DeliveredWatchUpdate step : steps.subList(countStepsBefore(expectedEvents, steps), steps.size())) {
            if (violations.size() >= MAX_VIOLATIONS) {
                break;
            }
            long to = step.toRevision();
            if (to > position && Math.min(position, startRevision(step)) < expectedEvents.baseRevision()) {
                moveTo(to); // not checked, because it starts before the retained log
            } else if (step instanceof DeliveredWatchUpdate.Synced synced) {
                synced(synced);
            } else if (step instanceof DeliveredWatchUpdate.Resumed resumed) {
                moveTo(resumed.toRevision());
            } else if (step instanceof Changed changed) {
                changed(changed);
            } else if (step instanceof DeliveredWatchUpdate.Bookmark bookmark) {
                bookmark(bookmark);
            }
        }
        return violations;
    }

    /** Returns the number of leading watch steps that precede the retained log, and therefore cannot be checked. */
    static int countStepsBefore(ExpectedWatchEvents expectedEvents, List<DeliveredWatchUpdate> steps) {
        return (int) steps.stream()
                .takeWhile(step -> step.toRevision() < expectedEvents.baseRevision()
                        || (step instanceof Changed && step.toRevision() == expectedEvents.baseRevision()))
                .count();
    }

    private static long startRevision(DeliveredWatchUpdate step) {
        return step instanceof Changed changed ? changed.fromRevision() : step.toRevision();
    }

    private void synced(DeliveredWatchUpdate.Synced synced) {
        if (moveTo(synced.toRevision())) {
            Map<InstanceKey, Instance> expected = new HashMap<>(replay.state());
            expected.values().removeIf(matches.negate());
            if (!expected.equals(synced.instances())) {
                String difference = difference(expected, synced.instances());
                violated("InitialState", "at revision " + synced.toRevision() + ": " + difference);
            }
        }
    }

    private boolean moveTo(long revision) {
        if (revision < position) {
            violated("Ordered", "revision " + revision + " after " + position);
            return false;
        }
        replay.advance(revision);
        position = revision;
        return true;
    }

    private void bookmark(DeliveredWatchUpdate.Bookmark bookmark) {
        if (bookmark.toRevision() < position) {
            violated("Ordered", "a bookmark at " + bookmark.toRevision() + " after " + position);
            return;
        }
        expectNoChange("Bookmarkable", bookmark.toRevision());
    }

    /** Advances to a revision, and reports a violation if any matching instance has a net change in between. */
    private void expectNoChange(String promise, long toRevision) {
        Map<InstanceKey, WatchEvent> missed = net(replay.advance(toRevision));
        if (!missed.isEmpty()) {
            violated(promise, "missed events from " + position + " to " + toRevision + ": " + missed.values());
        }
        position = toRevision;
    }

    private void changed(Changed changed) {
        if (changed.fromRevision() < position || changed.toRevision() <= changed.fromRevision()) {
            violated("Ordered", "changes " + range(changed) + " after " + position);
            return;
        }
        expectNoChange("Reliable", changed.fromRevision());
        List<Transition> transitions = replay.advance(changed.toRevision());
        position = changed.toRevision();
        if (changed.coalesced()) {
            coalesced(changed, net(transitions));
        } else {
            checkEvents(changed, transitions);
        }
    }

    private void checkEvents(Changed changed, List<Transition> transitions) {
        List<WatchEvent> expected = new ArrayList<>();
        transitions.forEach(transition -> event(transition, transition.before()).ifPresent(expected::add));
        if (!expected.equals(changed.events())) {
            violated(
                    "Reliable, Unique, Filtered",
                    range(changed) + " expected " + expected + " but " + changed.events());
        }
    }

    private void coalesced(Changed changed, Map<InstanceKey, WatchEvent> expected) {
        Map<InstanceKey, WatchEvent> received = new HashMap<>();
        for (WatchEvent event : changed.events()) {
            if (received.put(event.getKey(), normalize(event)) != null) {
                violated("Reliable", "two events of " + event.getKey() + " in one coalesced step");
            }
        }
        // A coalesced step may report an instance as changed even if it has no net change.
        received.forEach((key, event) -> {
            if (event.getKind() == WatchEventKind.WATCH_EVENT_KIND_CHANGED && !expected.containsKey(key)) {
                expected.put(
                        key,
                        event.toBuilder().setInstance(replay.state().get(key)).build());
            }
        });
        if (!expected.equals(received)) {
            violated("Reliable", "coalesced " + range(changed) + ": " + difference(expected, received));
        }
    }

    /** Coalesces transitions into one event (kind and instance only) for each instance that has a net change. */
    private Map<InstanceKey, WatchEvent> net(List<Transition> transitions) {
        Map<InstanceKey, Optional<Instance>> firsts = new LinkedHashMap<>();
        Map<InstanceKey, Transition> lasts = new HashMap<>();
        for (Transition transition : transitions) {
            firsts.putIfAbsent(transition.event().getKey(), transition.before());
            lasts.put(transition.event().getKey(), transition);
        }
        Map<InstanceKey, WatchEvent> net = new HashMap<>();
        firsts.forEach((key, before) -> {
            Transition last = lasts.get(key);
            if (last != null && !before.equals(last.after())) {
                event(last, before).ifPresent(event -> net.put(key, normalize(event)));
            }
        });
        return net;
    }

    private Optional<WatchEvent> event(Transition transition, Optional<Instance> before) {
        boolean matched = before.filter(matches).isPresent();
        boolean now = transition.after().filter(matches).isPresent();
        if (!matched && !now) {
            return Optional.empty();
        }
        WatchEventKind stays =
                matched ? WatchEventKind.WATCH_EVENT_KIND_CHANGED : WatchEventKind.WATCH_EVENT_KIND_JOINED;
        WatchEvent.Builder event = WatchEvent.newBuilder()
                .setKind(now ? stays : WatchEventKind.WATCH_EVENT_KIND_LEFT)
                .setRevision(transition.event().getRevision())
                .setKey(transition.event().getKey())
                .setReason(transition.event().getReason());
        transition.before().map(Instance::getStatus).ifPresent(event::setPreviousStatus);
        if (now) {
            transition.after().ifPresent(event::setInstance);
        }
        return Optional.of(event.build());
    }

    /** Clears the fields that a coalesced event does not guarantee: revision, reason and previous status. */
    private static WatchEvent normalize(WatchEvent event) {
        return event.toBuilder()
                .clearRevision()
                .clearReason()
                .clearPreviousStatus()
                .build();
    }

    private static String range(Changed changed) {
        return "from " + changed.fromRevision() + " to " + changed.toRevision();
    }

    private static <V> String difference(Map<InstanceKey, V> expected, Map<InstanceKey, V> received) {
        StringBuilder text = new StringBuilder();
        expected.forEach((key, value) -> {
            if (!value.equals(received.get(key))) {
                text.append(key.getService() + '/' + key.getInstanceId() + " expected " + value + " but "
                        + received.get(key) + "; ");
            }
        });
        received.forEach((key, value) -> {
            if (!expected.containsKey(key)) {
                text.append(key.getService() + '/' + key.getInstanceId() + " not expected: " + value + "; ");
            }
        });
        return text.toString().replace('\n', ' ');
    }

    private void violated(String promise, String what) {
        violations.add(new GuaranteeViolation(promise, name + ": " + what));
    }
}
