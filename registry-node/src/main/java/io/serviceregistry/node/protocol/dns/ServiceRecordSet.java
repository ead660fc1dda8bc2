package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.internal.TrafficRule;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.DnsRecordType;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The DNS records of one service, updated incrementally. Queries wait during an update, so it decodes and hashes only the instances that
 * have changed. The records of a tag are built on first use. Confined to the DNS thread.
 */
final class ServiceRecordSet {
    private static final String ANY_TAG = "";

    /** A reference-counted host, or host and port, shared by the instances that have it. */
    private static final class Address {
        int instances;

        /** Number of the last record build that included this address, used for deduplication. */
        long build;

        boolean isFirstIn(long currentBuild) {
            boolean first = build != currentBuild;
            build = currentBuild;
            return first;
        }
    }

    /** The DNS data of a listed instance. The tags are in lower case. */
    private record Listed(InstanceView view, SrvTarget target, Address host, Address port, List<String> tags) {}

    /**
     * The records of a service or of one of its tags.
     *
     * @param records the records of the instances that receive traffic
     * @param representative one of those instances, with a valid lease if possible, which stands for all of them in the choice of a cluster
     */
    record Selection(DnsRecordSet records, InstanceView representative) {}

    /** {@code listed} is null if the instance is unhealthy or has no usable endpoint. */
    private record Entry(InstanceView view, @Nullable Listed listed) {
        String id() {
            return view.instance().key().instanceId();
        }

        int size() {
            return 1 + view.instance().spec().tags().size();
        }
    }

    private final DnsConfig config;
    private final UnaryOperator<DnsHost> hostNames;
    private final Map<DnsHost, Address> hosts = new HashMap<>();
    private final Map<Map.Entry<DnsHost, Integer>, Address> ports = new HashMap<>();
    private final Map<String, Selection> records = new HashMap<>();
    private @Nullable ServiceView service;
    private List<Entry> entries = List.of();
    private @Nullable Map<String, List<Listed>> byTag;
    private long builds;
    private int size;

    /** {@code hostNames} maps the host of an instance to the host that its records contain. */
    ServiceRecordSet(DnsConfig config, UnaryOperator<DnsHost> hostNames) {
        this.hostNames = hostNames;
        this.config = config;
    }

    /** Updates the entries to the service's current instances by merging the two lists, which are both sorted by instance id. */
    void update(ServiceView current) {
        if (service != null && service.isIdenticalTo(current)) {
            return;
        }
        List<InstanceView> instances = current.instances();
        List<Entry> merged = new ArrayList<>(instances.size());
        int next = 0;
        for (InstanceView instance : instances) {
            while (next < entries.size() && isOutdated(entries.get(next), instance)) {
                remove(entries.get(next++));
            }
            boolean unchanged =
                    next < entries.size() && entries.get(next).view().isIdenticalTo(instance);
            merged.add(unchanged ? entries.get(next++) : add(instance));
        }
        entries.subList(next, entries.size()).forEach(this::remove);
        entries = merged;
        service = current;
    }

    /** Returns the number of instances plus the number of their tags, as the weight of this service in the cache. */
    int size() {
        return size;
    }

    /** Returns the records for a lower-case tag, or for all instances if the tag is empty. */
    Optional<Selection> find(String tag) {
        return Optional.ofNullable(records.computeIfAbsent(tag, first -> {
            List<Listed> instances = tag.equals(ANY_TAG) ? listed() : byTag().getOrDefault(tag, List.of());
            return instances.isEmpty() ? null : select(instances);
        }));
    }

    private Selection select(List<Listed> instances) {
        Predicate<Listed> preserved = listed -> listed.view().preserved();
        Listed representative =
                instances.stream().filter(preserved.negate()).findFirst().orElse(instances.get(0));
        return new Selection(build(TrafficRule.select(instances, preserved)), representative.view());
    }

    private static boolean isOutdated(Entry entry, InstanceView next) {
        return !entry.view().isIdenticalTo(next)
                && entry.id().compareTo(next.instance().key().instanceId()) <= 0;
    }

    private Entry add(InstanceView instance) {
        InstanceSpec spec = instance.instance().spec();
        SrvTarget target = isListed(instance)
                ? SrvTarget.of(spec)
                        .map(own -> new SrvTarget(hostNames.apply(own.host()), own.port(), own.weight()))
                        .orElse(null)
                : null;
        Listed listed = null;
        if (target != null) {
            listed = new Listed(
                    instance,
                    target,
                    acquire(hosts, target.host()),
                    acquire(ports, Map.entry(target.host(), target.port())),
                    spec.tags().stream()
                            .map(tag -> tag.toLowerCase(Locale.ROOT))
                            .toList());
            invalidate(listed);
        }
        Entry entry = new Entry(instance, listed);
        size += entry.size();
        return entry;
    }

    private void remove(Entry entry) {
        size -= entry.size();
        Listed listed = entry.listed();
        if (listed != null) {
            SrvTarget target = listed.target();
            release(hosts, target.host());
            release(ports, Map.entry(target.host(), target.port()));
            invalidate(listed);
        }
    }

    private void invalidate(Listed changed) {
        records.remove(ANY_TAG);
        for (String tag : changed.tags()) {
            records.remove(tag);
            byTag = null;
        }
    }

    private static <K> Address acquire(Map<K, Address> addresses, K key) {
        Address address = addresses.computeIfAbsent(key, first -> new Address());
        address.instances++;
        return address;
    }

    private static <K> void release(Map<K, Address> addresses, K key) {
        addresses.computeIfPresent(key, (same, address) -> --address.instances == 0 ? null : address);
    }

    private List<Listed> listed() {
        List<Listed> all = new ArrayList<>(entries.size());
        for (Entry entry : entries) {
            if (entry.listed() != null) {
                all.add(entry.listed());
            }
        }
        return all;
    }

    private Map<String, List<Listed>> byTag() {
        if (byTag == null) {
            byTag = new HashMap<>();
            for (Listed listed : listed()) {
                for (String tag : listed.tags()) {
                    byTag.computeIfAbsent(tag, first -> new ArrayList<>()).add(listed);
                }
            }
        }
        return byTag;
    }

    /** Builds the records, with each host and each host-port pair once. Weights that are too large for SRV are scaled down. */
    private DnsRecordSet build(List<Listed> instances) {
        int heaviest = 0;
        for (Listed listed : instances) {
            heaviest = Math.max(heaviest, listed.target().weight());
        }
        double scale = Math.min(config.weightScale(), SrvTarget.MAX_WEIGHT / (double) heaviest);
        long build = ++builds;
        List<SrvTarget> targets = new ArrayList<>(instances.size());
        Map<DnsRecordType, List<DnsHost>> byType = new EnumMap<>(DnsRecordType.class);
        for (Listed listed : instances) {
            DnsHost host = listed.target().host();
            if (listed.host().isFirstIn(build)) {
                byType.computeIfAbsent(host.type(), type -> new ArrayList<>()).add(host);
            }
            if (listed.port().isFirstIn(build)) {
                targets.add(listed.target().scaled(scale));
            }
        }
        return new DnsRecordSet(targets, byType);
    }

    /** Returns true if DNS lists the instance. Reads the check results, because under self-preservation the status is always LAPSED. */
    private boolean isListed(InstanceView instance) {
        return instance.countsAsHealthy()
                && (!config.onlyPassing()
                        || instance.instance().spec().checks().stream()
                                .allMatch(check -> check.status() == CheckStatus.PASSING));
    }
}
