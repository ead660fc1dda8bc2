package io.serviceregistry.node.watch;

import io.serviceregistry.node.watch.WatchMessage.Bookmark;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * Sends the periodic bookmarks. The oldest idle watch of a {@linkplain BookmarkSharing group} delivers those of the other idle ones, unless
 * a renewal response has carried them. A watch with pending messages or a slow reader gets its own, so that it never delays its group.
 *
 * <p>Guarded by the lock of its hub, except for {@link #take}. The subscriptions must have been notified of all changes up to the revision
 * that a method receives.
 */
final class BookmarkSender {
    /** The bookmark interval of an idle watch, in seconds. */
    static final int INTERVAL_TICKS = 5;

    /** Maximum number of other watches in one message, which limits it to a few kilobytes. */
    static final int MAX_SHARED = 100;

    /** Keeps frequent renewals from multiplying the bookmarks. */
    static final int MIN_TICKS_BETWEEN_TAKES = 3;

    /** Includes the caller, so that no caller can divert the bookmarks of another. */
    private record GroupKey(String caller, long groupId) {
        static GroupKey of(WatchSubscription member) {
            return new GroupKey(member.caller(), member.sharing().groupId());
        }
    }

    private static final class Group {
        final Set<WatchSubscription> members = Collections.synchronizedSet(new LinkedHashSet<>());
        volatile long dueTick;
        volatile long takenTick = -MIN_TICKS_BETWEEN_TAKES;

        Group(long dueTick) {
            this.dueTick = dueTick;
        }
    }

    private final Executor pool;
    private final Map<GroupKey, Group> groups = new ConcurrentHashMap<>();

    /** The watches without a group, by the tick of their bookmark. In insertion order, so that simulations are reproducible. */
    private final List<Set<WatchSubscription>> single = Stream.<Set<WatchSubscription>>generate(LinkedHashSet::new)
            .limit(INTERVAL_TICKS)
            .toList();

    private volatile long ticks;
    private long added; // spreads the bookmarks over the interval

    BookmarkSender(Executor pool) {
        this.pool = pool;
    }

    void add(WatchSubscription subscription) {
        if (subscription.sharing().isEnabled()) {
            groups.computeIfAbsent(GroupKey.of(subscription), key -> new Group(ticks + 1 + added++ % INTERVAL_TICKS))
                    .members
                    .add(subscription);
        } else {
            single.get((int) (added++ % INTERVAL_TICKS)).add(subscription);
        }
    }

    void remove(WatchSubscription subscription) {
        single.forEach(each -> each.remove(subscription));
        groups.computeIfPresent(
                GroupKey.of(subscription),
                (key, group) -> group.members.remove(subscription) && group.members.isEmpty() ? null : group);
    }

    /** Schedules the bookmarks that are due. */
    void tick(long revision) {
        long now = ticks + 1;
        ticks = now;
        List.copyOf(single.get((int) (now % INTERVAL_TICKS))).forEach(each -> each.bookmark(revision));
        for (Group group : groups.values()) {
            if (now >= group.dueTick) {
                group.dueTick = now + INTERVAL_TICKS;
                pool.execute(() -> sendToGroup(List.copyOf(group.members).iterator(), revision));
            }
        }
    }

    /** Returns the bookmarks of a group's idle watches, and postpones their own message by a full interval. Thread-safe. */
    List<Bookmark.Shared> take(String caller, long groupId, long revision) {
        Group group = groups.get(new GroupKey(caller, groupId));
        long now = ticks;
        if (group == null || now - group.takenTick < MIN_TICKS_BETWEEN_TAKES || group.members.size() > MAX_SHARED) {
            return List.of();
        }
        group.takenTick = now;
        group.dueTick = now + 1 + INTERVAL_TICKS;
        return collect(List.copyOf(group.members).iterator(), revision);
    }

    private static void sendToGroup(Iterator<WatchSubscription> members, long revision) {
        while (members.hasNext()) {
            WatchSubscription sender = members.next();
            sender.shareBookmark(
                    revision,
                    own -> sender.send(new Bookmark(own.fromRevision(), own.revision(), collect(members, revision))));
        }
    }

    private static List<Bookmark.Shared> collect(Iterator<WatchSubscription> members, long revision) {
        List<Bookmark.Shared> shared = new ArrayList<>();
        while (members.hasNext() && shared.size() < MAX_SHARED) {
            members.next().shareBookmark(revision, shared::add);
        }
        return shared;
    }
}
