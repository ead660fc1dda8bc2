package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.search.CatalogSearchScan.Result;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The first services of a namespace that pass a filter, and the totals of all its services. Its size depends only on the number of rows.
 *
 * @param matching the services that pass the filter
 * @param services the number of services before the filter
 * @param counts the instances of all those services
 * @param losses their recent losses
 */
public record ServiceList(Result<Row> matching, int services, HealthCounts counts, LossCounts losses) {
    /** A table row shows six tags, and the seventh tells it that there are more. */
    static final int MAX_TAGS = 7;

    /** A service, and the first of the distinct tags of its instances, sorted. */
    public record Row(ServiceHealth health, List<String> tags) {}

    /**
     * Selects and sorts the services.
     *
     * @param text a part of the name or of a tag, in any case
     * @param unhealthyOnly selects the services with an instance that is not UP or was removed
     * @param withInstances selects services by the counts of their instances
     * @param order null to list the services without instances first, and otherwise by name. Ties keep that order too
     */
    public record Query(
            String text,
            boolean unhealthyOnly,
            Predicate<HealthCounts> withInstances,
            @Nullable Order order,
            boolean descending) {}

    /** The columns by which the list can be sorted. */
    public enum Order {
        NAME,
        HEALTHY,
        STATUS,
        LAST_CHANGE
    }

    static ServiceList of(
            CatalogView view,
            Result<ServiceHealth> all,
            Query query,
            int limit,
            HealthCounts counts,
            LossCounts losses) {
        String text = query.text().strip().toLowerCase(Locale.ROOT);
        List<ServiceHealth> selected = all.rows().stream()
                .filter(each -> (!query.unhealthyOnly() || notUp(each) > 0)
                        && query.withInstances().test(each.counts())
                        && matches(view, each.key(), text))
                .sorted(query.descending() ? comparator(query.order()).reversed() : comparator(query.order()))
                .toList();
        List<Row> rows = selected.stream()
                .limit(limit)
                .map(each -> new Row(each, firstTags(view, each.key())))
                .toList();
        return new ServiceList(
                new Result<>(rows, selected.size(), all.examined(), all.timedOut()), all.total(), counts, losses);
    }

    private static Comparator<ServiceHealth> comparator(@Nullable Order order) {
        if (order == null) {
            return Comparator.comparing(each -> each.counts().total() > 0);
        }
        return switch (order) {
            case NAME -> Comparator.comparing(ServiceHealth::key);
            case HEALTHY ->
                Comparator.comparingDouble(each -> (double) each.counts().healthy() / expected(each));
            case STATUS -> Comparator.comparingInt(ServiceList::notUp);
            case LAST_CHANGE -> Comparator.comparingLong(ServiceHealth::lastRevision);
        };
    }

    private static int expected(ServiceHealth service) {
        return Math.max(1, service.counts().total() + service.losses().removed());
    }

    private static int notUp(ServiceHealth service) {
        return expected(service) - service.counts().inStatus(EffectiveStatus.UP);
    }

    private static boolean matches(CatalogView view, ServiceKey service, String text) {
        Predicate<String> contains = value -> value.toLowerCase(Locale.ROOT).contains(text);
        return contains.test(service.service())
                || instancesOf(view, service).stream()
                        .anyMatch(instance -> instance.spec().tags().stream().anyMatch(contains));
    }

    private static List<String> firstTags(CatalogView view, ServiceKey service) {
        NavigableSet<String> tags = new TreeSet<>();
        for (Instance instance : instancesOf(view, service)) {
            tags.addAll(instance.spec().tags());
            while (tags.size() > MAX_TAGS) {
                tags.pollLast();
            }
        }
        return List.copyOf(tags);
    }

    private static List<Instance> instancesOf(CatalogView view, ServiceKey key) {
        return view.findService(key)
                .map(service -> service.instances().values())
                .orElse(List.of());
    }
}
