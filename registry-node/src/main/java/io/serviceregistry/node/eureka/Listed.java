package io.serviceregistry.node.eureka;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.node.core.change.Change;
import io.serviceregistry.node.core.model.ChangeReason;
import io.serviceregistry.node.core.model.EffectiveStatus;
import io.serviceregistry.node.core.model.Instance;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.StatusOverride;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An instance in a Eureka list. Cheap to create and compare; {@link #shown} does the expensive conversion.
 *
 * @param weightUnit the registry weight that is listed as 1 in the instance's application
 * @param deleted true if a delta reports the instance as deleted
 */
record Listed(Name name, InstanceView view, int weightUnit, boolean deleted) {
    /** The key by which Eureka clients identify an instance. Services whose names differ only in case form one application. */
    record Name(String app, String id) implements Comparable<Name> {
        static Name of(InstanceKey key) {
            return new Name(appOf(key.service().service()), key.instanceId());
        }

        static String appOf(String service) {
            return service.toUpperCase(Locale.ROOT);
        }

        @Override
        public int compareTo(Name other) {
            int byApp = app.compareTo(other.app);
            return byApp != 0 ? byApp : id.compareTo(other.id);
        }
    }

    /** The version of a list entry. Entries with equal versions have the same encoding. */
    record Version(long leaseId, long revision, boolean held, int weightUnit, boolean deleted) {}

    /**
     * Returns the entries sorted by name, without duplicate names. Weights are divided by 100 only if all weights of the application are
     * multiples of 100, which preserves their ratios.
     */
    static List<Listed> inOrder(Stream<InstanceView> instances) {
        List<Listed> all = new ArrayList<>();
        Map<String, String> apps = new HashMap<>();
        Set<String> finelyWeighted = new HashSet<>();
        instances.filter(Listed::canBeShown).forEach(view -> {
            InstanceKey key = view.instance().key();
            String app = apps.computeIfAbsent(key.service().service(), Name::appOf);
            all.add(new Listed(new Name(app, key.instanceId()), view, InstanceSpec.DEFAULT_WEIGHT, false));
            if (isFinelyWeighted(view)) {
                finelyWeighted.add(app);
            }
        });
        all.sort(Comparator.comparing(Listed::name)); // linear time, unless letter case changes the catalog's order
        return IntStream.range(0, all.size())
                .filter(i -> i == all.size() - 1 || all.get(i).name.compareTo(all.get(i + 1).name) != 0)
                .mapToObj(all::get)
                .map(listed -> finelyWeighted.contains(listed.name.app())
                        ? new Listed(listed.name, listed.view, 1, false)
                        : listed)
                .toList();
    }

    /** Returns the entries of {@link #inOrder}, keyed by name. */
    static SortedMap<Name, Listed> all(Stream<InstanceView> instances) {
        SortedMap<Name, Listed> all = new TreeMap<>();
        inOrder(instances).forEach(listed -> all.put(listed.name, listed));
        return all;
    }

    /**
     * Returns the instances that were listed before any of the changes, each in the state before its latest change and marked as deleted.
     * The changes must be ordered newest first.
     */
    static SortedMap<Name, Listed> before(List<Change> changes) {
        SortedMap<Name, Listed> former = new TreeMap<>();
        for (Change change : changes) {
            InstanceView before = change.before();
            if (before != null && canBeShown(before)) {
                former.computeIfAbsent(
                        Name.of(change.key()), name -> new Listed(name, before, InstanceSpec.DEFAULT_WEIGHT, true));
            }
        }
        return former;
    }

    static boolean isFinelyWeighted(@Nullable InstanceView view) {
        return view != null && view.instance().spec().weight() % InstanceSpec.DEFAULT_WEIGHT != 0;
    }

    static boolean canBeShown(InstanceView view) {
        return EurekaMapper.isOfEureka(view.instance())
                || !view.instance().spec().endpoints().isEmpty();
    }

    Instance instance() {
        return view.instance();
    }

    Version version() {
        return new Version(instance().leaseId(), instance().modifiedRevision(), view.held(), weightUnit, deleted);
    }

    EurekaStatus status() {
        if (view.answersAsHealthy()) {
            return EurekaStatus.UP;
        }
        boolean unknown = view.status() == EffectiveStatus.DOWN
                && EurekaMapper.isOfEureka(instance())
                && EurekaMapper.instance(instance()).status() == EurekaStatus.UNKNOWN;
        return unknown ? EurekaStatus.UNKNOWN : EurekaStatus.of(view.status());
    }

    /** Returns false if the instance is a copy replicated from a Eureka server. */
    boolean isOwn() {
        return !EurekaMapper.isCopy(instance());
    }

    boolean hasVip(String field, String vip) {
        return Vips.in(EurekaMapper.instance(instance()), field).anyMatch(vip::equals);
    }

    EurekaInstance shown() {
        EurekaInstance own = EurekaMapper.instance(instance());
        StatusOverride override = view.override();
        EurekaInstance shown = own.withStatus(
                status(),
                override == null
                        ? own.override()
                        : EurekaStatus.of(override.status().effective()));
        int weight = instance().spec().weight();
        return weightUnit != 1 && weight == EurekaMapper.weight(own)
                ? shown
                : shown.adding(Map.of("weight", Integer.toString(weight / weightUnit)));
    }

    ObjectNode json() {
        String change = instance().reason() == ChangeReason.REGISTERED ? "ADDED" : "MODIFIED";
        return shown().json().put("actionType", deleted ? "DELETED" : change); // the JSON tree is a private copy
    }
}
