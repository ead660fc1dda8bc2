package io.serviceregistry.node.protocol.eureka;

import io.serviceregistry.node.api.view.AuthorizedNamespaceView;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.protocol.eureka.EurekaApplicationSummaries.Summary;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry.Name;
import io.serviceregistry.node.protocol.eureka.model.EurekaVipIndex;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A read request of the Eureka API: the full list, the delta, a VIP, an application or an instance.
 *
 * @param app the application name, or empty for all applications
 * @param name the instance id or the VIP, if the kind of query has one
 */
record EurekaQuery(Kind kind, String app, String name) {
    /** How long a change stays in the delta. As on a Eureka server, this covers six fetches of a client. */
    static final long DELTA_RETENTION_MILLIS = 180_000;

    /** How much longer a change may stay in the delta, so that a delta response can be reused. */
    static final long DELTA_STEP_MILLIS = 10_000;

    enum Kind {
        ALL,
        DELTA,
        VIP,
        SECURE_VIP,
        APP,
        INSTANCE
    }

    /**
     * The result of a Eureka query.
     *
     * @param applications the requested application or those of the full list, which are encoded as a whole; otherwise empty
     * @param instances the instances of any other query
     * @param counts the number of instances per status that an up-to-date client has
     * @param revision the revision up to which the result is complete, or the sum of these revisions for several regions
     */
    record Result(
            List<SizedApplication> applications,
            Collection<EurekaListEntry> instances,
            EurekaStatusCounts counts,
            long revision) {
        /** Returns the {@code apps__hashcode}. */
        String hash() {
            return counts.hash();
        }

        /** Returns the result for this region and another one. Applications with the same name become adjacent. */
        Result plus(Result other) {
            EurekaStatusCounts sum = new EurekaStatusCounts();
            sum.add(counts);
            sum.add(other.counts);
            return new Result(
                    Stream.concat(applications.stream(), other.applications.stream())
                            .sorted(Comparator.comparing(
                                    app -> app.application().name()))
                            .toList(),
                    Stream.concat(instances.stream(), other.instances.stream()).toList(),
                    sum,
                    revision + other.revision);
        }
    }

    /** An application and its number of listed instances, which is at least one. */
    record SizedApplication(EurekaApplication application, int size) {}

    /** Returns a number that increases whenever the result of this query may change. {@code revision} is the sum over the regions. */
    long version(long revision, List<EurekaRegionView> regions) {
        long version = revision;
        for (EurekaRegionView from : regions) {
            version += kind == Kind.DELTA ? Math.floorDiv(from.sinceMillis(), DELTA_STEP_MILLIS) : 0;
        }
        return version;
    }

    /**
     * Returns the result in one region.
     *
     * @param candidates the applications to read, sorted by name. They must include all that can match
     */
    Result evaluate(
            EurekaRegionView from,
            List<EurekaApplication> candidates,
            EurekaVipIndex vips,
            EurekaApplicationSummaries summaries) {
        return switch (kind) {
            case ALL, APP -> applications(from, candidates, summaries);
            case DELTA -> delta(from, candidates, summaries);
            case VIP, SECURE_VIP, INSTANCE -> selection(from, candidates, vips, summaries);
        };
    }

    private static Result applications(
            EurekaRegionView from, List<EurekaApplication> candidates, EurekaApplicationSummaries summaries) {
        List<SizedApplication> nonEmpty = new ArrayList<>();
        EurekaStatusCounts counts = new EurekaStatusCounts();
        for (EurekaApplication application : candidates) {
            Summary summary = summaries.of(application, from.sinceMillis());
            counts.add(summary.counts());
            if (summary.size() > 0) {
                nonEmpty.add(new SizedApplication(application, summary.size()));
            }
        }
        return new Result(
                nonEmpty, List.of(), counts, from.view().from().state().revision());
    }

