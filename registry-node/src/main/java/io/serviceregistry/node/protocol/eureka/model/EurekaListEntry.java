package io.serviceregistry.node.protocol.eureka.model;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.api.view.TrafficGroup;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.protocol.common.WeightUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An instance in a Eureka list. Cheap to create and compare; {@link #toEureka} does the expensive conversion.
 *
 * @param weightUnit the registry weight that is listed as 1 in the instance's application
 * @param deleted true if a delta reports the instance as deleted
 */
public record EurekaListEntry(Name name, InstanceView view, int weightUnit, boolean deleted, EurekaRegion region) {
    /** Creates an entry of the local catalog. */
    public EurekaListEntry(Name name, InstanceView view, int weightUnit, boolean deleted) {
        this(name, view, weightUnit, deleted, EurekaRegion.LOCAL);
    }

    /** The key by which Eureka clients identify an instance. Services whose names differ only in case form one application. */
    public record Name(String app, String id) implements Comparable<Name> {
        public static Name of(InstanceKey key) {
            return new Name(appOf(key.service().service()), key.instanceId());
        }

        public static String appOf(String service) {
            return EurekaAppNames.toApp(service);
        }

        @Override
        public int compareTo(Name other) {
            int byApp = app.compareTo(other.app);
            return byApp != 0 ? byApp : id.compareTo(other.id);
        }
    }

    /** The version of a list entry. Entries with equal versions have the same encoding. */
    public record Version(
            long leaseId, long revision, boolean selfPreserved, int weightUnit, boolean deleted, EurekaRegion region) {}

    /**
     * Returns the entries sorted by name, without duplicate names. Each application has its own {@link WeightUnit}.
     */
    public static List<EurekaListEntry> sorted(Stream<InstanceView> instances) {
        List<EurekaListEntry> all = new ArrayList<>();
        Map<String, String> apps = new HashMap<>();
        Map<String, Integer> misfits = new HashMap<>();
        instances.filter(EurekaListEntry::isListable).forEach(view -> {
            InstanceKey key = view.instance().key();
            String app = apps.computeIfAbsent(key.service().service(), Name::appOf);
            all.add(new EurekaListEntry(new Name(app, key.instanceId()), view, InstanceSpec.DEFAULT_WEIGHT, false));
            int unfit = weightMisfits(view);
            if (unfit != 0) {
                misfits.merge(app, unfit, (a, b) -> a | b);
            }
        });
        // Takes linear time, unless letter case changes the catalog's order.
        all.sort(Comparator.comparing(EurekaListEntry::name));
        return IntStream.range(0, all.size())
                .filter(i -> i == all.size() - 1 || all.get(i).name.compareTo(all.get(i + 1).name) != 0)
                .mapToObj(all::get)
                .map(listed -> misfits.containsKey(listed.name.app())
                        ? new EurekaListEntry(
                                listed.name,
                                listed.view,
                                WeightUnit.largest(misfits.getOrDefault(listed.name.app(), 0)),
                                false)
                        : listed)
                .toList();
    }

    public static SortedMap<Name, EurekaListEntry> byName(Stream<InstanceView> instances) {
        SortedMap<Name, EurekaListEntry> all = new TreeMap<>();
        sorted(instances).forEach(listed -> all.put(listed.name, listed));
        return all;
    }

    /**
     * Returns the instances that were listed before any of the changes, each in the state before its latest change and marked as deleted.
     * The changes must be ordered newest first.
     */
    public static SortedMap<Name, EurekaListEntry> previousVersions(List<InstanceChange> changes) {
        SortedMap<Name, EurekaListEntry> previous = new TreeMap<>();
        for (InstanceChange change : changes) {
            InstanceView before = change.before();
            if (before != null && isListable(before)) {
                previous.computeIfAbsent(
                        Name.of(change.key()),
                        name -> new EurekaListEntry(name, before, InstanceSpec.DEFAULT_WEIGHT, true));
            }
        }
        return previous;
    }

    /** Returns the {@link WeightUnit#misfits} of an instance, or 0 if it is not listed. */
    public static int weightMisfits(@Nullable InstanceView view) {
        return view == null || !isListable(view)
                ? 0
                : WeightUnit.misfits(view.instance().spec().weight());
    }

    public static boolean isListable(InstanceView view) {
        return EurekaMapper.isEurekaRegistered(view.instance())
                || !view.instance().spec().endpoints().isEmpty();
    }

    public EurekaListEntry in(EurekaRegion other) {
        return other.equals(region) ? this : new EurekaListEntry(name, view, weightUnit, deleted, other);
    }

    /** Returns this entry for an application whose preserved instances receive no traffic. They are DOWN, or deleted from a remote region. */
    public EurekaListEntry expiredIfPreserved() {
        InstanceView listed = TrafficGroup.expiredIfPreserved(view);
        return new EurekaListEntry(name, listed, weightUnit, deleted || !region.lists(listed), region);
    }

    public Instance instance() {
        return view.instance();
    }

    public Version version() {
        return new Version(
                instance().leaseId(), instance().modifiedRevision(), view.preserved(), weightUnit, deleted, region);
    }

    public EurekaStatus status() {
        return statusOf(view);
    }

    public static EurekaStatus statusOf(InstanceView view) {
        if (view.isOffered()) {
            return EurekaStatus.UP;
        }
        boolean unknown = view.status() == EffectiveStatus.DOWN
                && EurekaMapper.isEurekaRegistered(view.instance())
                && EurekaMapper.instance(view.instance()).status() == EurekaStatus.UNKNOWN;
        return unknown ? EurekaStatus.UNKNOWN : EurekaStatus.of(view.status());
    }

    /** Returns false if the instance is a copy replicated from a Eureka server. */
    public boolean isLocal() {
        return !EurekaMapper.isCopy(instance());
    }

    public EurekaInstance toEureka() {
        EurekaInstance own = EurekaMapper.instance(instance());
        StatusOverride override = view.override();
        EurekaStatus overridden = override == null
                ? own.override()
                : EurekaStatus.of(override.status().effective());
        EurekaInstance listed = own.withStatus(status(), overridden);
        if (!instance().spec().exclusive().withheld().isEmpty()) {
            listed = listed.plusMetadata(
                    Map.of("tags", String.join(",", instance().spec().tags())));
        }
        int weight = instance().spec().weight();
        return weightUnit == InstanceSpec.DEFAULT_WEIGHT && weight == EurekaMapper.weight(own)
                ? listed
                : EurekaWriteBack.withListedWeight(listed, WeightUnit.convert(weight, weightUnit));
    }

    public ObjectNode json() {
        String change = instance().reason() == ChangeReason.REGISTERED ? "ADDED" : "MODIFIED";
        return region.mark(toEureka().json())
                .put("actionType", deleted ? "DELETED" : change); // the JSON tree is a private copy
    }
}
