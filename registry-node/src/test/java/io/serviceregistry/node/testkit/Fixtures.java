package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.ExclusiveTags;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.lease.RenewLeases;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Factory methods for the values and commands used in tests. Instances are named "service/instance", and are all in the namespace
 * "default".
 */
public final class Fixtures {
    public static final long TTL_MILLIS = 15_000;
    public static final long REMOVE_AFTER_MILLIS = 60_000;

    private Fixtures() {}

    /** Returns the key of a service in the default namespace. */
    public static ServiceKey service(String name) {
        return new ServiceKey("default", name);
    }

    /** Returns the key of the instance named "service/instance". */
    public static InstanceKey key(String path) {
        int slash = path.indexOf('/');
        return new InstanceKey(service(path.substring(0, slash)), path.substring(slash + 1));
    }

    /** Returns the spec of an instance that is up, with the default TTL and removal delay. */
    public static InstanceSpec spec(String path) {
        return spec(path, TTL_MILLIS, REMOVE_AFTER_MILLIS);
    }

    /** Returns the spec of an instance that is up, with the given TTL and removal delay. */
    public static InstanceSpec spec(String path, long ttlMillis, long removeAfterMillis) {
        return InstanceSpec.builder(key(path))
                .endpoints(List.of(new Endpoint("http", "http://10.0.0.7:8080")))
                .metadata(metadata("version", "1"))
                .tags(List.of("blue"))
                .zone("zone-a")
                .ttlMillis(ttlMillis)
                .removeAfterMillis(removeAfterMillis)
                .build();
    }

    /** Returns the default spec with claims on exclusive tags. */
    public static InstanceSpec claiming(String path, String... tags) {
        return spec(path).toBuilder()
                .exclusive(ExclusiveTags.of(List.of(tags), List.of()))
                .build();
    }

    /** Returns a copy of the spec in the given zone; an empty string means no zone. */
    public static InstanceSpec inZone(String zone, InstanceSpec spec) {
        return spec.toBuilder().zone(zone).build();
    }

    /** Returns a copy of the spec with one endpoint. */
    public static InstanceSpec atEndpoint(String uri, InstanceSpec spec) {
        return spec.toBuilder().endpoints(List.of(new Endpoint("", uri))).build();
    }

    /** Returns metadata with a single entry. */
    public static SortedMap<String, String> metadata(String key, String value) {
        return new TreeMap<>(java.util.Map.of(key, value));
    }

    /** Returns a health check with no output. */
    public static HealthCheck check(String name, CheckStatus status) {
        return new HealthCheck(name, status, "");
    }

    /** Returns an HTTP probe of the first endpoint with a secret header. A healthy instance passes it within 2.5 s. */
    public static ProbeSpec probe(String path) {
        return new ProbeSpec(
                ProbeSpec.Kind.HTTP,
                "",
                path,
                "GET",
                metadata("Authorization", "s3cret"),
                List.of(200),
                "ok",
                true,
                1_000,
                500,
                1,
                3);
    }

    /** Returns a health check whose probe is run by the cluster. */
    public static HealthCheck probed(String name, CheckStatus status, ProbeSpec probe, long removeAfterMillis) {
        return new HealthCheck(name, status, "", probe, removeAfterMillis, HealthCheck.NO_TIMESTAMP);
    }

    /** Returns a command that reports a check result, regardless of the instance's lease. */
    public static ReportCheck report(String path, String name, CheckStatus status, String output) {
        return new ReportCheck(key(path), UpdateInstance.ANY, name, status, output, null);
    }

    /** Returns an unconditional registration of the named instance, which replaces any existing one. */
    public static RegisterInstance register(String path) {
        return register(spec(path));
    }

    /** Returns an unconditional registration of the spec, which replaces any existing instance. */
    public static RegisterInstance register(InstanceSpec spec) {
        return new RegisterInstance(spec, Condition.NONE, 0);
    }

    /** Returns a registration that is rejected if the instance exists. */
    public static RegisterInstance registerIfAbsent(String path) {
        return new RegisterInstance(spec(path), Condition.IF_ABSENT, 0);
    }

