package io.serviceregistry.node.watch;

import io.serviceregistry.node.watch.WatchMessage.Bookmark;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;

/**
 * Sends the periodic bookmarks. The oldest idle watch of a {@linkplain BookmarkSharing group} delivers those of the other idle ones. A
 * watch with pending messages or a slow reader gets its own, so that it never delays the rest of its group.
 */
final class BookmarkSender {
    /** Maximum number of other watches in one message, which limits it to a few kilobytes. */
    static final int MAX_SHARED = 100;

    /** Includes the caller, so that no caller can divert the bookmarks of another. */
    private record GroupKey(String caller, long groupId) {}

    private BookmarkSender() {}

    /** Schedules the bookmarks. The subscriptions must have been notified of all changes up to the revision. */
    static void send(List<WatchSubscription> due, long revision, Executor pool) {
        Map<GroupKey, List<WatchSubscription>> groups = new LinkedHashMap<>();
        for (WatchSubscription each : due) {
            if (each.sharing().isEnabled()) {
                groups.computeIfAbsent(
                                new GroupKey(each.caller(), each.sharing().groupId()), key -> new ArrayList<>())
                        .add(each);
            } else {
                each.bookmark(revision);
            }
        }
        groups.values().forEach(group -> pool.execute(() -> sendToGroup(group.iterator(), revision)));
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