    private Result selection(
            EurekaRegionView from,
            List<EurekaApplication> candidates,
            EurekaVipIndex vips,
            EurekaApplicationSummaries summaries) {
        List<EurekaListEntry> matching = new ArrayList<>();
        for (EurekaApplication application : candidates) {
            Collection<InstanceView> found = kind == Kind.INSTANCE
                    ? application.find(name).map(List::of).orElse(List.of())
                    : withVip(application, vips);
            if (!found.isEmpty()) {
                EurekaApplicationIndex index = summaries.index(application);
                for (InstanceView view : found) {
                    EurekaListEntry listed = new EurekaListEntry(
                            Name.of(view.instance().key()), view, index.weightUnit(), false, from.region());
                    matching.add(
                            kind == Kind.INSTANCE && index.excludesPreserved() ? listed.expiredIfPreserved() : listed);
                }
            }
        }
        // A VIP can cover a part of an application, or several applications.
        if (kind != Kind.INSTANCE
                && matching.stream().anyMatch(listed -> listed.view().isKnownAlive())) {
            matching.replaceAll(EurekaListEntry::expiredIfPreserved);
        }
        long revision = from.view().from().state().revision();
        return new Result(List.of(), matching, EurekaStatusCounts.of(matching), revision);
    }

    private Collection<InstanceView> withVip(EurekaApplication application, EurekaVipIndex vips) {
        EurekaVipIndex.Vip vip = new EurekaVipIndex.Vip(name, kind == Kind.SECURE_VIP);
        SortedMap<String, InstanceView> byId = new TreeMap<>();
        for (EurekaApplication.ServiceVersion version : application.versions()) {
            for (String id : vips.instanceIds(vip, version.service(), version, application.view())) {
                application
                        .find(id)
                        .filter(listed -> listed.instance().key().service().equals(version.service()))
                        .ifPresent(listed -> byId.put(id, listed));
            }
        }
        return byId.values();
    }

    /**
     * Computes the delta. Additions, updates and the hash code are read from the state, so every node has them. Removals come from the
     * change history, which a node lacks after loading a snapshot. A client that misses a removal detects the hash code mismatch and
     * fetches the full list.
     */
    private static Result delta(
            EurekaRegionView from, List<EurekaApplication> all, EurekaApplicationSummaries summaries) {
        long sinceMillis = from.sinceMillis();
        AuthorizedNamespaceView.RecentChanges recent = from.view().changesSince(sinceMillis);
        SortedMap<Name, EurekaListEntry> delta = EurekaListEntry.previousVersions(recent.changes());
        Set<String> reweighted = recent.changes().stream()
                .filter(change ->
                        EurekaListEntry.weightMisfits(change.before()) != EurekaListEntry.weightMisfits(change.after()))
                .map(change -> Name.of(change.key()).app())
                .collect(Collectors.toSet());
        Map<String, Set<String>> changedIds = delta.keySet().stream()
                .collect(Collectors.groupingBy(Name::app, Collectors.mapping(Name::id, Collectors.toSet())));
        EurekaStatusCounts counts = new EurekaStatusCounts();
        for (EurekaApplication app : all) {
            Summary summary = summaries.of(app, sinceMillis);
            counts.add(summary.counts());
            changed(app, summary, changedIds.getOrDefault(app.name(), Set.of()), sinceMillis)
                    .forEach(listed -> delta.put(listed.name(), listed));
            if (reweighted.contains(app.name())) {
                app.instances().forEach(listed -> delta.put(listed.name(), listed));
            }
        }
        delta.replaceAll((name, listed) -> listed.in(from.region()));
        // The history of a mirror ends at its last change, which can stay behind the revision of its view.
        AuthorizedReadView read = from.view().from();
        return new Result(
                List.of(),
                delta.values(),
                counts,
                read.origin().isLocal() ? recent.revision() : read.state().revision());
    }

    /** Returns the application's instances that were changed since the given registry time, or whose ids are in {@code changedIds}. */
    private static List<EurekaListEntry> changed(
            EurekaApplication app, Summary summary, Set<String> changedIds, long sinceMillis) {
        Set<String> ids = new HashSet<>(changedIds);
        for (EurekaApplicationIndex.ModifiedInstance instance : summary.recent()) {
            if (instance.atMillis() >= sinceMillis) {
                ids.add(instance.id());
            }
        }
        if (!ids.isEmpty()) { // any change can decide whether the preserved instances receive traffic
            summary.preserved().forEach(instance -> ids.add(instance.id()));
        }
        List<EurekaListEntry> changed = new ArrayList<>(ids.size());
        for (String id : ids) {
            app.find(id)
                    .map(found -> new EurekaListEntry(
                            new Name(app.name(), id), found, summary.weightUnit(), false, app.region()))
                    .ifPresent(
                            listed -> changed.add(summary.excludesPreserved() ? listed.expiredIfPreserved() : listed));
        }
        return changed;
    }
}
