package io.serviceregistry.node.eureka;

import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.eureka.Summaries.Summary;
import io.serviceregistry.node.service.NamespaceView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * A read request of the Eureka API: the full list, the delta, a VIP, an application or an instance.
 *
 * @param app the application name, or empty for all applications
 * @param name the instance id or the VIP, if the kind of query has one
 */
record Question(Kind kind, String app, String name) {
    /** How long a change stays in the delta. As on a Eureka server, this covers six fetches of a client. */
    static final long DELTA_MILLIS = 180_000;

    /** How much longer a change may stay in the delta, so that a delta response can be reused. */
    private static final long DELTA_STEP_MILLIS = 10_000;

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
     * @param applications the applications of the full list, which are encoded as a whole; empty for other queries
     * @param instances the instances of any other query
     * @param hash the {@code apps__hashcode}: the number of instances per status that an up-to-date client has
     * @param revision the revision up to which the result is complete
     */
    record Found(List<Sized> applications, Collection<Listed> instances, String hash, long revision) {}

    /** An application and its number of listed instances, which is at least one. */
    record Sized(Application application, int size) {}

    /** Returns a number that increases whenever the result of this query may change. */
    long version(long revision, long timeMillis) {
        return revision + (kind == Kind.DELTA ? timeMillis / DELTA_STEP_MILLIS : 0);
    }

    Found find(NamespaceView view, Vips vips, Summaries summaries) {
        long sinceMillis = view.from().state().timeMillis() - DELTA_MILLIS;
        return switch (kind) {
            case ALL -> all(view, summaries, sinceMillis);
            case DELTA -> delta(view, summaries, sinceMillis);
            case VIP, SECURE_VIP, APP, INSTANCE -> selection(view, vips);
        };
    }

    private static Found all(NamespaceView view, Summaries summaries, long sinceMillis) {
        List<Sized> shown = new ArrayList<>();
        StatusCounts counts = new StatusCounts();
        for (Application app : Application.all(view)) {
            Summary summary = summaries.of(app, sinceMillis);
            counts.add(summary.counts());
            if (summary.size() > 0) {
                shown.add(new Sized(app, summary.size()));
            }
        }
        return new Found(shown, List.of(), counts.hash(), view.from().state().revision());
    }

    private Found selection(NamespaceView view, Vips vips) {
        Set<String> apps = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        view.forEachService((service, revision) -> {
            if (concerns(service, revision, view.from().view(), vips)) {
                apps.add(service.service());
            }
        });
        List<Listed> wanted = Listed.inOrder(view.instances(apps::contains)).stream()
                .filter(this::wants)
                .toList();
        return new Found(
                List.of(),
                wanted,
                StatusCounts.of(wanted).hash(),
                view.from().state().revision());
    }

    private boolean concerns(ServiceKey service, long revision, CatalogView view, Vips vips) {
        boolean named = app.isEmpty() || service.service().equalsIgnoreCase(app);
        return switch (kind) {
            case ALL, DELTA, APP -> named;
            case VIP, SECURE_VIP -> vips.of(service, revision, view).contains(name);
            case INSTANCE -> named && view.find(new InstanceKey(service, name)).isPresent();
        };
    }

    private boolean wants(Listed listed) {
        return switch (kind) {
            case ALL, DELTA, APP -> true;
            case VIP -> listed.hasVip("vipAddress", name);
            case SECURE_VIP -> listed.hasVip("secureVipAddress", name);
            case INSTANCE -> listed.name().id().equals(name);
        };
    }

    /**
     * Computes the delta. Additions, updates and the hash code are read from the state, so every node has them. Removals come from the
     * change history, which a node lacks after loading a snapshot. A client that misses a removal detects the hash code mismatch and
     * fetches the full list.
     */
    private static Found delta(NamespaceView view, Summaries summaries, long sinceMillis) {
        NamespaceView.Recent recent = view.changesSince(sinceMillis);
        SortedMap<Listed.Name, Listed> delta = Listed.before(recent.changes());
        Set<String> reweighted = recent.changes().stream()
                .filter(change -> Listed.isFinelyWeighted(change.before()) != Listed.isFinelyWeighted(change.after()))
                .map(change -> Listed.Name.of(change.key()).app())
                .collect(Collectors.toSet());
        Map<String, Set<String>> changedIds = delta.keySet().stream()
                .collect(Collectors.groupingBy(
                        Listed.Name::app, Collectors.mapping(Listed.Name::id, Collectors.toSet())));
        StatusCounts counts = new StatusCounts();
        for (Application app : Application.all(view)) {
            Summary summary = summaries.of(app, sinceMillis);
            counts.add(summary.counts());
            List<Listed> current = reweighted.contains(app.name())
                    ? app.instances()
                    : changed(app, summary, changedIds.getOrDefault(app.name(), Set.of()), sinceMillis);
            current.forEach(listed -> delta.put(listed.name(), listed));
        }
        return new Found(List.of(), delta.values(), counts.hash(), recent.revision());
    }

    /** Returns the application's instances that were changed since the given registry time, or whose ids are in {@code changedIds}. */
    private static List<Listed> changed(Application app, Summary summary, Set<String> changedIds, long sinceMillis) {
        Set<String> ids = new HashSet<>(changedIds);
        for (Summaries.Modified instance : summary.recent()) {
            if (instance.atMillis() >= sinceMillis) {
                ids.add(instance.id());
            }
        }
        List<Listed> changed = new ArrayList<>(ids.size());
        for (String id : ids) {
            app.find(id)
                    .ifPresent(found -> changed.add(
                            new Listed(new Listed.Name(app.name(), id), found, summary.weightUnit(), false)));
        }
        return changed;
    }
}
