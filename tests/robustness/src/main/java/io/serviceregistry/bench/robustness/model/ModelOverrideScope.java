package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.InstanceGroupRecord;
import io.serviceregistry.proto.log.v1.InstanceKey;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.WideScope;
import java.net.URI;
import java.util.Comparator;

/**
 * The target of a status override: an instance, a service, a zone or a group.
 *
 * @param name the service or zone name
 * @param id the instance id, or empty for another kind
 * @param group the default instance for another kind
 */
record ModelOverrideScope(Kind kind, String namespace, String name, String id, InstanceGroupRecord group)
        implements Comparable<ModelOverrideScope> {
    /** The kinds of override scope, from narrowest to widest. */
    enum Kind {
        INSTANCE,
        SERVICE,
        ZONE,
        GROUP
    }

    private static final Comparator<ModelOverrideScope> ORDER = Comparator.comparing(ModelOverrideScope::kind)
            .thenComparing(ModelOverrideScope::namespace)
            .thenComparing(ModelOverrideScope::name)
            .thenComparing(ModelOverrideScope::id)
            .thenComparing(scope -> scope.group.getHost())
            .thenComparing(scope -> scope.group.getZone())
            .thenComparing(scope -> scope.group.getSelector());

    ModelOverrideScope(Kind kind, String namespace, String name, String id) {
        this(kind, namespace, name, id, InstanceGroupRecord.getDefaultInstance());
    }

    static ModelOverrideScope of(InstanceKey key) {
        return new ModelOverrideScope(Kind.INSTANCE, key.getNamespace(), key.getService(), key.getInstanceId());
    }

    static ModelOverrideScope of(WideScope scope) {
        if (scope.hasGroup()) {
            return new ModelOverrideScope(
                    Kind.GROUP,
                    scope.getGroup().getNamespace(),
                    scope.getGroup().getService(),
                    "",
                    scope.getGroup());
        }
        var service = scope.getService();
        var zone = scope.getZone();
        return scope.hasService()
                ? new ModelOverrideScope(Kind.SERVICE, service.getNamespace(), service.getService(), "")
                : new ModelOverrideScope(Kind.ZONE, zone.getNamespace(), zone.getZone(), "");
    }

    boolean isWide() {
        return kind != Kind.INSTANCE;
    }

    boolean covers(InstanceSpec spec) {
        InstanceKey key = spec.getKey();
        String zone = spec.getZone();
        return (namespace.equals(key.getNamespace())
                        || (kind == Kind.GROUP
                                && namespace.equals("*")
                                && !key.getNamespace().startsWith("_consul.")))
                && switch (kind) {
                    case INSTANCE -> name.equals(key.getService()) && id.equals(key.getInstanceId());
                    case SERVICE -> name.equals(key.getService());
                    case ZONE -> !zone.isEmpty() && name.equals(zone); // an empty zone matches no scope
                    case GROUP ->
                        (name.isEmpty() || name.equals(key.getService()))
                                && (group.getZone().isEmpty() || group.getZone().equals(zone))
                                && (group.getHost().isEmpty() || isOnHost(spec))
                                && WeightModel.matches(group.getSelector(), spec);
                };
    }

    /** The model knows only IPv4 addresses and names without a final dot. */
    private boolean isOnHost(InstanceSpec spec) {
        return spec.getEndpointsList().stream()
                .anyMatch(endpoint -> !endpoint.getName().startsWith("check-")
                        && group.getHost()
                                .equalsIgnoreCase(URI.create(endpoint.getUri()).getHost()));
    }

    @Override
    public int compareTo(ModelOverrideScope other) {
        return ORDER.compare(this, other);
    }
}
