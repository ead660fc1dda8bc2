package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.NameRecord;
import java.util.Comparator;

/** The name of a lock, session or key in the model, with its namespace. */
public record ModelName(String namespace, String name) implements Comparable<ModelName> {
    private static final Comparator<ModelName> ORDER =
            Comparator.comparing(ModelName::namespace).thenComparing(ModelName::name);

    public static ModelName of(NameRecord record) {
        return new ModelName(record.getNamespace(), record.getName());
    }

    /** Returns the name in a client request, where an empty namespace means the default namespace. */
    public static ModelName ofRequest(String namespace, String name) {
        return new ModelName(ModelInstanceKey.ofService(namespace, "").namespace(), name);
    }

    NameRecord toRecord() {
        return NameRecord.newBuilder().setNamespace(namespace).setName(name).build();
    }

    boolean startsWith(ModelName prefix) {
        return namespace.equals(prefix.namespace) && name.startsWith(prefix.name);
    }

    @Override
    public int compareTo(ModelName other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return namespace + '/' + name;
    }
}
