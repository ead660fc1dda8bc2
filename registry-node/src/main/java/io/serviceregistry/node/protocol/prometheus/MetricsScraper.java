package io.serviceregistry.node.protocol.prometheus;

import io.serviceregistry.node.api.search.HealthCounts;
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
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** Renders a node's metrics for one caller, with the names of the services and quotas that it may see. Thread-safe. */
public record MetricsScraper(NodeMetrics metrics, Supplier<CatalogView> views, Clock clock) {
    /** Limits the series that an outage of many services creates in Prometheus. The totals count all services. */
    static final int MAX_NAMED_SERVICES = 100;

    /** Returns the metrics in the format that an {@code Accept} header prefers. Must not run on an event loop. */
    public ScrapeResponse scrape(String accept, Predicate<ServiceKey> visible) {
        CatalogView view = views.get();
        List<UnavailableService> services = ReportedOutages.listIn(view, clock.wallMillis());
        GaugeSeries totals = new GaugeSeries(MetricDefinition.SERVICES_UNAVAILABLE);
        for (UnavailableService.Cause cause : UnavailableService.Cause.values()) {
            long count = services.stream().filter(each -> each.cause() == cause).count();
            totals.add(count, "cause", label(cause));
        }
        // On Kubernetes, the labels "namespace" and "service" already describe the scraped pod.
        GaugeSeries named = new GaugeSeries(MetricDefinition.SERVICE_UNAVAILABLE);
        services.stream()
                .filter(each -> visible.test(each.key()))
                .limit(MAX_NAMED_SERVICES)
                .forEach(each -> named.add(
                        1,
                        "cause",
                        label(each.cause()),
                        "service_name",
                        each.key().service(),
                        "service_namespace",
                        each.key().namespace()));
        GaugeSeries used = new GaugeSeries(MetricDefinition.NAMESPACE_QUOTA_USED);
        GaugeSeries limits = new GaugeSeries(MetricDefinition.NAMESPACE_QUOTA_LIMIT);
        addQuotas(view.quotas(), visible, used, limits);
        GaugeSeries exceededTotal = new GaugeSeries(MetricDefinition.SERVICES_SHARE_EXCEEDED);
        GaugeSeries exceeded = new GaugeSeries(MetricDefinition.SERVICE_SHARE_EXCEEDED);
        addExceededShares(view, visible, exceededTotal, exceeded);
        return metrics.scrape(
                accept, totals, named, used, limits, exceededTotal, exceeded, instancesByHealth(HealthCounts.of(view)));
    }

    /** Omits selectors and targets, because reading them needs the operate permission. */
    private static void addExceededShares(
            CatalogView view, Predicate<ServiceKey> visible, GaugeSeries total, GaugeSeries named) {
        List<ServiceKey> services = ExceededShare.listIn(view, service -> true).stream()
                .map(share -> share.scope().service())
                .distinct()
                .toList();
        total.add(services.size());
        services.stream()
                .filter(visible)
                .limit(MAX_NAMED_SERVICES)
                .forEach(each -> named.add(1, "service_name", each.service(), "service_namespace", each.namespace()));
    }

    /** Only namespaces with a quota get series, because any caller can create namespaces. */
    private static void addQuotas(
            QuotaImage image, Predicate<ServiceKey> visible, GaugeSeries used, GaugeSeries limits) {
        for (Quota quota : image.quotas().tailMap(Quota.CLUSTER, false).values()) {
            if (!visible.test(new ServiceKey(quota.namespace(), AccessRule.ALL))) {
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
        series.add(counts.held(), "health", "held");
        series.add(counts.total() - counts.healthy() - counts.held(), "health", "unhealthy");
        return series;
    }

    private static String label(UnavailableService.Cause cause) {
        return cause.name().toLowerCase(Locale.ROOT);
    }
}
