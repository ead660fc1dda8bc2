package io.serviceregistry.node.watch;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.watch.WatchMessage.Bookmark;
import io.serviceregistry.node.watch.WatchMessage.Changes;
import io.serviceregistry.node.watch.WatchMessage.Resync;
import io.serviceregistry.node.watch.WatchMessage.Snapshot;
import io.serviceregistry.node.watch.WatchMessage.Synced;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A watcher that applies each watch message to its own state and verifies it against the true history. Failures name the violated guarantee
 * from docs/concepts/guarantees.md. It accepts only as many messages as it has been granted.
 */
final class VerifyingWatcher implements WatchSink {
    static final long NO_REVISION = -1;

    private final WatchFilter filter;
    private final ReferenceHistory history;
    private Map<InstanceKey, InstanceView> instances = new TreeMap<>();
    private @Nullable Map<InstanceKey, InstanceView> arriving;
    private final List<WatchEvent> unfinished = new ArrayList<>();
    private long revision;
    private boolean isResumed; // resumed, and no message has been verified since
    private int granted;
    private int coalesced;
    private int resyncs;
    private @Nullable RuntimeException end;

    /** Creates a watcher with no state, which expects a snapshot first. */
    VerifyingWatcher(WatchFilter filter, ReferenceHistory history) {
        this.filter = filter;
        this.history = history;
        this.revision = NO_REVISION;
        this.arriving = new TreeMap<>();
    }

    /** Creates a watcher that resumes with the filter and state of an earlier one. */
    VerifyingWatcher(VerifyingWatcher former) {
        this.filter = former.filter;
        this.history = former.history;
        this.revision = former.revision;
        this.instances = new TreeMap<>(former.instances);
        this.isResumed = true;
    }

    WatchFilter filter() {
        return filter;
    }

    /** Returns the revision of the watcher's state, or {@link #NO_REVISION} before the first snapshot. */
    long revision() {
        return revision;
    }

    int coalesced() {
        return coalesced;
    }

    int resyncs() {
        return resyncs;
    }

    @Nullable
    RuntimeException end() {
        return end;
    }

    void grant(int messages) {
        granted = messages;
    }

    @Override
    public boolean isReady() {
        return granted > 0;
    }

    @Override
    public void end(RuntimeException cause) {
        assertThat(end).as("ends once").isNull();
        end = cause;
    }

    /**
     * Checks that the watcher has every matching change up to the resume position it was given. Position 0 means that it must start over.
     */
    void checkResumePoint(long position) {
        if (position != 0) {
            assertThat(position).as("Resumable").isGreaterThanOrEqualTo(revision);
            assertThat(instances).as("Resumable at %s", position).isEqualTo(history.matching(filter, position));
        }
    }

    @Override
    public void send(WatchMessage message) {
        assertThat(granted).as("Bounded").isPositive();
        assertThat(end).as("nothing after the end").isNull();
        granted--;
        if (message instanceof Snapshot snapshot) {
            receive(snapshot);
        } else if (message instanceof Synced synced) {
            receive(synced);
        } else if (message instanceof Changes changes) {
            receive(changes);
        } else if (message instanceof Bookmark bookmark) {
            receive(bookmark);
        } else if (message instanceof Resync resync) {
            assertThat(resync.reason()).isNotNull();
            isResumed = false;
            resyncs++;
            arriving = new TreeMap<>();
            unfinished.clear();
        }
    }

    private Map<InstanceKey, InstanceView> arriving() {
        return Objects.requireNonNull(arriving, "a snapshot comes first, or is announced");
    }

    private void receive(Snapshot snapshot) {
        Map<InstanceKey, InstanceView> parts = arriving();
        snapshot.instances()
                .forEach(instance -> assertThat(parts.put(instance.instance().key(), instance))
                        .as("Unique")
                        .isNull());
    }

    private void receive(Synced synced) {
        Map<InstanceKey, InstanceView> parts = arriving();
        long at = synced.view().image().revision();
        assertThat(at).as("Ordered").isGreaterThanOrEqualTo(revision);
        instances = parts;
        arriving = null;
        revision = at;
        assertThat(instances).as("InitialState at revision %s", at).isEqualTo(history.matching(filter, at));
    }

