package io.serviceregistry.cli.apply.backup;

import io.serviceregistry.cli.apply.InstanceResource;
import io.serviceregistry.cli.apply.ProtocolInstanceResource;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.MetadataEntry;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts the instance records of a backup to client types. */
final class BackupInstanceMapper {

    /** The names under which the Consul API stores TTL checks. */
    private static final Pattern CONSUL_TTL_CHECK = Pattern.compile("ttl(-\\d+)?");

    private static final Pattern ENUM_PREFIX = Pattern.compile("^(STATUS|CHECK_STATUS|PROBE_KIND)_");

    private BackupInstanceMapper() {}

    static BackupEntry entry(InstanceRecord record) {
        var stored = record.getSpec();
        String protocol = stored.getOrigin().getDoor();
        InstanceSpec spec = new InstanceSpec(
                        key(stored.getKey()),
                        stored.getEndpointsList().stream()
                                .map(endpoint -> new Endpoint(endpoint.getName(), endpoint.getUri()))
                                .toList(),
                        pairs(stored.getMetadataList()),
                        new LinkedHashSet<>(stored.getTagsList()),
                        stored.getZone(),
                        stored.getWeight(),
                        ReportedStatus.valueOf(name(stored.getStatus())),
                        stored.getChecksList().stream()
                                .map(check -> check(check, protocol))
                                .toList(),
                        new LeasePolicy(
                                unlessZero(stored.getTtlMillis()),
                                stored.hasRemoveAfterMillis()
                                        ? Duration.ofMillis(stored.getRemoveAfterMillis())
                                        : null),
                        new LinkedHashSet<>(stored.getExclusiveTagsList()),
                        new LinkedHashSet<>(stored.getWithheldTagsList()))
                .withDeclaredTags();
        if (!stored.getUnknownFields().asMap().isEmpty()) {
            return new BackupEntry(new InstanceResource(spec, 0), "it has fields that need a newer registryctl");
        }
        if (protocol.isEmpty()) {
            return BackupEntry.of(new InstanceResource(spec, 0));
        }
        var resource =
                new ProtocolInstanceResource(spec, protocol, stored.getOrigin().getDocument(), 0);
        // Consul lists an expired instance as critical, which is also how its check starts.
        return record.hasLapsedAtMillis() && !protocol.equals("consul")
                ? new BackupEntry(resource, "its lease had expired")
                : BackupEntry.of(resource);
    }

    static InstanceKey key(io.serviceregistry.proto.log.v1.InstanceKey key) {
        return new InstanceKey(key.getNamespace(), key.getService(), key.getInstanceId());
    }

    /** Returns the name of the client's constant for a constant of the snapshot schema. */
    static String name(Enum<?> constant) {
        return ENUM_PREFIX.matcher(constant.name()).replaceFirst("");
    }

    /** A probed check and a Consul TTL check start as critical, because their stored results may be outdated. */
    private static Check check(io.serviceregistry.proto.log.v1.Check check, String protocol) {
        Duration removeAfter = unlessZero(check.getRemoveAfterMillis());
        if (protocol.equals("consul")
                && CONSUL_TTL_CHECK.matcher(check.getName()).matches()) {
            return new Check(check.getName(), CheckStatus.CRITICAL, "", null, removeAfter, 0);
        }
        return check.hasProbe()
                ? new Check(check.getName(), CheckStatus.CRITICAL, "", probe(check.getProbe()), removeAfter, 0)
                : new Check(
                        check.getName(),
                        CheckStatus.valueOf(name(check.getStatus())),
                        check.getOutput(),
                        null,
                        removeAfter,
                        0);
    }

    private static Probe probe(io.serviceregistry.proto.log.v1.Probe probe) {
        return new Probe(
                Probe.Kind.valueOf(name(probe.getKind())),
                probe.getEndpoint(),
                probe.getPath(),
                probe.getMethod(),
                pairs(probe.getHeadersList()),
                probe.getStatusesList(),
                probe.getBodyContains(),
                probe.getSkipVerify(),
                Duration.ofMillis(probe.getIntervalMillis()),
                Duration.ofMillis(probe.getTimeoutMillis()),
                probe.getSuccesses(),
                probe.getFailures());
    }

    private static Map<String, String> pairs(List<MetadataEntry> entries) {
        return entries.stream().collect(Collectors.toMap(MetadataEntry::getKey, MetadataEntry::getValue));
    }

    private static @Nullable Duration unlessZero(long millis) {
        return millis == 0 ? null : Duration.ofMillis(millis);
    }
}
