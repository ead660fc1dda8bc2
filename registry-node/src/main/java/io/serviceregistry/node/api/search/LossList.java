package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.incident.HistoryIndex;
import io.serviceregistry.node.api.incident.IncidentScope;
import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.api.incident.MassExpiry;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import java.util.Comparator;
import java.util.List;
import java.util.function.Predicate;

/**
 * The lost instances and the mass expiries of the last hour that a caller may discover, newest first. Building it must not run on an event
 * loop.
 *
 * @param instances the first lost instances, up to the requested limit
 * @param total the number of all lost instances that match
 */
public record LossList(List<LostInstance> instances, int total, List<Expiry> massExpiries) {
    /** A mass expiry, with the number of its instances that have neither returned nor been replaced. */
    public record Expiry(MassExpiry expiry, int stillLost) {}

    /** Lists the losses whose changes match. */
    public static LossList of(
            AuthorizedReadView from, OutageIndex outages, Predicate<ChangeHistoryRecord> matches, int limit) {
        Predicate<ChangeHistoryRecord> wanted = visibleTo(from).and(matches);
        List<LostInstance> lost = newestFirst(outages, each -> wanted.test(each.change()));
        List<Expiry> expiries = MassExpiry.listIn(from.view(), wanted).stream()
                .filter(each -> outages.wallMillis() - each.lastMillis() < LostInstance.WINDOW.toMillis())
                .map(each -> new Expiry(each, (int)
                        lost.stream().filter(one -> one.expiredDuring(each)).count()))
                .toList();
        return new LossList(lost.stream().limit(limit).toList(), lost.size(), expiries);
    }

    /** Lists the lost instances that match a search and are no longer registered, without mass expiries. */
    public static LossList ofRemoved(AuthorizedReadView from, OutageIndex outages, SearchQuery query, int limit) {
        Predicate<ChangeHistoryRecord> wanted = visibleTo(from).and(query::matches);
        List<LostInstance> lost = newestFirst(outages, each -> each.removed() && wanted.test(each.change()));
        return new LossList(lost.stream().limit(limit).toList(), lost.size(), List.of());
    }

    /** Returns the latest deregistrations that reported a crash, of any age, also if the instance has returned. */
    public static List<ChangeHistoryRecord> crashes(AuthorizedReadView from, IncidentScope scope, int limit) {
        return HistoryIndex.newestFirst(from.view(), scope, Long.MAX_VALUE)
                .filter(change -> change.trace().crashed() && scope.matches(change))
                .filter(visibleTo(from))
                .limit(limit)
                .toList();
    }

    private static Predicate<ChangeHistoryRecord> visibleTo(AuthorizedReadView from) {
        return change -> from.permissions().canDiscover(change.key().service());
    }

    private static List<LostInstance> newestFirst(OutageIndex outages, Predicate<LostInstance> wanted) {
        return outages.lost().values().stream()
                .flatMap(List::stream)
                .filter(wanted)
                .sorted(Comparator.<LostInstance>comparingLong(
                                each -> each.change().number())
                        .reversed())
                .toList();
    }
}
