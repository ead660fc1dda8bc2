package io.serviceregistry.node.protocol.prometheus;

import io.serviceregistry.node.api.incident.LostInstance;
import io.serviceregistry.node.api.search.HealthCounts;
import io.serviceregistry.node.api.search.ServiceInstanceCounts;
import io.serviceregistry.node.api.search.ServiceInstanceCounts.Health;
import io.serviceregistry.node.api.search.UnavailableService;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.quota.NamespaceUsage;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.metrics.GaugeSeries;
import io.serviceregistry.node.metrics.MetricDefinition;
import io.serviceregistry.node.metrics.NodeMetrics;
import io.serviceregistry.node.metrics.ScrapeResponse;
import io.serviceregistry.node.protocol.common.ReportedOutages;
import io.serviceregistry.node.time.Clock;
import io.serviceregistry.node.traffic.ExceededShare;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Renders a node's metrics for one caller, with the names of the services and quotas that it may see. Thread-safe.
 *
 * @param inUse tells whether a service has a consumer on this node
 */
public record MetricsScraper(
        NodeMetrics metrics, Supplier<CatalogView> views, Predicate<ServiceKey> inUse, Clock clock) {
    /** Limits the series of each metric that names services, because any caller can create services. The totals count all services. */
    static final int MAX_NAMED_SERVICES = 2_000;

    /** Returns the metrics in the format that an {@code Accept} header prefers. Must not run on an event loop. */
    public ScrapeResponse scrape(String accept, Predicate<ServiceKey> visible) {
        CatalogView view = views.get();
        List<UnavailableService> services = ReportedOutages.listIn(view, clock.wallMillis());
        GaugeSeries totals = new GaugeSeries(MetricDefinition.SERVICES_UNAVAILABLE);
        for (UnavailableService.Cause cause : UnavailableService.Cause.values()) {
            long count = services.stream().filter(each -> each.cause() == cause).count();
            totals.add(count, "cause", label(cause));
        }
        GaugeSeries named = new GaugeSeries(MetricDefinition.SERVICE_UNAVAILABLE);
        services.stream()
                .filter(each -> visible.test(each.key()))
                .limit(MAX_NAMED_SERVICES)
                .forEach(each -> named.add(1, labels(each.key(), "cause", label(each.cause()))));
        List<LostInstance> lost = LostInstance.listIn(view, clock.wallMillis());
        GaugeSeries lostTotal = new GaugeSeries(MetricDefinition.INSTANCES_LOST);
        lostTotal.add(lost.size());
        GaugeSeries instances = new GaugeSeries(MetricDefinition.SERVICE_INSTANCES);
        GaugeSeries consumed = new GaugeSeries(MetricDefinition.SERVICE_IN_USE);
        addServices(
                ServiceInstanceCounts.listIn(view, lost, clock.wallMillis()).stream()
                        .filter(each -> visible.test(each.key()) && ReportedOutages.isReported(view, each.key())),
                instances,
                consumed);
        GaugeSeries used = new GaugeSeries(MetricDefinition.NAMESPACE_QUOTA_USED);
        GaugeSeries limits = new GaugeSeries(MetricDefinition.NAMESPACE_QUOTA_LIMIT);
        addQuotas(view.quotas(), visible, used, limits);
        GaugeSeries exceededTotal = new GaugeSeries(MetricDefinition.SERVICES_SHARE_EXCEEDED);
        GaugeSeries exceeded = new GaugeSeries(MetricDefinition.SERVICE_SHARE_EXCEEDED);
        addExceededShares(view, visible, exceededTotal, exceeded);
        return metrics.scrape(
                accept,
                totals,
                named,
                lostTotal,
                instances,
                consumed,
                used,
                limits,
                exceededTotal,
                exceeded,
                instancesByHealth(HealthCounts.of(view)));
    }

    /** A service always has the series of its healthy instances, so that a rule can compare it with 0. The others exist only above 0. */
    private void addServices(Stream<ServiceInstanceCounts> services, GaugeSeries instances, GaugeSeries consumed) {
        record Row(ServiceInstanceCounts counts, boolean inUse) {
            /** Returns a lower number for a service that is more likely to need an alert. */
            int rank() {
                if (counts.isEmpty() && !inUse) {
                    return 3;
                }
                if (counts.count(Health.HEALTHY) == 0) {
                    return 0;
                }
                return counts.count(Health.UNHEALTHY) + counts.count(Health.LOST) > 0 ? 1 : 2;
            }
        }
        List<Row> rows = services.map(each -> new Row(each, inUse.test(each.key())))
                .sorted(Comparator.comparingInt(Row::rank)
                        .thenComparing(row -> row.counts().key()))
                .limit(MAX_NAMED_SERVICES)
                .toList();
        for (Row row : rows) {
            for (Health health : Health.values()) {
                int count = row.counts().count(health);
                if (count > 0 || health == Health.HEALTHY) {
                    instances.add(count, labels(row.counts().key(), "health", label(health)));
                }
            }
            if (row.inUse()) {
                consumed.add(1, labels(row.counts().key()));
            }
        }
    }

    /** Omits selectors and targets, because reading them needs the operate permission. */
    private static void addExceededShares(
            CatalogView view, Predicate<ServiceKey> visible, GaugeSeries total, GaugeSeries named) {
        List<ServiceKey> services = ExceededShare.listIn(view, service -> true).stream()
                .map(share -> share.scope().service())
                .distinct()
                .toList();
        total.add(services.size());
        services.stream().filter(visible).limit(MAX_NAMED_SERVICES).forEach(each -> named.add(1, labels(each)));
    }

    /** Only namespaces with a quota get series, because any caller can create namespaces. */
    private static void addQuotas(
            QuotaImage image, Predicate<ServiceKey> visible, GaugeSeries used, GaugeSeries limits) {
        for (Quota quota : image.quotas().tailMap(Quota.CLUSTER, false).values()) {
            if (quota.isClosed() || !visible.test(new ServiceKey(quota.namespace(), AccessRule.ALL))) {
                continue;
            }
            NamespaceUsage usage = image.usageOf(quota.namespace());
            if (quota.maxInstances() > 0) {
                used.add(usage.instances(), "quota_namespace", quota.namespace(), "resource", "instances");
                limits.add(quota.maxInstances(), "quota_namespace", quota.namespace(), "resource", "instances");
            }
            if (quota.maxBytes() > 0) {
                used.add(usage.bytes(), "quota_namespace", quota.namespace(), "resource", "bytes");
                limits.add(quota.maxBytes(), "quota_namespace", quota.namespace(), "resource", "bytes");
            }
        }
    }

    private static GaugeSeries instancesByHealth(HealthCounts counts) {
        GaugeSeries series = new GaugeSeries(MetricDefinition.INSTANCES_BY_HEALTH);
        series.add(counts.healthy(), "health", "healthy");
        int unhealthy = counts.total() - counts.live() - counts.held();
        series.add(counts.total() - counts.healthy() - unhealthy, "health", "held");
        series.add(unhealthy, "health", "unhealthy");
        return series;
    }

    /** Appends the labels of a service. On Kubernetes, the labels "namespace" and "service" already describe the scraped pod. */
    private static String[] labels(ServiceKey service, String... others) {
        return Stream.concat(
                        Stream.of(others),
                        Stream.of("service_name", service.service(), "service_namespace", service.namespace()))
                .toArray(String[]::new);
    }

    private static String label(Enum<?> value) {
        return value.name().toLowerCase(Locale.ROOT);
    }
}
