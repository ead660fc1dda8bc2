package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.cluster.GuaranteeViolation;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceKey;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.WatchEvent;
import io.serviceregistry.proto.v1.WatchEventKind;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** Tests that the watch checker accepts correct watches, and detects missing, duplicate, reordered and wrong events. */
class WatchCheckerTest {
    private static final long BASE = 10;
    private static final int INSTANCES = 4;
    private static final Predicate<Instance> UP =
            instance -> instance.getStatus() == EffectiveStatus.EFFECTIVE_STATUS_UP;
    private static final Predicate<Instance> ALL = instance -> true;

    private final SplittableRandom random = new SplittableRandom(7);
    private final Map<InstanceKey, Instance> state = new HashMap<>();
    private final List<Map<InstanceKey, Instance>> states = new ArrayList<>();
    private final List<WatchEvent> events = new ArrayList<>();
    private final ExpectedWatchEvents truth;

    WatchCheckerTest() {
        state.put(key(0), instance(0, BASE, true));
        states.add(Map.copyOf(state));
        truth = new ExpectedWatchEvents(BASE, state);
        for (long revision = BASE + 1; revision <= BASE + 60; revision++) {
            addRandomEvent(revision);
        }
        events.forEach(event -> truth.add(event.getRevision(), List.of(event)));
    }

    private void addRandomEvent(long revision) {
        int number = random.nextInt(INSTANCES);
        Instance before = state.get(key(number));
        WatchEvent.Builder event = WatchEvent.newBuilder()
                .setRevision(revision)
                .setKey(key(number))
                .setReason(ChangeReason.CHANGE_REASON_UPDATED)
                .setPreviousStatus(before == null ? EffectiveStatus.EFFECTIVE_STATUS_UNSPECIFIED : before.getStatus());
        if (before != null && random.nextInt(4) == 0) {
            state.remove(key(number));
            event.setKind(WatchEventKind.WATCH_EVENT_KIND_LEFT);
        } else {
            Instance after = instance(number, revision, random.nextBoolean());
            state.put(key(number), after);
            event.setInstance(after)
                    .setKind(
                            before == null
                                    ? WatchEventKind.WATCH_EVENT_KIND_JOINED
                                    : WatchEventKind.WATCH_EVENT_KIND_CHANGED);
        }
        events.add(event.build());
        states.add(Map.copyOf(state));
    }

    @Test
    void acceptsAWatchWithEveryEvent() {
        assertThat(check(ALL, correctSteps(ALL))).isEmpty();
        assertThat(check(UP, correctSteps(UP))).isEmpty();
    }

    @Test
    void acceptsCoalescedEvents() {
        for (Predicate<Instance> filter : List.of(ALL, UP)) {
            List<DeliveredWatchUpdate> steps =
                    new ArrayList<>(correctSteps(filter).subList(0, 20));
            long from = position(steps);
            steps.add(coalesced(filter, from, last()));
            assertThat(check(filter, steps)).isEmpty();
            steps.set(steps.size() - 1, coalesced(filter, from, last() - 1));
            assertThat(check(filter, steps)).isEmpty();
        }
    }

    @Test
    void acceptsAResumedWatch() {
        List<DeliveredWatchUpdate> steps = correctSteps(UP);
        for (int i = 1; i < steps.size(); i++) {
            List<DeliveredWatchUpdate> resumed = new ArrayList<>(steps.subList(i, steps.size()));
            resumed.add(0, new DeliveredWatchUpdate.Resumed(position(steps.subList(0, i))));
            assertThat(check(UP, resumed)).isEmpty();
        }
    }

    @Test
    void detectsAMissingStep() {
        List<DeliveredWatchUpdate> steps = correctSteps(ALL);
        for (int i = 1; i < steps.size(); i++) {
            List<DeliveredWatchUpdate> less = new ArrayList<>(steps);
            less.remove(i);
            less.add(new DeliveredWatchUpdate.Bookmark(last()));
            assertThat(check(ALL, less)).as("without step %s", i).isNotEmpty();
        }
    }

    @Test
    void detectsDuplicateAndReorderedSteps() {
        List<DeliveredWatchUpdate> steps = correctSteps(ALL);
        for (int i = 1; i < steps.size(); i++) {
            List<DeliveredWatchUpdate> twice = new ArrayList<>(steps);
            twice.add(i, steps.get(i));
            assertThat(check(ALL, twice)).as("step %s twice", i).isNotEmpty();
            List<DeliveredWatchUpdate> swapped = new ArrayList<>(steps);
            swapped.set(i, steps.get(i - 1));
            swapped.set(i - 1, steps.get(i));
            assertThat(check(ALL, swapped)).as("step %s too soon", i).isNotEmpty();
        }
    }

