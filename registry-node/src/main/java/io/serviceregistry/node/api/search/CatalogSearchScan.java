package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one query over all instances that a caller may discover, in all namespaces. Not thread-safe.
 *
 * <p>There is no index, so writes pay nothing for search. A scan takes time in proportion to the catalog, and must not run on an event
 * loop. It stops after {@link #TIME_LIMIT} or when its caller leaves, and its memory is proportional to the number of rows that it returns.
 */
public final class CatalogSearchScan {
    static final Duration TIME_LIMIT = Duration.ofSeconds(5);

    /** Maximum number of matched values per instance, and of service names per host, in a result. */
    private static final int MAX_DETAILS = 5;

    /** Maximum length of a matched value in a result. Metadata values may have several kilobytes. */
    private static final int MAX_VALUE_CHARS = 160;

    /**
     * The result of a scan.
     *
     * @param rows the first rows, up to the requested limit
     * @param total the number of matches. For hosts and overrides, it only shows whether there are more than the limit
     * @param examined the number of services that were scanned
     * @param timedOut true if the time limit was reached, so that the result is incomplete
     */
    public record Result<T>(List<T> rows, int total, int examined, boolean timedOut) {}

    /** An instance that matches a search, with the tags, metadata entries and secondary addresses that matched. */
    public record Match(InstanceView instance, HealthCounts counts, List<String> values) {}

    /** A status override, with the number of instances in its scope that the caller may discover. */
    public record AppliedOverride(StatusOverride override, int instances) {}

    /** The instances that have an endpoint on one host. */
    public static final class Host {
        private final String name;
        private final HealthCounts counts = new HealthCounts();
        private final List<ServiceKey> services = new ArrayList<>();
        private @Nullable ServiceKey lastService;
        private int serviceCount;

        private Host(String name) {
            this.name = name;
        }

        /** Adds an instance. Instances must be added in the order of their services. */
        private void add(InstanceView instance) {
            counts.add(instance);
            ServiceKey service = instance.instance().key().service();
            if (!service.equals(lastService) && ++serviceCount <= MAX_DETAILS) {
                services.add(service);
            }
            lastService = service;
        }

        public String name() {
            return name;
        }

        public HealthCounts counts() {
            return counts;
        }

        /** Returns the first few services on this host. */
        public List<ServiceKey> services() {
            return Collections.unmodifiableList(services);
        }

        public int serviceCount() {
            return serviceCount;
        }
    }

    private final AuthorizedReadView from;
    private final int limit;
    private final Clock clock;
    private final long startNanos;
    private int examined;
    private boolean timedOut;

    /** Prepares a scan that returns at most {@code limit} rows. The time limit starts now. */
    public CatalogSearchScan(AuthorizedReadView from, int limit, Clock clock) {
        this.from = from;
        this.limit = limit;
        this.clock = clock;
        this.startNanos = clock.monotonicNanos();
    }

    /** Returns the instances that match a query, sorted by namespace, service and id. */
    public Result<Match> instances(SearchQuery query) {
        List<Match> rows = new ArrayList<>();
        int total = 0;
        for (Service service : visibleServices()) {
            for (InstanceView instance : instancesOf(service)) {
                if (query.matches(instance) && ++total <= limit) {
                    rows.add(match(query, instance));
                }
            }
        }
        return result(rows, total);
    }

    private static Match match(SearchQuery query, InstanceView instance) {
        HealthCounts counts = new HealthCounts();
        counts.add(instance);
        return new Match(
                instance,
                counts,
                query.matchedValues(instance.instance().spec())
                        .limit(MAX_DETAILS)
                        .map(CatalogSearchScan::abbreviate)
                        .toList());
    }

    private static String abbreviate(String value) {
        return value.codePointCount(0, value.length()) <= MAX_VALUE_CHARS
                ? value
                : value.substring(0, value.offsetByCodePoints(0, MAX_VALUE_CHARS)) + '…';
    }

    /**
     * Returns the hosts whose name contains a text, sorted by name.
     *
     * @param unhealthyOnly if true, only hosts with an instance that is not UP are returned
     */
    public Result<Host> hosts(String text, boolean unhealthyOnly) {
        String wanted = text.toLowerCase(Locale.ROOT);
        Predicate<String> selected = name -> name.contains(wanted);
        if (unhealthyOnly) {
            // A first pass finds the hosts, so that the second can count their healthy instances too.
            Set<String> unhealthy = firstHosts(instance -> instance.status() != EffectiveStatus.UP, selected)
                    .keySet();
            selected = unhealthy::contains;
        }
        NavigableMap<String, Host> hosts = firstHosts(instance -> true, selected);
        return result(hosts.values().stream().limit(limit).toList(), hosts.size());
    }

    /** Returns the hosts with these names, sorted by name. Reads only their instances. */
    public Result<Host> hostsNamed(Set<String> names) {
        List<Host> hosts = new ArrayList<>();
        for (String name : names.stream().sorted(HostOrder::compare).toList()) {
            Host host = new Host(name);
            CallerResolver.instancesAt(from.view(), name)
                    .filter(instance ->
                            from.permissions().canDiscover(instance.key().service()))
                    .forEach(instance -> from.view().find(instance.key()).ifPresent(host::add));
            if (host.serviceCount() > 0) {
                hosts.add(host);
            }
        }
        return result(hosts.stream().limit(limit).toList(), hosts.size());
    }

    /** Returns the first {@code limit + 1} hosts. Their counts are complete, because a host that was evicted can never be among them. */
    private NavigableMap<String, Host> firstHosts(Predicate<InstanceView> counted, Predicate<String> selected) {
        NavigableMap<String, Host> hosts = new TreeMap<>(HostOrder::compare);
        for (Service service : visibleServices()) {
            for (InstanceView instance : instancesOf(service)) {
                if (counted.test(instance)) {
                    List<String> added = new ArrayList<>();
                    for (Endpoint endpoint : instance.instance().spec().endpoints()) {
                        String name = ParsedEndpoint.of(endpoint.uri()).host();
                        boolean fits = hosts.size() <= limit || HostOrder.compare(name, hosts.lastKey()) <= 0;
                        if (fits && !added.contains(name) && selected.test(name)) {
                            added.add(name);
                            hosts.computeIfAbsent(name, Host::new).add(instance);
                        }
                    }
                }
                while (hosts.size() > limit + 1) {
                    hosts.pollLastEntry();
                }
            }
        }
        return hosts;
    }

    /**
     * Returns the selected status overrides that the caller may change, or that apply to an instance that it may discover. Such an instance
     * reveals its overrides anyway. Those of single instances come last.
     */
    public Result<AppliedOverride> overrides(Predicate<OverrideScope> selected) {
        List<AppliedOverride> rows = new ArrayList<>();
        Iterator<StatusOverride> all = untilTimeout(
                from.view().image().overrides().descendingMap().values().iterator());
        while (rows.size() <= limit && all.hasNext()) {
            StatusOverride override = all.next();
            if (selected.test(override.scope())) {
                int instances = (int) from.view()
                        .instancesIn(override.scope())
                        .map(instance -> instance.key().service())
                        .filter(service -> from.permissions().canDiscover(service) && !override.excepts(service))
                        .count();
                if (instances > 0 || from.permissions().allows(override.scope().requiredPermission())) {
                    rows.add(new AppliedOverride(override, instances));
                }
            }
        }
        return result(rows.stream().limit(limit).toList(), rows.size());
    }

    boolean timedOut() {
        return timedOut;
    }

    Iterable<Service> visibleServices() {
        examined = 0;
        return () -> untilTimeout(from.view().image().services().values().stream()
                .filter(service -> from.permissions().canDiscover(service.key()))
                .iterator());
    }

    Iterable<InstanceView> instancesOf(Service service) {
        examined++;
        CatalogView view = from.view();
        return () -> untilTimeout(
                view.isPreserved(service.key())
                        ? TrafficGroup.withStandby(view.views(service)).iterator()
                        : view.iterate(service));
    }

    private <T> Iterator<T> untilTimeout(Iterator<T> all) {
        return new Iterator<>() {
            @Override
            public boolean hasNext() {
                if (!all.hasNext()) {
                    return false;
                }
                from.requireWaitingCaller();
                timedOut |= clock.monotonicNanos() - startNanos > TIME_LIMIT.toNanos();
                return !timedOut;
            }

            @Override
            public T next() {
                return all.next();
            }
        };
    }

    private <T> Result<T> result(List<T> rows, int total) {
        from.requireKnown(() -> !rows.isEmpty());
        return new Result<>(rows, total, examined, timedOut);
    }
}
