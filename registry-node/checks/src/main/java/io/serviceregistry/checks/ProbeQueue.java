package io.serviceregistry.checks;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Decides which probes get the limited slots. Confined to the probe thread.
 *
 * <p>A probe of a dead target occupies its slot until it times out, so ordering alone would not help a probe that arrives when all slots
 * are taken. Probes are therefore grouped by back-off level, then by namespace, then by service, and a group starts a probe only while it
 * runs fewer than its <em>share</em> times the number of free slots. With a share of 2, a group alone gets two thirds of the slots. Every
 * group thus leaves slots for others, and nothing waits while slots are plentiful.
 *
 * <p>Half of a level's slots go to the groups that run the fewest probes, so a small service does not wait for the backlog of a large one.
 * The other half go to the oldest probes, so a large service does not starve among thousands of small ones.
 */
final class ProbeQueue<T> {
    /** The back-off level of long-dead targets. */
    static final int MAX_BACKOFF = 4;

    /**
     * The shares by back-off level. Level 0 gets the most, because its instances get traffic until a probe fails. The last level gets half
     * of the slots that the others leave, however its probes are grouped.
     */
    private static final List<Shares> SHARES = List.of(
            new Shares(Integer.MAX_VALUE, 16, 8),
            new Shares(8, 4, 2),
            new Shares(4, 2, 1),
            new Shares(2, 2, 1),
            new Shares(1, 1, 1));

    private record Shares(int level, int namespace, int service) {}

    private final int slots;
    private final Group root = new Group(null, "", Integer.MAX_VALUE);
    private long turns;

    ProbeQueue(int slots) {
        this.slots = slots;
    }

    /** Queues a probe, and returns an action that removes it from the queue or frees its slot. The action must run exactly once. */
    Runnable add(T probe, ProbeGroup owner, int backoff) {
        Shares shares = SHARES.get(backoff);
        Group service = root.child(Integer.toString(backoff), shares.level())
                .child(owner.namespace(), shares.namespace())
                .child(owner.service(), shares.service());
        Ticket ticket = new Ticket(probe, service);
        service.update(group -> group.waiting.add(ticket));
        return () -> service.update(group -> {
            if (!group.waiting.remove(ticket)) {
                group.running--;
                group.runningByAge -= ticket.byAge ? 1 : 0;
            }
        });
    }

    /** Gives a slot to the next probe and returns it, or returns null if no queued probe may start. */
    @Nullable
    T poll() {
        for (Group level : root.ready) {
            Ticket oldest = level.oldest();
            boolean byAge = 2 * level.runningByAge < level.running && oldest.service.hasRoomInAllParents();
            Ticket next = byAge ? oldest : level.fairest();
            if (next != null) {
                next.byAge = byAge;
                next.service.update(group -> {
                    group.waiting.remove(next);
                    group.running++;
                    group.runningByAge += byAge ? 1 : 0;
                    group.turn = turns++;
                });
                return next.probe;
            }
        }
        return null;
    }

    /** Describes the use of the slots, for a warning. */
    @Override
    public String toString() {
        return root.running + " of at most " + slots + " probes are running, and " + root.waiting.size()
                + " are queued";
    }

    private final class Ticket {
        private final T probe;
        private final Group service;
        /** True if the probe got its slot as the oldest of its level. */
        private boolean byAge;

        Ticket(T probe, Group service) {
            this.probe = probe;
            this.service = service;
        }
    }

    /** All probes, or those of a level, namespace or service. A group exists only while it has probes. */
    private final class Group implements Comparable<Group> {
        private final @Nullable Group parent;
        private final String name;
        private final long share;
        private final Map<String, Group> children = new HashMap<>();
        /** The children that have waiting probes, in the order in which they get a slot. */
        private final Set<Group> ready = new TreeSet<>();

        private final Set<Ticket> waiting = new LinkedHashSet<>();
        private int running;
        private int runningByAge;
        /** A unique number that rises with each started probe, so that groups with equally many running probes take turns. */
        private long turn = turns++;

        Group(@Nullable Group parent, String name, int share) {
            this.parent = parent;
            this.name = name;
            this.share = share;
        }

        @Override
        public int compareTo(Group other) {
            return running != other.running ? Integer.compare(running, other.running) : Long.compare(turn, other.turn);
        }

        Group child(String childName, int childShare) {
            return children.computeIfAbsent(childName, first -> new Group(this, first, childShare));
        }

        Ticket oldest() {
            return waiting.iterator().next();
        }

        /** Returns the oldest probe of the service that runs the fewest, in the namespace that runs the fewest; null if none may start. */
        @Nullable
        Ticket fairest() {
            if (!hasRoom()) {
                return null;
            }
            for (Group child : ready) {
                Ticket next = child.fairest();
                if (next != null) {
                    return next;
                }
            }
            return children.isEmpty() ? oldest() : null;
        }

        boolean hasRoomInAllParents() {
            return hasRoom() && (parent == null || parent.hasRoomInAllParents());
        }

        /** Applies a change to this group and to all its parents, and keeps them in order. */
        void update(Consumer<Group> change) {
            if (parent == null) {
                change.accept(this);
                return;
            }
            parent.ready.remove(this);
            change.accept(this);
            if (!waiting.isEmpty()) {
                parent.ready.add(this);
            } else if (running == 0) {
                parent.children.remove(name);
            }
            parent.update(change);
        }

        private boolean hasRoom() {
            return running < share * (slots - root.running);
        }
    }
}
