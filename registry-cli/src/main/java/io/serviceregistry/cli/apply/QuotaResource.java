package io.serviceregistry.cli.apply;

import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.internal.SizeSyntax;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The quota of a namespace, in which 0 means no limit. It has no place for a mark, so it has no owner. */
public record QuotaResource(String namespace, long maxInstances, long maxBytes) implements ManagedResource {

    /** The highest value that the registry accepts for either limit. */
    public static final long MAX_LIMIT = 1L << 40;

    @Override
    public ResourceId id() {
        return new ResourceId(ResourceKind.QUOTA, "", namespace);
    }

    /** Returns the limits, as a file has them. */
    @Override
    public Map<String, Object> fields() {
        Map<String, Object> fields = new TreeMap<>();
        if (maxInstances > 0) {
            fields.put("max-instances", maxInstances);
        }
        if (maxBytes > 0) {
            fields.put("max-size", SizeSyntax.format(maxBytes));
        }
        return fields;
    }

    @Override
    public Rule requiredPermissions() {
        return Rules.of(Set.of(Verb.VERB_OPERATE), "*", "*");
    }
}
