package io.serviceregistry.client.internal;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import org.jspecify.annotations.Nullable;

/** The namespace of a client, which it gives to the keys and queries whose namespace is empty. */
public record DefaultNamespace(String name) {

    public static final String VARIABLE = "REGISTRY_NAMESPACE";

    public DefaultNamespace {
        if (!name.matches("[A-Za-z0-9._-]{1,255}")) {
            throw new IllegalArgumentException("namespace: '" + name + "' (expected: 1 to 255 of A-Z a-z 0-9 . _ -)");
        }
    }

    /**
     * Returns the namespace for a value of {@link #VARIABLE}, which is null if it is unset. A blank value was meant to name a namespace.
     */
    public static DefaultNamespace ofVariable(@Nullable String value) {
        try {
            return new DefaultNamespace(value == null ? InstanceKey.DEFAULT_NAMESPACE : value.strip());
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(VARIABLE + ": " + e.getMessage(), e);
        }
    }

    public String resolve(String namespace) {
        return namespace.isEmpty() ? name : namespace;
    }

    public InstanceKey resolve(InstanceKey key) {
        return new InstanceKey(resolve(key.namespace()), key.service(), key.instanceId());
    }

    public InstanceSpec resolve(InstanceSpec spec) {
        InstanceKey key = resolve(spec.key());
        return !spec.key().namespace().isEmpty()
                ? spec
                : new InstanceSpec(
                        key,
                        spec.endpoints(),
                        spec.metadata(),
                        spec.tags(),
                        spec.zone(),
                        spec.weight(),
                        spec.status(),
                        spec.checks(),
                        spec.lease(),
                        spec.exclusiveTags(),
                        spec.withheldTags());
    }
}
