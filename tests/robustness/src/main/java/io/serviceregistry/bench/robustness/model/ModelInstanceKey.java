package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.InstanceKey;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import java.util.Comparator;

/** The identity of an instance in the model: its service and its instance id. */
public record ModelInstanceKey(ModelServiceKey service, String id) implements Comparable<ModelInstanceKey> {
    private static final String DEFAULT_NAMESPACE = "default";
    private static final Comparator<ModelInstanceKey> ORDER =
            Comparator.comparing(ModelInstanceKey::service).thenComparing(ModelInstanceKey::id);

    static ModelInstanceKey of(InstanceRecord instance) {
        return of(instance.getSpec().getKey());
    }

    public static ModelInstanceKey of(InstanceKey key) {
        return new ModelInstanceKey(new ModelServiceKey(key.getNamespace(), key.getService()), key.getInstanceId());
    }

    /** Converts an instance key of the public API, where an empty namespace means the default namespace. */
    public static ModelInstanceKey of(io.serviceregistry.proto.v1.InstanceKey key) {
        return new ModelInstanceKey(ofService(key.getNamespace(), key.getService()), key.getInstanceId());
    }

    /** Returns the service name for a client request, where an empty namespace means the default namespace. */
    public static ModelServiceKey ofService(String namespace, String service) {
        return new ModelServiceKey(namespace.isEmpty() ? DEFAULT_NAMESPACE : namespace, service);
    }

    public io.serviceregistry.proto.v1.InstanceKey toKey() {
        return io.serviceregistry.proto.v1.InstanceKey.newBuilder()
                .setNamespace(service.namespace())
                .setService(service.service())
                .setInstanceId(id)
                .build();
    }

    @Override
    public int compareTo(ModelInstanceKey other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return service.toString() + '/' + id;
    }
}
