package io.serviceregistry.cli.apply.backup;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.serviceregistry.cli.apply.InstanceResource;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.proto.log.v1.MetadataEntry;
import java.io.IOException;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Converts the instance records of a backup to client types. */
final class BackupInstanceMapper {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Pattern ENUM_PREFIX = Pattern.compile("^(STATUS|CHECK_STATUS|PROBE_KIND)_");

    private BackupInstanceMapper() {}

    static BackupEntry entry(io.serviceregistry.proto.log.v1.InstanceSpec stored) throws IOException {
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
                stored.getChecksList().stream().map(BackupInstanceMapper::check).toList(),
                new LeasePolicy(
                        unlessZero(stored.getTtlMillis()),
                        stored.hasRemoveAfterMillis() ? Duration.ofMillis(stored.getRemoveAfterMillis()) : null));
        InstanceResource resource = new InstanceResource(spec, 0);
        if (!stored.getUnknownFields().asMap().isEmpty()) {
            return new BackupEntry(resource, "it has fields that need a newer registryctl", "");
        }
        return stored.getOrigin().getDoor().equals("consul")
                        && resource.findExclusion().isEmpty()
                ? ofConsul(resource, JSON.readTree(stored.getOrigin().getDocument()))
                : BackupEntry.of(resource);
    }

    static InstanceKey key(io.serviceregistry.proto.log.v1.InstanceKey key) {
        return new InstanceKey(key.getNamespace(), key.getService(), key.getInstanceId());
    }

    /** Returns the name of the client's constant for a constant of the snapshot schema. */
    static String name(Enum<?> constant) {
        return ENUM_PREFIX.matcher(constant.name()).replaceFirst("");
    }

    /** The public API cannot write Consul's fields. Without them, no Consul client could report check results, which would go stale. */
    private static BackupEntry ofConsul(InstanceResource resource, JsonNode document) {
        if (document.path("copied").asBoolean()) {
            return new BackupEntry(resource, "the Consul bridge manages it", "");
        }
        if (resource.spec().checks().stream().anyMatch(check -> check.probe() == null)) {
            return new BackupEntry(resource, "a Consul client reports its health, and must register it again", "");
        }
        return new BackupEntry(resource, "", "imported without its Consul node, service id and Consul-only tags");
    }

    /** A probed check starts as critical, because its stored result may be outdated. */
    private static Check check(io.serviceregistry.proto.log.v1.Check check) {
        Duration removeAfter = unlessZero(check.getRemoveAfterMillis());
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
