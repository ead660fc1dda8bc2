package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.InstanceSpec;
import java.time.Duration;

/** Builds the JSON output of commands that modify the registry. */
public final class WriteResultJson {
    private WriteResultJson() {}

    /** Returns the output of {@code register}. */
    public static ObjectNode registered(InstanceSpec spec, long leaseId, long revision) {
        Duration ttl = spec.lease().ttl();
        return of(spec.key())
                .put("lease_id", leaseId)
                .put("revision", revision)
                .put("ttl_millis", ttl == null ? null : ttl.toMillis());
    }

    /** Returns an object that identifies the modified instance. The caller adds the result fields. */
    public static ObjectNode of(InstanceKey key) {
        return empty().put("namespace", key.namespace())
                .put("service", key.service())
                .put("instance_id", key.instanceId());
    }

    /** Returns an object that identifies the modified instance, service or zone. The caller adds the result fields. */
    public static ObjectNode of(InstanceSelection scope) {
        ObjectNode json = StatusOverrideJson.scope(scope);
        json.remove("kind"); // implied by the remaining keys
        return json;
    }

    public static ObjectNode empty() {
        return JsonNodeFactory.instance.objectNode();
    }
}
