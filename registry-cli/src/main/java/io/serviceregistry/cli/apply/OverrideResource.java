package io.serviceregistry.cli.apply;

import io.serviceregistry.client.OverrideRequest;
import io.serviceregistry.client.OverrideScope;
import io.serviceregistry.client.Rule;
import io.serviceregistry.client.StatusOverride;
import io.serviceregistry.client.Verb;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A status override. Only backups supply overrides, so they have no owner.
 *
 * @param nowMillis the current time, on the clock of the override's expiry time
 */
public record OverrideResource(StatusOverride override, long nowMillis) implements ManagedResource {

    private static final String ZONE = "zone:";

    @Override
    public ResourceId id() {
        OverrideScope scope = override.scope();
        String name;
        if (scope instanceof OverrideScope.OfInstance instance) {
            name = instance.key().service() + '/' + instance.key().instanceId();
        } else if (scope instanceof OverrideScope.OfService service) {
            name = service.service();
        } else {
            name = ZONE + ((OverrideScope.OfZone) scope).zone();
        }
        return new ResourceId(ResourceKind.OVERRIDE, scope.namespace(), name);
    }

    @Override
    public Map<String, Object> fields() {
        return Map.of(
                "status",
                override.status(),
                "reason",
                override.reason(),
                "owner",
                override.owner(),
                "expires",
                expires());
    }

    @Override
    public Rule requiredPermissions() {
        String name = id().name();
        return new Rule(Set.of(Verb.OPERATE), id().namespace(), name.startsWith(ZONE) ? "*" : name.split("/", 2)[0]);
    }

    @Override
    public Optional<String> findExclusion() {
        return expires() && override.expiresAtMillis() <= nowMillis ? Optional.of("it has expired") : Optional.empty();
    }

    OverrideRequest toRequest() {
        return new OverrideRequest(
                override.scope(),
                override.status(),
                override.reason(),
                override.owner(),
                expires() ? Duration.ofMillis(override.expiresAtMillis() - nowMillis) : null);
    }

    private boolean expires() {
        return override.expiresAtMillis() != 0;
    }
}
