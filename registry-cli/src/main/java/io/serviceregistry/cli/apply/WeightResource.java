package io.serviceregistry.cli.apply;

import io.serviceregistry.client.Rule;
import io.serviceregistry.client.Verb;
import io.serviceregistry.client.WeightOverride;
import io.serviceregistry.client.WeightOverrideRequest;
import io.serviceregistry.client.WeightScope;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A weight override. Only backups supply overrides, so they have no owner.
 *
 * @param nowMillis the current time, on the clock of the override's expiry time
 */
public record WeightResource(WeightOverride override, long nowMillis) implements ManagedResource {
    @Override
    public ResourceId id() {
        WeightScope scope = override.scope();
        String instances = scope.selector().isEmpty() ? scope.instanceId() : "* where " + scope.selector();
        return new ResourceId(
                ResourceKind.WEIGHT, scope.namespace(), scope.service() + (instances.isEmpty() ? "" : '/' + instances));
    }

    @Override
    public Map<String, Object> fields() {
        return Map.of(
                "weight",
                override.weight(),
                "reason",
                override.reason(),
                "owner",
                override.owner(),
                "expires",
                expires());
    }

    @Override
    public Rule requiredPermissions() {
        return new Rule(
                Set.of(Verb.OPERATE),
                override.scope().namespace(),
                override.scope().service());
    }

    @Override
    public Optional<String> findExclusion() {
        return expires() && override.expiresAtMillis() <= nowMillis ? Optional.of("it has expired") : Optional.empty();
    }

    WeightOverrideRequest toRequest() {
        return new WeightOverrideRequest(
                override.scope(),
                override.weight(),
                override.reason(),
                override.owner(),
                expires() ? Duration.ofMillis(override.expiresAtMillis() - nowMillis) : null);
    }

    private boolean expires() {
        return override.expiresAtMillis() != 0;
    }
}