    private void receive(Changes changes) {
        assertThat(arriving).as("InitialState: the snapshot is complete").isNull();
        boolean resumed = isResumed;
        isResumed = false;
        assertThat(changes.fromRevision()).as("Ordered").isGreaterThanOrEqualTo(revision);
        assertThat(changes.toRevision()).as("Ordered").isGreaterThan(changes.fromRevision());
        assertThat(instances)
                .as("%s: nothing was left out up to %s", resumed ? "Resumable" : "Reliable", changes.fromRevision())
                .isEqualTo(history.matching(filter, changes.fromRevision()));
        unfinished.addAll(changes.events());
        if (changes.continues()) {
            return;
        }
        List<WatchEvent> events = List.copyOf(unfinished);
        unfinished.clear();
        if (changes.coalesced()) {
            coalesced++;
            assertThat(events.stream().map(WatchEvent::key))
                    .as("Unique: one event an instance")
                    .doesNotHaveDuplicates();
        } else {
            List<WatchEvent> expected = history.events(filter, changes.fromRevision(), changes.toRevision());
            assertThat(events)
                    .as(() -> violatedGuarantee(expected, events) + " up to " + changes.toRevision())
                    .isEqualTo(expected);
        }
        events.forEach(event -> apply(event, changes.coalesced()));
        revision = changes.toRevision();
        assertThat(instances).as("Atomic at revision %s", revision).isEqualTo(history.matching(filter, revision));
    }

    /** Returns the name of the guarantee that is violated by the difference between the expected and the received events. */
    private static String violatedGuarantee(List<WatchEvent> expected, List<WatchEvent> events) {
        List<WatchEvent> missing = new ArrayList<>(expected);
        missing.removeAll(events);
        List<WatchEvent> added = new ArrayList<>(events);
        added.removeAll(expected);
        if (!added.isEmpty()) {
            return "Filtered";
        }
        if (missing.isEmpty()) {
            return Set.copyOf(events).size() < events.size() ? "Unique" : "Ordered";
        }
        if (missing.stream().allMatch(VerifyingWatcher::ceasedToMatch)) {
            return "Filtered";
        }
        boolean inParts = missing.stream()
                .anyMatch(lost -> events.stream().anyMatch(received -> received.revision() == lost.revision()));
        return inParts ? "Atomic" : "Reliable";
    }

    private static boolean ceasedToMatch(WatchEvent event) {
        return event.kind() == WatchEvent.Kind.LEFT
                && event.reason() != ChangeReason.EXPIRED
                && event.reason() != ChangeReason.DEREGISTERED;
    }

    private void apply(WatchEvent event, boolean coalesced) {
        InstanceView before = instances.get(event.key());
        assertThat(event.kind() == WatchEvent.Kind.JOINED)
                .as("Unique: JOINED means that it was not there: %s", event)
                .isEqualTo(before == null);
        if (before != null && !coalesced) {
            assertThat(event.previousStatus()).as("Reliable: the status before").isEqualTo(before.status());
        }
        InstanceView after = event.instance();
        if (event.kind() == WatchEvent.Kind.LEFT) {
            assertThat(after).isNull();
            instances.remove(event.key());
        } else {
            assertThat(after).isNotNull();
            instances.put(event.key(), after);
        }
    }

    private void receive(Bookmark bookmark) {
        assertThat(arriving)
                .as("Bookmarkable: not before the snapshot is complete")
                .isNull();
        assertThat(unfinished).as("Bookmarkable: not within a step").isEmpty();
        assertThat(bookmark.revision()).as("Ordered").isGreaterThanOrEqualTo(revision);
        revision = bookmark.revision();
        assertThat(instances)
                .as("%s at %s", isResumed ? "Resumable" : "Bookmarkable", revision)
                .isEqualTo(history.matching(filter, revision));
        isResumed = false;
    }
}