    @Test
    void detectsAWrongEvent() {
        List<DeliveredWatchUpdate> steps = correctSteps(UP);
        for (int i = 1; i < steps.size(); i++) {
            DeliveredWatchUpdate.Changed step = (DeliveredWatchUpdate.Changed) steps.get(i);
            WatchEvent event = step.events().get(0);
            List<WatchEvent> wrong = new ArrayList<>(List.of(
                    event.toBuilder().setRevision(event.getRevision() - 1).build(),
                    event.toBuilder()
                            .setReason(ChangeReason.CHANGE_REASON_EXPIRED)
                            .build(),
                    event.toBuilder()
                            .setPreviousStatus(EffectiveStatus.EFFECTIVE_STATUS_LAPSED)
                            .build(),
                    event.toBuilder().setKey(key(INSTANCES)).build(),
                    event.toBuilder()
                            .setInstance(instance(0, 1, true))
                            .setKind(WatchEventKind.WATCH_EVENT_KIND_CHANGED)
                            .build()));
            for (WatchEvent wrongEvent : wrong) {
                List<DeliveredWatchUpdate> mutated = new ArrayList<>(steps);
                mutated.set(
                        i,
                        new DeliveredWatchUpdate.Changed(
                                step.fromRevision(), step.toRevision(), false, List.of(wrongEvent)));
                assertThat(check(UP, mutated))
                        .as("%s instead of %s", wrongEvent, event)
                        .isNotEmpty();
            }
        }
    }

    @Test
    void detectsAWrongSnapshot() {
        assertThat(check(ALL, List.of(new DeliveredWatchUpdate.Synced(BASE, Map.of()))))
                .isNotEmpty();
        assertThat(check(ALL, List.of(new DeliveredWatchUpdate.Synced(last(), states.get(3)))))
                .isNotEmpty();
    }

    private List<GuaranteeViolation> check(Predicate<Instance> filter, List<DeliveredWatchUpdate> steps) {
        return new WatchChecker("w", filter, truth).check(steps);
    }

    private long last() {
        return BASE + events.size();
    }

    /** Returns the steps that a correct watch delivers: a snapshot, then one step for each revision that affects a matching instance. */
    private List<DeliveredWatchUpdate> correctSteps(Predicate<Instance> filter) {
        List<DeliveredWatchUpdate> steps = new ArrayList<>();
        steps.add(new DeliveredWatchUpdate.Synced(BASE, matching(filter, BASE)));
        long from = BASE;
        for (WatchEvent event : events) {
            Instance before = states.get((int) (event.getRevision() - 1 - BASE)).get(event.getKey());
            boolean matched = before != null && filter.test(before);
            boolean matches = event.hasInstance() && filter.test(event.getInstance());
            if (matched || matches) {
                WatchEvent.Builder seen = event.toBuilder();
                if (!matches) {
                    seen.setKind(WatchEventKind.WATCH_EVENT_KIND_LEFT).clearInstance();
                } else {
                    seen.setKind(
                            matched ? WatchEventKind.WATCH_EVENT_KIND_CHANGED : WatchEventKind.WATCH_EVENT_KIND_JOINED);
                }
                steps.add(new DeliveredWatchUpdate.Changed(from, event.getRevision(), false, List.of(seen.build())));
                from = event.getRevision();
            }
        }
        return steps;
    }

    private DeliveredWatchUpdate coalesced(Predicate<Instance> filter, long from, long to) {
        Map<InstanceKey, Instance> before = matching(filter, from);
        Map<InstanceKey, Instance> after = matching(filter, to);
        List<WatchEvent> net = new ArrayList<>();
        for (int number = 0; number < INSTANCES; number++) {
            Instance was = before.get(key(number));
            Instance is = after.get(key(number));
            if (is != null && !is.equals(was)) {
                net.add(WatchEvent.newBuilder()
                        .setKey(key(number))
                        .setInstance(is)
                        .setKind(
                                was == null
                                        ? WatchEventKind.WATCH_EVENT_KIND_JOINED
                                        : WatchEventKind.WATCH_EVENT_KIND_CHANGED)
                        .build());
            } else if (is == null && was != null) {
                net.add(WatchEvent.newBuilder()
                        .setKey(key(number))
                        .setKind(WatchEventKind.WATCH_EVENT_KIND_LEFT)
                        .build());
            }
        }
        return new DeliveredWatchUpdate.Changed(from, to, true, net);
    }

    private Map<InstanceKey, Instance> matching(Predicate<Instance> filter, long revision) {
        Map<InstanceKey, Instance> matching = new HashMap<>();
        states.get((int) (revision - BASE)).forEach((key, instance) -> {
            if (filter.test(instance)) {
                matching.put(key, instance);
            }
        });
        return matching;
    }

    private static long position(List<DeliveredWatchUpdate> steps) {
        DeliveredWatchUpdate step = steps.get(steps.size() - 1);
        return step.toRevision();
    }

    private static InstanceKey key(int number) {
        return InstanceKey.newBuilder()
                .setNamespace("default")
                .setService("s")
                .setInstanceId("i-" + number)
                .build();
    }

    private static Instance instance(int number, long revision, boolean up) {
        return Instance.newBuilder()
                .setSpec(InstanceSpec.newBuilder().setKey(key(number)))
                .setStatus(up ? EffectiveStatus.EFFECTIVE_STATUS_UP : EffectiveStatus.EFFECTIVE_STATUS_DOWN)
                .setModifiedRevision(revision)
                .build();
    }
}
