package io.serviceregistry.cli.apply;

import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.TrafficShift;
import io.serviceregistry.client.WeightOverride;
import io.serviceregistry.client.WeightOverrideRequest;
import io.serviceregistry.client.WeightScope;
import io.serviceregistry.client.internal.admin.Rules;
import io.serviceregistry.proto.v1.Rule;
import io.serviceregistry.proto.v1.Verb;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.Set;

/**
 * A weight override. Only backups supply overrides, so they have no owner.
 *
 * @param nowMillis the current time, on the clock of the override's expiry time
 */
public record WeightResource(WeightOverride override, OptionalDouble sharePercent, long nowMillis)
        implements ManagedResource {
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
                sharePercent.isPresent() ? "share" : "weight",
                sharePercent.isPresent() ? (Object) sharePercent.getAsDouble() : override.weight(),
                "reason",
                override.reason(),
                "owner",
                override.owner(),
                "expires",
                expires());
    }

    @Override
    public Rule requiredPermissions() {
        return Rules.of(
                Set.of(Verb.VERB_OPERATE),
                override.scope().namespace(),
                override.scope().service());
    }

    @Override
    public Optional<String> findExclusion() {
        return expires() && override.expiresAtMillis() <= nowMillis ? Optional.of("it has expired") : Optional.empty();
    }

    void writeTo(RegistryClient client) {
        Duration lifetime = Duration.ofMillis(expires() ? override.expiresAtMillis() - nowMillis : 0);
        if (sharePercent.isPresent()) {
            client.shiftTraffic(new TrafficShift(
                    override.scope(), 0, sharePercent, override.reason(), override.owner(), lifetime, false));
        } else {
            client.setWeightOverride(new WeightOverrideRequest(
                    override.scope(),
                    override.weight(),
                    override.reason(),
                    override.owner(),
                    expires() ? lifetime : null));
        }
    }

    private boolean expires() {
        return override.expiresAtMillis() != 0;
    }
}
