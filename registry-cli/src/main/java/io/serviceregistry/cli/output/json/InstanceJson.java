package io.serviceregistry.cli.output.json;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Probe;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Formats an instance as JSON for {@code discover} and {@code instance}. Every key is always present, and unknown values are null. */
public final class InstanceJson {
    private InstanceJson() {}

    public static ObjectNode of(Instance instance) {
        InstanceSpec spec = instance.spec();
        ObjectNode json = WriteResultJson.empty();
        json.put("instance_id", spec.key().instanceId());
        json.put("namespace", spec.key().namespace());
        json.put("service", spec.key().service());
        json.put("status", instance.status().name());
        json.put("reported_status", spec.status().name());
        json.put("healthy", instance.healthy());
        json.put("held", instance.held());
        json.set("override", StatusOverrideJson.of(instance.override()));
        ArrayNode endpoints = json.putArray("endpoints");
        spec.endpoints()
                .forEach(each -> endpoints.addObject().put("name", each.name()).put("uri", each.uri()));
        json.put("zone", spec.zone());
        json.put("weight", spec.weight());
        spec.tags().forEach(json.putArray("tags")::add);
        spec.exclusiveTags().forEach(json.putArray("exclusive_tags")::add);
        spec.withheldTags().forEach(json.putArray("withheld_tags")::add);
        spec.metadata().forEach(json.putObject("metadata")::put);
        json.set("checks", checks(spec));
        json.put("lease_id", instance.leaseId());
        putMillis(json, "ttl_millis", spec.lease().ttl());
        putMillis(json, "remove_after_millis", spec.lease().removeAfter());
        putMillis(json, "lease_remaining_millis", instance.leaseRemaining());
        json.put("renewals", instance.renewals());
        json.put("lapses", instance.lapses());
        json.put("reason", instance.reason().name());
        json.put("registered_revision", instance.registeredRevision());
        json.put("modified_revision", instance.modifiedRevision());
        json.put("registered_at_millis", instance.registeredAtMillis());
        json.put("modified_at_millis", instance.modifiedAtMillis());
        return json;
    }

    public static ArrayNode checks(InstanceSpec spec) {
        ArrayNode checks = JsonNodeFactory.instance.arrayNode();
        for (Check check : spec.checks()) {
            ObjectNode json = checks.addObject()
                    .put("name", check.name())
                    .put("status", check.status().name())
                    .put("output", check.output())
                    .put("since_millis", check.sinceMillis() == 0 ? null : check.sinceMillis());
            putMillis(json, "remove_after_millis", check.removeAfter());
            json.set("probe", check.probe() == null ? json.nullNode() : probe(check.probe()));
        }
        return checks;
    }

    private static ObjectNode probe(Probe probe) {
        ObjectNode json = WriteResultJson.empty()
                .put("kind", probe.kind().name())
                .put("endpoint", probe.endpoint())
                .put("path", probe.path())
                .put("method", probe.method());
        probe.headers().forEach(json.putObject("headers")::put);
        probe.statuses().forEach(json.putArray("statuses")::add);
        return json.put("body_contains", probe.bodyContains())
                .put("skip_verify", probe.skipVerify())
                .put("interval_millis", probe.interval().toMillis())
                .put("timeout_millis", probe.timeout().toMillis())
                .put("successes", probe.successes())
                .put("failures", probe.failures());
    }

    private static void putMillis(ObjectNode json, String key, @Nullable Duration duration) {
        json.put(key, duration == null ? null : duration.toMillis());
    }
}
