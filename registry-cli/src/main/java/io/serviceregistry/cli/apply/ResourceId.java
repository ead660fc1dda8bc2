package io.serviceregistry.cli.apply;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import java.util.Comparator;

/**
 * The identity of a resource.
 *
 * @param namespace empty for a grant or a quota
 * @param name a key, {@code SERVICE/ID}, a principal, or the namespace of a quota; for an override also {@code SERVICE} or {@code zone:ZONE}
 */
public record ResourceId(ResourceKind kind, String namespace, String name) implements Comparable<ResourceId> {

    private static final Comparator<ResourceId> ORDER = Comparator.comparing(ResourceId::kind)
            .thenComparing(ResourceId::namespace)
            .thenComparing(ResourceId::name);

    public ObjectNode toJson() {
        return WriteResultJson.empty()
                .put("kind", kind.toString())
                .put("namespace", namespace.isEmpty() ? null : namespace)
                .put("name", name);
    }

    @Override
    public int compareTo(ResourceId other) {
        return ORDER.compare(this, other);
    }

    @Override
    public String toString() {
        return kind + " " + (namespace.isEmpty() ? name : namespace + '/' + name);
    }
}
