package io.serviceregistry.node.eureka;

import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.service.NamespaceView;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What a reader asks for.
 *
 * @param app empty for all
 * @param name the instance's id or the VIP, where the kind has one
 */
record Question(Kind kind, String app, String name) {
    /** How long a change stays in the delta, as at a Eureka server: six fetches of a client. */
    static final long DELTA_MILLIS = 180_000;

    /** How much longer it may stay, so that a delta can be given more than once. */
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
     * What is answered.
     *
     * @param hash how many instances of each status a client has when it is up to date
     * @param revision the answer is whole up to this one
     */
    record Found(Collection<Listed> instances, String hash, long revision) {}

    /** Grows whenever the answer may change. */
    long version(long revision, long timeMillis) {
        return revision + (kind == Kind.DELTA ? timeMillis / DELTA_STEP_MILLIS : 0);
    }

    Found find(NamespaceView view, Vips vips) {
        Set<String> apps = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        view.forEachService((service, revision) -> {
            if (concerns(service, revision, view.from().view(), vips)) {
                apps.add(service.service());
            }
        });
        List<Listed> all = Listed.inOrder(view.instances(apps::contains));
        if (kind == Kind.DELTA) {
            return delta(view, all);
        }
        List<Listed> wanted = all.stream().filter(this::wants).toList();
        return new Found(wanted, hash(wanted), view.from().state().revision());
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
     * What has come or changed is read from the state, like the hash, so any node knows it. Removals are in the history, which a node
     * lacks after a snapshot. A client that misses one has an instance too many for the hash, and fetches everything.
     */
    private static Found delta(NamespaceView view, List<Listed> all) {
        long sinceMillis = view.from().state().timeMillis() - DELTA_MILLIS;
        NamespaceView.Recent recent = view.changesSince(sinceMillis);
        SortedMap<Listed.Name, Listed> delta = Listed.before(recent.changes());
        Set<String> reweighted = recent.changes().stream()
                .filter(change -> Listed.isFinelyWeighted(change.before()) != Listed.isFinelyWeighted(change.after()))
                .map(change -> Listed.Name.of(change.key()).app())
                .collect(Collectors.toSet());
        all.forEach(listed -> {
            Listed.Name name = listed.name();
            if (listed.instance().modifiedAtMillis() >= sinceMillis
                    || delta.containsKey(name)
                    || reweighted.contains(name.app())) {
                delta.put(name, listed);
            }
        });
        return new Found(delta.values(), hash(all), recent.revision());
    }

    private static String hash(Collection<Listed> instances) {
        Map<EurekaStatus, Integer> counts = new EnumMap<>(EurekaStatus.class);
        instances.forEach(listed -> counts.merge(listed.status(), 1, Integer::sum));
        StringBuilder hash = new StringBuilder();
        counts.forEach(
                (status, count) -> hash.append(status).append('_').append(count).append('_'));
        return hash.toString();
    }
}
