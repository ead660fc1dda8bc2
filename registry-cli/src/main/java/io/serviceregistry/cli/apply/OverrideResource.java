package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.output.ListedOverrides;
import io.serviceregistry.client.Drain;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A status override. Only backups supply overrides, so they have no owner.
 *
 * @param override the request that restores the override, without its lifetime
 * @param expiresAtMillis the registry time at which the override expires, or 0 if it never does
 * @param nowMillis the current time, on the clock of the override's expiry time
 * @param whileOccupied true if the override has a host's default lifetime, which counts from when its last instance has left
 */
public record OverrideResource(Drain override, long expiresAtMillis, long nowMillis, boolean whileOccupied)
        implements ManagedResource {

    /** Returns a stored override. Time 0 makes two reads of it equal, and the cluster itself removes expired overrides. */
    static OverrideResource of(io.serviceregistry.proto.v1.Override stored) {
        Drain override = new Drain(
                ListedOverrides.selection(stored),
                ListedOverrides.status(stored),
                stored.getReason(),
                stored.getOwner(),
                null,
                ListedOverrides.exceptServices(stored),
                false);
        return new OverrideResource(override, stored.getExpiresAtMillis(), 0, false);
    }

    @Override
    public ResourceId id() {
        InstanceSelection scope = override.selection();
        String filters = Stream.of("zone:" + scope.zone(), "host:" + scope.host())
                .filter(each -> !each.endsWith(":"))
                .collect(Collectors.joining(" "));
        String instances = (scope.instanceId()
                        + filters
                        + (scope.selector().isEmpty() ? "" : " * where " + scope.selector()))
                .strip();
        String name = scope.service() + (scope.service().isEmpty() || instances.isEmpty() ? "" : "/") + instances;
        return new ResourceId(ResourceKind.OVERRIDE, scope.namespace(), name);
    }

    @Override
    public Map<String, Object> fields() {
        Map<String, Object> fields = new HashMap<>(Map.of(
                "status",
                override.status(),
                "reason",
                override.reason(),
                "owner",
                override.owner(),
                "expires",
                expires()));
        if (!override.exceptServices().isEmpty()) {
            fields.put("except", override.exceptServices());
        }
        return fields;
    }

    @Override
    public Rule requiredPermissions() {
        String service = override.selection().service();
        return Rules.of(Set.of(Verb.VERB_OPERATE), id().namespace(), service.isEmpty() ? "*" : service);
    }

    @Override
    public Optional<String> findExclusion() {
        return expires() && expiresAtMillis <= nowMillis ? Optional.of("it has expired") : Optional.empty();
    }

    void writeTo(RegistryClient client) {
        client.drain(override.withExpiresAfter(
                whileOccupied ? null : Duration.ofMillis(expires() ? expiresAtMillis - nowMillis : 0)));
    }

    private boolean expires() {
        return expiresAtMillis != 0;
    }
}
