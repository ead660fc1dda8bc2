package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.view.CatalogView;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Lease expiries that are close enough in time to have one cause. Derived from the change history, so all nodes report the same ones, also
 * after a restart. Zone, service and host are empty unless nearly all instances share them.
 *
 * @param firstMillis the leader's wall-clock time of the first expiry
 * @param leases the number of instances; one that expired repeatedly counts once
 */
public record MassExpiry(
        String summary,
        long firstMillis,
        long lastMillis,
        int leases,
        int services,
        String zone,
        String service,
        String host) {
    /** Keeps the list of cluster events short. */
    private static final int MAX_LISTED = 100;

    /** Less than all, so that a few unrelated expiries do not hide the cause. */
    private static final int SHARED_PERCENT = 90;

    /** A value and the number of instances that have it. */
    private record Shared(String value, long count) {
        static Shared of(Collection<ChangeHistoryRecord> expiries, Function<ChangeHistoryRecord, String> property) {
            return expiries.stream().collect(Collectors.groupingBy(property, Collectors.counting())).entrySet().stream()
                    .filter(each -> 100 * each.getValue() >= (long) SHARED_PERCENT * expiries.size())
                    .map(each -> new Shared(each.getKey(), each.getValue()))
                    .findAny()
                    .orElse(new Shared("", 0));
        }

        String phrase(String prefix, int total) {
            if (value.isEmpty()) {
                return "";
            }
            return count == total ? " " + prefix + value : " (" + count + " " + prefix + value + ")";
        }
    }

    /** Returns the mass expiries among the matching changes, newest first. Must not run on an event loop. */
    public static List<MassExpiry> listIn(CatalogView view, Predicate<ChangeHistoryRecord> matches) {
        int minLeases = Math.max(2, view.image().scalars().settings().massExpiryMinLeases());
        List<ChangeHistoryRecord> expiries = HistoryIndex.of(view).losses().stream()
                .filter(change -> change.trace().leaseExpired())
                .filter(matches)
                .toList();
        return ExpiryGrouper.group(expiries, minLeases).stream()
                .map(MassExpiry::of)
                .filter(each -> each.leases() >= minLeases)
                .limit(MAX_LISTED)
                .toList();
    }

    /** Returns the summary with the times in UTC and the number of services. */
    public String describe() {
        return summary + ", from " + Instant.ofEpochMilli(firstMillis) + " to " + Instant.ofEpochMilli(lastMillis)
                + ", affecting " + services + (services == 1 ? " service" : " services");
    }

    private static MassExpiry of(List<ChangeHistoryRecord> group) {
        var times = group.stream().mapToLong(ChangeHistoryRecord::wallMillis).summaryStatistics();
        Collection<ChangeHistoryRecord> instances = group.stream()
                .collect(Collectors.toMap(ChangeHistoryRecord::key, change -> change, (first, later) -> first))
                .values();
        int leases = instances.size();
        Shared zone = Shared.of(instances, change -> change.trace().zone());
        Shared service = Shared.of(instances, change -> change.key().service().toString());
        Shared host = Shared.of(instances, change -> hostOf(change.trace().endpoint()));
        long zones = instances.stream()
                .map(change -> change.trace().zone())
                .filter(name -> !name.isEmpty())
                .distinct()
                .count();
        long services = instances.stream()
                .filter(LostInstance::isLoss)
                .map(change -> change.key().service())
                .distinct()
                .count();
        String summary = leases + " leases expired"
                + (zone.count() == 0 && zones > 1 ? " in " + zones + " zones" : zone.phrase("in ", leases))
                + host.phrase("on host ", leases) + service.phrase("for ", leases);
        return new MassExpiry(
                summary,
                times.getMin(),
                times.getMax(),
                leases,
                (int) services,
                zone.value(),
                service.value(),
                host.value());
    }

    /** Avoids a URI parser, which is too slow for thousands of expiries in each request. An IPv6 address keeps its brackets. */
    private static String hostOf(String endpoint) {
        String authority = endpoint.substring(endpoint.lastIndexOf('/') + 1);
        int colon = authority.lastIndexOf(':');
        return colon > authority.lastIndexOf(']') ? authority.substring(0, colon) : authority;
    }
}