    /** Returns a re-registration that is conditional on the client's previous lease. */
    public static RegisterInstance registerAgain(String path, long previousLeaseId) {
        return new RegisterInstance(spec(path), Condition.PREVIOUS_LEASE, previousLeaseId);
    }

    /** Returns a command that renews the given leases, which need not be sorted. */
    public static RenewLeases renew(long... leaseIds) {
        return new RenewLeases(LongStream.of(leaseIds).sorted().distinct().toArray());
    }

    /** Returns an update that changes only the status. */
    public static UpdateInstance updateStatus(String path, long leaseId, DeclaredInstanceStatus status) {
        return new UpdateInstance(
                key(path), leaseId, UpdateInstance.ANY, status, null, null, UpdateInstance.KEEP_WEIGHT);
    }

    /** Returns an update that only replaces the metadata with a single entry. */
    public static UpdateInstance updateMetadata(String path, long leaseId, String key, String value) {
        return new UpdateInstance(
                key(path), leaseId, UpdateInstance.ANY, null, metadata(key, value), null, UpdateInstance.KEEP_WEIGHT);
    }

    /** Returns an update that changes only the weight. */
    public static UpdateInstance updateWeight(String path, long leaseId, int weight) {
        return new UpdateInstance(key(path), leaseId, UpdateInstance.ANY, null, null, null, weight);
    }

    /** Returns an update that changes only the health checks, regardless of the instance's lease. */
    public static UpdateInstance updateChecks(String path, HealthCheck... checks) {
        return new UpdateInstance(
                key(path),
                UpdateInstance.ANY,
                UpdateInstance.ANY,
                null,
                null,
                List.of(checks),
                UpdateInstance.KEEP_WEIGHT);
    }

    /** Returns a deregistration that is conditional on the given lease. */
    public static DeregisterInstance deregister(String path, long leaseId) {
        return new DeregisterInstance(key(path), leaseId);
    }

    /** Returns a command that sets a permanent status override on an instance. */
    public static SetOverride override(String path, DeclaredInstanceStatus status) {
        return override(path, status, 0);
    }

    /** Returns a command that sets a permanent status override on a scope. */
    public static SetOverride override(OverrideScope scope, DeclaredInstanceStatus status) {
        return new SetOverride(scope, status, "maintenance", "operator", 0);
    }

    /** Returns the override scope of a zone in the default namespace. */
    public static OverrideScope zone(String name) {
        return OverrideScope.of(new ZoneKey("default", name));
    }

    /** Returns a command that sets a status override that expires after the given time, or never if that is 0. */
    public static SetOverride override(String path, DeclaredInstanceStatus status, long expiresAfterMillis) {
        return new SetOverride(OverrideScope.of(key(path)), status, "maintenance", "operator", expiresAfterMillis);
    }

    /** Returns an instance whose id, endpoints, metadata, tags, checks and protocol-specific data are at their documented limits. */
    public static InstanceSpec largest(String service) {
        SortedMap<String, String> metadata = new TreeMap<>();
        IntStream.range(0, 64).forEach(i -> metadata.put(padded(i, 64), padded(i, 64)));
        return new InstanceSpec(
                key(service + '/' + padded(0, 255)),
                IntStream.range(0, 16)
                        .mapToObj(i -> new Endpoint(padded(i, 64), "http://h.example/" + padded(i, 2_031)))
                        .toList(),
                metadata,
                IntStream.range(0, 64).mapToObj(i -> padded(i, 128)).toList(),
                padded(0, 64),
                InstanceSpec.DEFAULT_WEIGHT,
                DeclaredInstanceStatus.UP,
                IntStream.range(0, 16)
                        .mapToObj(i -> new HealthCheck(
                                padded(i, 64),
                                CheckStatus.PASSING,
                                padded(i, 1_024),
                                null,
                                HealthCheck.NEVER_REMOVE,
                                HealthCheck.NO_TIMESTAMP))
                        .toList(),
                TTL_MILLIS,
                REMOVE_AFTER_MILLIS,
                new ProtocolSpecificData("consul", padded(0, ProtocolSpecificData.MAX_DOCUMENT_BYTES)),
                ExclusiveTags.NONE);
    }

    private static String padded(int number, int length) {
        return ("n" + number + "x".repeat(length)).substring(0, length);
    }
}
