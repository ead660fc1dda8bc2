package io.serviceregistry.cli.apply;

import io.serviceregistry.client.Drain;
import io.serviceregistry.client.DrainPage;
import io.serviceregistry.client.InstanceSelection;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.Rule;
import io.serviceregistry.client.Verb;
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
 * @param nowMillis the current time, on the clock of the override's expiry time
 */
public record OverrideResource(DrainPage.Entry override, long nowMillis) implements ManagedResource {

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
        return new Rule(Set.of(Verb.OPERATE), id().namespace(), service.isEmpty() ? "*" : service);
    }

    @Override
    public Optional<String> findExclusion() {
        return expires() && override.expiresAtMillis() <= nowMillis ? Optional.of("it has expired") : Optional.empty();
    }

    void writeTo(RegistryClient client) {
        Drain drain = new Drain(
                override.selection(),
                override.status(),
                override.reason(),
                override.owner(),
                Duration.ofMillis(expires() ? override.expiresAtMillis() - nowMillis : 0),
                override.exceptServices(),
                false);
        drain.findOverrideRequest().ifPresentOrElse(client::setOverride, () -> client.drain(drain));
    }

    private boolean expires() {
        return override.expiresAtMillis() != 0;
    }
}
