package io.serviceregistry.node.watch;

import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceView;
import java.util.List;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Orders simultaneous changes so that an instance loses an exclusive tag before another one gains it. A client that applies one event at a
 * time then never has two holders.
 */
final class HandoverOrder {
    private HandoverOrder() {}

    /** Returns true if any of the changes must precede or follow the other events of its revision. */
    static boolean isNeededFor(List<InstanceChange> changes) {
        for (int i = 0; i < changes.size(); i++) {
            if (rank(changes.get(i)) != 0) {
                return true;
            }
        }
        return false;
    }

    /** Iterates three times instead of sorting, because a copy of a large change set would take megabytes for each slow watcher. */
    static Iterable<InstanceChange> of(Iterable<InstanceChange> changes) {
        return () -> Stream.concat(Stream.concat(withRank(changes, -1), withRank(changes, 0)), withRank(changes, 1))
                .iterator();
    }

    /** Returns -1 if the instance only loses exclusive tags, 1 if it only gains some, and otherwise 0. */
    static int rank(InstanceChange change) {
        return isConcerned(change) ? Boolean.compare(gains(change), loses(change)) : 0;
    }

    /** Returns true if the instance has a claim or a withheld tag, before or after the change. */
    static boolean isConcerned(InstanceChange change) {
        return hasExclusiveTags(change.before()) || hasExclusiveTags(change.after());
    }

    /** Returns true if the instance gains one tag and loses another. Two such changes may have no order without an overlap. */
    static boolean isExchange(InstanceChange change) {
        return gains(change) && loses(change);
    }

    private static boolean gains(InstanceChange change) {
        return !change.gainedTags().isEmpty() || withheld(change.before()).anyMatch(tags(change.after())::contains);
    }

    private static boolean loses(InstanceChange change) {
        return !change.lostTags().isEmpty() || withheld(change.after()).anyMatch(tags(change.before())::contains);
    }

    private static Stream<InstanceChange> withRank(Iterable<InstanceChange> changes, int rank) {
        return StreamSupport.stream(changes.spliterator(), false).filter(change -> rank(change) == rank);
    }

    private static boolean hasExclusiveTags(@Nullable InstanceView view) {
        return view != null && !view.instance().spec().exclusive().isEmpty();
    }

    private static List<String> tags(@Nullable InstanceView view) {
        return view == null ? List.of() : view.instance().spec().tags();
    }

    private static Stream<String> withheld(@Nullable InstanceView view) {
        return view == null ? Stream.empty() : view.instance().spec().exclusive().withheld().stream();
    }
}
