package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.testkit.Released;
import io.serviceregistry.proto.v1.BackupRequest;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DrainRequest;
import io.serviceregistry.proto.v1.Instance;
import io.serviceregistry.proto.v1.InstanceFilter;
import io.serviceregistry.proto.v1.InstanceSpec;
import io.serviceregistry.proto.v1.KeyValueServiceGrpc;
import io.serviceregistry.proto.v1.ListKeysRequest;
import io.serviceregistry.proto.v1.ListOverridesRequest;
import io.serviceregistry.proto.v1.ListServicesRequest;
import io.serviceregistry.proto.v1.ListUsageRequest;
import io.serviceregistry.proto.v1.ListWeightOverridesRequest;
import io.serviceregistry.proto.v1.NamespaceUsage;
import io.serviceregistry.proto.v1.Override;
import io.serviceregistry.proto.v1.PutKeyRequest;
import io.serviceregistry.proto.v1.QuotaServiceGrpc;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewalStatus;
import io.serviceregistry.proto.v1.ServiceSummary;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import io.serviceregistry.proto.v1.WeightOverride;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import java.util.zip.ZipOutputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that this version reads the data directory and the backup of each release without loss. */
class ReleasedDataClusterTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final String DATA = "data.zip";
    private static final String BACKUP = "registry.backup";
    private static final String EXPECTED_STATE = "answers.txt";
    private static final List<String> NAMESPACES = List.of("default", "billing");
    private static final String SETTINGS = """
            raft:
              snapshot-entries: 100
            kv:
              enabled: true
            storm:
              max-hold: 24h
            stop:
              drain: 100ms
              leadership: 500ms
            """;

    /**
     * Instances that are registered with request ids, to test deduplication. The last one replaces the lease of an earlier registration.
     */
    private static final List<String> INSTANCES = List.of("""
            key { namespace: "billing" service: "invoices" instance_id: "http://10.0.0.1:8443/a&b" }
            endpoints { uri: "https://10.0.0.1:8443/api" } endpoints { name: "admin" uri: "http://[2001:db8::1]:9000" }
            metadata { key: "city" value: "Zürich" } metadata { key: "version" value: "2.1" }
            tags: "blue" tags: "canary" zone: "east" weight: 7
            checks { name: "disk" status: CHECK_STATUS_PASSING output: "41 % frei, für alle" }
            checks { name: "memory" status: CHECK_STATUS_WARNING output: "tight" }
            lease { ttl_millis: 86400000 remove_after_millis: 604800000 }""", """
            key { service: "payments" instance_id: "critical" } endpoints { uri: "grpc://10.0.0.2:9000" }
            checks { name: "database" status: CHECK_STATUS_CRITICAL } lease { ttl_millis: 86400000 never_remove: true }""", """
            key { service: "payments" instance_id: "starting" } status: REPORTED_STATUS_STARTING lease { no_ttl: true }""", """
            key { service: "payments" instance_id: "down" } status: REPORTED_STATUS_DOWN lease { no_ttl: true }""", """
            key { service: "payments" instance_id: "out" } status: REPORTED_STATUS_OUT_OF_SERVICE lease { no_ttl: true }""", """
            key { service: "payments" instance_id: "draining" } status: REPORTED_STATUS_DRAINING lease { no_ttl: true }""", """
            key { service: "payments" instance_id: "overridden" } zone: "east" lease { no_ttl: true }""", """
            key { service: "orders" instance_id: "replaced" } zone: "east" lease { ttl_millis: 86400000 }""");

    private static final List<String> OVERRIDES = List.of("""
            key { service: "payments" instance_id: "overridden" } status: EFFECTIVE_STATUS_DOWN reason: "disk" owner: "ana\"""", """
            service { service: "orders" } status: EFFECTIVE_STATUS_DRAINING reason: "move" expires_after_millis: 2592000000""", """
            zone { namespace: "billing" zone: "east" } status: EFFECTIVE_STATUS_OUT_OF_SERVICE reason: "power" owner: "bo\"""");

    private static final List<String> WEIGHT_OVERRIDES = List.of("""
            service: "search" instance_id: "warming" weight: 3 reason: "slow disk" owner: "ana\"""", """
            service: "search" selector: "version=2" weight: 11 expires_after_millis: 2592000000""");

    private static final List<String> WEIGHTED_INSTANCES = List.of("""
            key { service: "search" instance_id: "warming" } lease { no_ttl: true }
            metadata { key: "registry-warmup-millis" value: "600000" }""", """
            key { service: "cart" instance_id: "stable" } endpoints { uri: "http://10.0.0.2:80" } lease { no_ttl: true }""", """
            key { service: "cart" instance_id: "canary" } metadata { key: "version" value: "2" } lease { no_ttl: true }""");

    private static final String SHARE = """
            service: "cart" selector: "version=2" share_percent: 2.5 reason: "canary" owner: "ana\"""";

    private static final List<String> DRAINS = List.of("""
            group { all_namespaces: true host: "10.0.0.2" } except_services { namespace: "default" service: "cart" }
            status: EFFECTIVE_STATUS_DRAINING expires_after_millis: 2592000000""", """
            group { namespace: "billing" service: "invoices" selector: "version=2.1" } status: EFFECTIVE_STATUS_DRAINING""");

    private static final String QUOTA = """
            namespace: "billing" max_instances: 50 max_size_bytes: 1048576""";

    private static final String KEY = """
            namespace: "billing" key: "invoices/city" value: "Zürich" flags: 7""";

    /** Services whose leases all expire at once in one zone, which puts them in self-preservation. */
    private static final List<String> PARTITIONED_SERVICES = List.of("inventory", "shipping");

    private static final int INSTANCES_PER_SERVICE = 6;
    private static final long NEVER_GRANTED = 1_000_000;

    @TempDir
    private Path directory;

    @BeforeAll
    static void writeFixturesOfThisRelease(@TempDir Path scratch) throws Exception {
        if (Released.isWritten()) {
            write(Released.written(), scratch);
        }
    }

    static List<Path> releases() {
        return Released.folders();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void opensTheDataDirectoryOfAReleaseWithoutLoss(Path release) throws Exception {
        unzip(Files.readAllBytes(release.resolve(DATA)), directory);
        try (InProcessCluster nodes = new InProcessCluster(1, directory, SETTINGS)) {
            awaitReady(nodes);
            assertComplete(nodes, Files.readString(release.resolve(EXPECTED_STATE)));
        }
    }

    private static void assertComplete(InProcessCluster nodes, String catalogText) throws TextFormat.ParseException {
        assertThat(catalogText(nodes)).isEqualTo(catalogText);
        long firstLease = register(nodes, 1).getLeaseId() - 1; // a duplicate of the second registration
        assertThat(renewed(nodes, firstLease, NEVER_GRANTED))
                .as("the first lease of what was registered twice, and one that was never granted")
                .containsExactly(RenewalStatus.RENEWAL_STATUS_REPLACED, RenewalStatus.RENEWAL_STATUS_UNKNOWN);
        long revision = nodes.status("n1").getHeader().getRevision();
        assertThat(register(nodes, INSTANCES.size()).getLeaseId())
                .as("a request that the release had answered, asked again")
                .isEqualTo(leaseOf(nodes, "orders", "replaced"));
        assertThat(nodes.status("n1").getHeader().getRevision()).isEqualTo(revision);
        assertThat(nodes.faults()).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("releases")
    void restoresTheBackupOfAReleaseWithoutLoss(Path release) throws Exception {
        Optional<Path> backup = Optional.of(release.resolve(BACKUP));
        try (InProcessCluster nodes = new InProcessCluster(1, directory, SETTINGS, "restored", backup)) {
            awaitReady(nodes);
            assertThat(withoutCounters(catalogText(nodes)))
                    .isEqualTo(withoutCounters(Files.readString(release.resolve(EXPECTED_STATE))));
            assertThat(nodes.faults()).isEmpty();
        }
    }

    /** Returns the catalog as text: every service with its self-preservation state, its instances, and all keys, overrides and quotas. */
    private static String catalogText(InProcessCluster nodes) {
        StringBuilder text = new StringBuilder();
        for (String namespace : NAMESPACES) {
            for (ServiceSummary service : nodes.discovery("n1")
                    .listServices(ListServicesRequest.newBuilder()
                            .setNamespace(namespace)
                            .build())
                    .getServicesList()) {
                text.append("service ").append(namespace).append('/').append(service.getService());
                text.append(service.getHeld() ? " held\n" : "\n");
                instances(nodes, namespace, service.getService())
                        .forEach(instance -> text.append(TextFormat.printer()
                                .escapingNonAscii(false)
                                .printToString(instance.toBuilder()
                                        .clearLeaseRemainingMillis()
                                        .build())));
            }
            keys(nodes)
                    .listKeys(
                            ListKeysRequest.newBuilder().setNamespace(namespace).build())
                    .getEntriesList()
                    .forEach(entry -> text.append(TextFormat.printer().printToString(entry)));
        }
        for (WeightOverride override : nodes.admin("n1")
                .listWeightOverrides(ListWeightOverridesRequest.getDefaultInstance())
                .getOverridesList()) {
            text.append("weight override ").append(TextFormat.printer().printToString(override));
        }
        for (Override override : nodes.admin("n1")
                .listOverrides(ListOverridesRequest.getDefaultInstance())
                .getOverridesList()) {
            text.append("override ").append(TextFormat.printer().printToString(override));
        }
        for (NamespaceUsage usage :
                quotas(nodes).listUsage(ListUsageRequest.getDefaultInstance()).getNamespacesList()) {
            if (usage.getMaxInstances() > 0 || usage.getMaxSizeBytes() > 0) {
                text.append("quota ")
                        .append(TextFormat.printer()
                                .printToString(usage.toBuilder().clearSizeBytes()));
            }
        }
        return text.toString();
    }

    private static QuotaServiceGrpc.QuotaServiceBlockingStub quotas(InProcessCluster nodes) {
        return QuotaServiceGrpc.newBlockingStub(nodes.channel("n1")).withDeadlineAfter(TIMEOUT);
    }

    private static KeyValueServiceGrpc.KeyValueServiceBlockingStub keys(InProcessCluster nodes) {
        return KeyValueServiceGrpc.newBlockingStub(nodes.channel("n1")).withDeadlineAfter(TIMEOUT);
    }

    /** Removes revisions, timestamps and renewal counts. A restore advances the revision and renews all live leases. */
    private static String withoutCounters(String catalogText) {
        return catalogText
                .replaceAll("(?m)^ *([a-z]+_revision|[a-z]+_at_millis|renewals): \\d+\n", "")
                .replaceAll("since_millis: \\d+", "since_millis: set");
    }

    private static List<Instance> instances(InProcessCluster nodes, String namespace, String service) {
        return nodes.discovery("n1")
                .discover(DiscoverRequest.newBuilder()
                        .setNamespace(namespace)
                        .setService(service)
                        .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                        .build())
                .getInstancesList();
    }

    private static long leaseOf(InProcessCluster nodes, String service, String id) {
        return instances(nodes, "default", service).stream()
                .filter(instance -> instance.getSpec().getKey().getInstanceId().equals(id))
                .mapToLong(Instance::getLeaseId)
                .findFirst()
                .orElseThrow();
    }

    private static List<RenewalStatus> renewed(InProcessCluster nodes, long... leases) {
        RenewRequest.Builder request = RenewRequest.newBuilder();
        for (long lease : leases) {
            request.addLeaseIds(lease);
        }
        return nodes.registration("n1").renew(request.build()).getRenewalsList().stream()
                .map(renewal -> renewal.getStatus())
                .toList();
    }

    /** Registers the instance at position {@code sequence}, starting at 1, with that sequence number in its request id. */
    private static RegisterResponse register(InProcessCluster nodes, int sequence) throws TextFormat.ParseException {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getRequestIdBuilder()
                .setClientId("released")
                .setSequence(sequence)
                .setLowestUnanswered(1);
        TextFormat.merge(INSTANCES.get(sequence - 1), request.getInstanceBuilder());
        return nodes.registration("n1").register(request.build());
    }

    private static void write(Path release, Path directory) throws Exception {
        try (InProcessCluster nodes = new InProcessCluster(1, directory, SETTINGS)) {
            awaitReady(nodes);
            fill(nodes);
            save(nodes, release);
        }
        Files.write(release.resolve(DATA), zip(directory));
    }

    private static void fill(InProcessCluster nodes) throws IOException {
        await().atMost(TIMEOUT)
                .untilAsserted(
                        () -> assertThat(nodes.status("n1").getFeatureLevel()).isEqualTo(FeatureLevel.NEWEST));
        RegisterRequest.Builder first = RegisterRequest.newBuilder();
        TextFormat.merge(INSTANCES.get(INSTANCES.size() - 1), first.getInstanceBuilder());
        nodes.registration("n1").register(first.build());
        for (int sequence = 1; sequence <= INSTANCES.size(); sequence++) {
            register(nodes, sequence);
        }
        for (String each : OVERRIDES) {
            SetOverrideRequest.Builder override = SetOverrideRequest.newBuilder();
            TextFormat.merge(each, override);
            nodes.admin("n1").setOverride(override.build());
        }
        for (String each : WEIGHTED_INSTANCES) {
            nodes.registration("n1")
                    .register(RegisterRequest.newBuilder()
                            .setInstance(TextFormat.parse(each, InstanceSpec.class))
                            .build());
        }
        for (String each : WEIGHT_OVERRIDES) {
            nodes.admin("n1").setWeightOverride(TextFormat.parse(each, SetWeightOverrideRequest.class));
        }
        var traffic = TrafficServiceGrpc.newBlockingStub(nodes.channel("n1")).withDeadlineAfter(TIMEOUT);
        traffic.shiftTraffic(TextFormat.parse(SHARE, ShiftTrafficRequest.class));
        for (String each : DRAINS) {
            traffic.drain(TextFormat.parse(each, DrainRequest.class));
        }
        quotas(nodes).setQuota(TextFormat.parse(QUOTA, SetQuotaRequest.class));
        keys(nodes).putKey(TextFormat.parse(KEY, PutKeyRequest.class));
        for (String service : PARTITIONED_SERVICES) {
            for (int i = 1; i <= INSTANCES_PER_SERVICE; i++) {
                RegisterRequest.Builder expiring = RegisterRequest.newBuilder();
                TextFormat.merge("""
                        key { service: "%s" instance_id: "%d" } endpoints { uri: "http://10.1.0.%d:80" } zone: "west"
                        lease { ttl_millis: 3000 remove_after_millis: 604800000 }""".formatted(service, i, i), expiring.getInstanceBuilder());
                nodes.registration("n1").register(expiring.build());
            }
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(PARTITIONED_SERVICES)
                        .allSatisfy(service ->
                                assertThat(instances(nodes, "default", service)).allMatch(Instance::getHeld)));
        await().atMost(TIMEOUT.multipliedBy(3)).untilAsserted(() -> {
            renewed(nodes, leaseOf(nodes, "payments", "critical")); // adds log entries until a snapshot is taken
            assertThat(nodes.status("n1").getSnapshotIndex()).isPositive();
        });
    }

    private static void save(InProcessCluster nodes, Path release) throws IOException {
        Files.createDirectories(release);
        Files.writeString(release.resolve(EXPECTED_STATE), catalogText(nodes));
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        var parts = nodes.admin("n1").backup(BackupRequest.getDefaultInstance());
        while (parts.hasNext()) {
            parts.next().getContent().writeTo(backup);
        }
        Files.write(release.resolve(BACKUP), backup.toByteArray());
    }

    private static void awaitReady(InProcessCluster nodes) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.status("n1").getReady()).isTrue());
    }

    private static byte[] zip(Path from) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream zip = new ZipOutputStream(bytes);
                Stream<Path> files = Files.walk(from)) {
            for (Path file : files.filter(Files::isRegularFile).sorted().toList()) {
                zip.putNextEntry(new ZipEntry(from.relativize(file).toString()));
                Files.copy(file, zip);
                Files.delete(file);
            }
        }
        return bytes.toByteArray();
    }

    private static void unzip(byte[] bytes, Path to) throws IOException {
        try (ZipInputStream zip = new ZipInputStream(new ByteArrayInputStream(bytes))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                Path file = to.resolve(entry.getName());
                Files.createDirectories(file.getParent());
                Files.copy(zip, file);
            }
        }
    }
}
