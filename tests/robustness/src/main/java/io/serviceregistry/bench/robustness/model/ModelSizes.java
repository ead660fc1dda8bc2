package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.Check;
import io.serviceregistry.proto.log.v1.GrantRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.log.v1.KeyValueRecord;
import io.serviceregistry.proto.log.v1.LapseRecord;
import io.serviceregistry.proto.log.v1.MetadataEntry;
import io.serviceregistry.proto.log.v1.NameRecord;
import io.serviceregistry.proto.log.v1.OpenSession;
import io.serviceregistry.proto.log.v1.Probe;
import io.serviceregistry.proto.log.v1.WeightOverrideRecord;
import java.util.List;
import java.util.regex.Pattern;

/** The size of each stored row, as specified in docs/internals/model.md. */
final class ModelSizes {
    private static final Pattern QUOTED = Pattern.compile("\"((?:[^\"\\\\]++|\\\\.)*+)\"", Pattern.DOTALL);

    private ModelSizes() {}

    static long text(String... texts) {
        long bytes = 0;
        for (String text : texts) {
            int width = text.chars().anyMatch(character -> character > 0xFF) ? 2 : 1;
            bytes += text.isEmpty() ? 0 : 44 + (long) width * text.length();
        }
        return bytes;
    }

    static long service(ModelServiceKey service) {
        return 512 + text(service.namespace(), service.service());
    }

    static long names(ModelInstanceKey key) {
        return text(key.service().namespace(), key.service().service(), key.id());
    }

    static long instance(InstanceSpec spec) {
        String document = spec.getOrigin().getDocument();
        long listed = QUOTED.matcher(document)
                .results()
                .filter(found -> !document.startsWith(":", found.start() - 1) && !document.startsWith(":", found.end()))
                .mapToLong(found -> 48 + text(found.group(1)))
                .sum();
        return 256
                + text(
                        spec.getKey().getInstanceId(),
                        spec.getZone(),
                        spec.getOrigin().getDoor(),
                        document)
                + listed
                + text(ExclusiveTagModel.requested(spec).toArray(String[]::new))
                + entries(spec.getMetadataList())
                + spec.getEndpointsList().stream()
                        .mapToLong(endpoint -> 24 + text(endpoint.getName(), endpoint.getUri()))
                        .sum()
                + spec.getChecksList().stream().mapToLong(ModelSizes::check).sum();
    }

    static long override(ModelStatusOverride override) {
        ModelOverrideScope scope = override.scope();
        var group = scope.group();
        long ofGroup = scope.kind() == ModelOverrideScope.Kind.GROUP
                ? 64 + text(group.getHost(), group.getZone()) + 48 * text(group.getSelector())
                : 0;
        long ofExceptions = override.exceptions().stream()
                .mapToLong(key -> 32 + text(key.getNamespace(), key.getService()))
                .sum();
        return 176
                + ofGroup
                + ofExceptions
                + text(
                        scope.namespace(),
                        scope.name(),
                        scope.id(),
                        override.reason(),
                        override.owner(),
                        override.setBy());
    }

    static long weight(WeightOverrideRecord override) {
        var scope = override.getScope();
        return 176
                + text(
                        scope.getNamespace(),
                        scope.getService(),
                        scope.getInstanceId(),
                        override.getReason(),
                        override.getOwner(),
                        override.getSetBy())
                + 48 * text(scope.getSelector())
                + (override.hasShare() ? 256 : 0);
    }

    static long expiry(LapseRecord lapse) {
        return lapse.getRemoved() ? 192 + text(lapse.getNamespace(), lapse.getService(), lapse.getZone()) : 0;
    }

    static long session(OpenSession spec) {
        return 384 + text(spec.getName().getNamespace(), spec.getName().getName(), spec.getAttributes());
    }

    static long claim(NameRecord lock, String value) {
        return 192 + text(lock.getNamespace(), lock.getName(), value);
    }

    static long key(KeyValueRecord row) {
        return 288
                + text(row.getKey().getNamespace(), row.getKey().getName())
                + row.getValue().size();
    }

    static long lockDelay(ModelName key) {
        return 128 + text(key.namespace(), key.name());
    }

    static long grant(GrantRecord grant) {
        return 128
                + text(grant.getWho(), grant.getNote(), grant.getTokenHash())
                + grant.getPreviousSecretsList().stream()
                        .mapToLong(secret -> 48 + text(secret.getTokenHash()))
                        .sum()
                + grant.getRulesList().stream()
                        .mapToLong(rule -> 96 + text(rule.getNamespace(), rule.getService()))
                        .sum();
    }

    private static long check(Check check) {
        Probe probe = check.getProbe();
        long ofProbe = 1_024
                + text(probe.getEndpoint(), probe.getPath(), probe.getMethod(), probe.getBodyContains())
                + 2 * entries(probe.getHeadersList())
                + 20L * probe.getStatusesCount()
                + text(probe.getConfinedToList().toArray(String[]::new));
        return 128 + text(check.getName(), check.getOutput()) + (check.hasProbe() ? ofProbe : 0);
    }

    private static long entries(List<MetadataEntry> entries) {
        return entries.stream()
                .mapToLong(entry -> text(entry.getKey(), entry.getValue()))
                .sum();
    }
}
