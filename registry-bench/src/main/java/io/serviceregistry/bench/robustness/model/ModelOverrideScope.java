package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.InstanceKey;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.WideScope;
import java.util.Comparator;

/**
 * The target of a status override: an instance, a service or a zone.
 *
 * @param name the service or zone name
 * @param id the instance id, or empty for a service or zone
 */
record ModelOverrideScope(Kind kind, String namespace, String name, String id)
        implements Comparable<ModelOverrideScope> {
    /** The kinds of override scope, from narrowest to widest. */
    enum Kind {
        INSTANCE,
        SERVICE,
        ZONE
    }

    private static final Comparator<ModelOverrideScope> ORDER = Comparator.comparing(ModelOverrideScope::kind)
            .thenComparing(ModelOverrideScope::namespace)
            .thenComparing(ModelOverrideScope::name)
            .thenComparing(ModelOverrideScope::id);

    static ModelOverrideScope of(InstanceKey key) {
        return new ModelOverrideScope(Kind.INSTANCE, key.getNamespace(), key.getService(), key.getInstanceId());
    }

    static ModelOverrideScope of(WideScope scope) {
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
        return namespace.equals(key.getNamespace())
                && switch (kind) {
                    case INSTANCE -> name.equals(key.getService()) && id.equals(key.getInstanceId());
                    case SERVICE -> name.equals(key.getService());
                    case ZONE -> !zone.isEmpty() && name.equals(zone); // an empty zone matches no scope
                };
    }

    @Override
    public int compareTo(ModelOverrideScope other) {
        return ORDER.compare(this, other);
    }
}
