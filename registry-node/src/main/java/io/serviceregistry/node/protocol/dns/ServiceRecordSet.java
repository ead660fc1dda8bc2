package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.view.InstanceRows;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.view.ServiceView;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.SrvTarget;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The DNS records of one service, updated incrementally. Queries wait during an update, so it reads only the instances that
 * have changed. The records of a tag are built on first use. Confined to the DNS thread.
 */
final class ServiceRecordSet {
    private static final String ANY_TAG = "";

    /** The DNS data of a listed instance. The tags are distinct and in lower case, and include {@link #ANY_TAG}. */
    private record Listed(InstanceView view, SrvTarget target, List<String> tags) {}

    /** The group of the preserved instances with a tag. The tag itself is the group of all instances that have it. */
    private record Preserved(String tag) {}

    /**
     * The records of a service or of one of its tags.
     *
     * @param records the records of the instances that receive traffic
     * @param representative one of those instances, with a valid lease if possible, which stands for all of them in the choice of a cluster
     */
    record Selection(DnsRecordSet records, InstanceView representative) {}

    /** The records of a tag that has been queried. */
    private static final class TagRecords {
        final boolean liveOnly;
        final DistinctDnsRecords distinct = new DistinctDnsRecords();
        /** Null after a change. */
        @Nullable
        Selection selection;

        TagRecords(boolean liveOnly) {
            this.liveOnly = liveOnly;
        }

        void update(Listed listed, boolean present) {
            selection = null;
            if (!liveOnly || !listed.view().preserved()) {
                distinct.update(listed.view().instance().spec(), listed.target(), present);
            }
        }
    }

    private final DnsConfig config;
    private final UnaryOperator<DnsHost> hostNames;
    private final Map<String, TagRecords> byTag = new HashMap<>();
    private InstanceRows<Listed> rows = InstanceRows.empty();
    private int size;

    /** {@code hostNames} maps the host of an instance to the host that its records contain. */
    ServiceRecordSet(DnsConfig config, UnaryOperator<DnsHost> hostNames) {
        this.hostNames = hostNames;
        this.config = config;
    }

    /** Applies changes in place, and returns this object. Records that were returned earlier do not change. */
    ServiceRecordSet patch(List<ServiceView.ChangedInstance> changes) {
        InstanceRows<Listed> before = rows;
        rows = before.patch(changes, this::row);
        for (ServiceView.ChangedInstance change : changes) {
            before.find(change.id()).ifPresent(listed -> update(listed, false));
            rows.find(change.id()).ifPresent(listed -> update(listed, true));
        }
        return this;
    }

    /** Returns the number of listed instances plus the number of their tags, as the weight of this service in the cache. */
    int size() {
        return size;
    }

    /** Returns the records for a lower-case tag, or for all instances if the tag is empty. */
    Optional<Selection> find(String tag) {
        TagRecords records = byTag.get(tag);
        if (records != null && records.selection != null) {
            return Optional.of(records.selection);
        }
        List<Listed> all = rows.in(tag);
        if (all.isEmpty()) {
            return Optional.empty();
        }
        int live = all.size() - rows.count(new Preserved(tag));
        boolean liveOnly = live > 0;
        if (records == null || records.liveOnly != liveOnly) {
            records = new TagRecords(liveOnly);
            for (Listed listed : all) {
                records.update(listed, true);
            }
            byTag.put(tag, records);
        }
        Listed representative = all.stream()
                .filter(listed -> live == 0 || !listed.view().preserved())
                .findFirst()
                .orElseThrow();
        records.selection = new Selection(records.distinct.toRecordSet(config.weightScale()), representative.view());
        return Optional.of(records.selection);
    }

    private void update(Listed listed, boolean present) {
        size += (present ? 1 : -1) * listed.tags().size();
        for (String tag : listed.tags()) {
            TagRecords records = byTag.get(tag);
            if (records != null) {
                records.update(listed, present);
                if (rows.count(tag) == 0) {
                    byTag.remove(tag);
                }
            }
        }
    }

    private Optional<InstanceRows.Row<Listed>> row(InstanceView instance) {
        if (!isListed(instance)) {
            return Optional.empty();
        }
        InstanceSpec spec = instance.instance().spec();
        List<String> tags = Stream.concat(Stream.of(ANY_TAG), spec.tags().stream())
                .map(tag -> tag.toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        List<Object> groups = new ArrayList<>(tags);
        if (instance.preserved()) {
            tags.forEach(tag -> groups.add(new Preserved(tag)));
        }
        return SrvTarget.of(spec)
                .map(own -> new SrvTarget(hostNames.apply(own.host()), own.port(), own.weight()))
                .map(target -> new InstanceRows.Row<>(new Listed(instance, target, tags), List.copyOf(groups), 0));
    }

    /** Returns true if DNS lists the instance. Reads the check results, because under self-preservation the status is always LAPSED. */
    private boolean isListed(InstanceView instance) {
        return instance.isOffered()
                && (!config.onlyPassing()
                        || instance.instance().spec().checks().stream()
                                .allMatch(check -> check.status() == CheckStatus.PASSING));
    }
}
