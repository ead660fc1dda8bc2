package io.serviceregistry.node.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.TextFormat;
import io.grpc.Channel;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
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
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.RenewRequest;
import io.serviceregistry.proto.v1.RenewalStatus;
import io.serviceregistry.proto.v1.ServiceSummary;
import io.serviceregistry.proto.v1.SetOverrideRequest;
import io.serviceregistry.proto.v1.SetQuotaRequest;
import io.serviceregistry.proto.v1.SetWeightOverrideRequest;
import io.serviceregistry.proto.v1.ShiftTrafficRequest;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.proto.v1.StatusResponse;
import io.serviceregistry.proto.v1.TrafficServiceGrpc;
import io.serviceregistry.proto.v1.WeightOverride;
import java.time.Duration;
import java.util.List;

/** The data that each release stores for {@link ReleasedDataClusterTest}, written and read through one node. */
record ReleasedCatalog(Channel node) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final List<String> NAMESPACES = List.of("default", "billing");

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

    /** Writes every kind of data to a new cluster, and returns once the node has taken a snapshot. */
    void fill() throws TextFormat.ParseException {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(status().getFeatureLevel()).isEqualTo(FeatureLevel.NEWEST));
        RegisterRequest.Builder first = RegisterRequest.newBuilder();
        TextFormat.merge(INSTANCES.get(INSTANCES.size() - 1), first.getInstanceBuilder());
        registration().register(first.build());
        for (int sequence = 1; sequence <= INSTANCES.size(); sequence++) {
            register(sequence);
        }
        for (String each : OVERRIDES) {
            SetOverrideRequest.Builder override = SetOverrideRequest.newBuilder();
            TextFormat.merge(each, override);
            admin().setOverride(override.build());
        }
        for (String each : WEIGHTED_INSTANCES) {
            registration()
                    .register(RegisterRequest.newBuilder()
                            .setInstance(TextFormat.parse(each, InstanceSpec.class))
                            .build());
        }
        for (String each : WEIGHT_OVERRIDES) {
            admin().setWeightOverride(TextFormat.parse(each, SetWeightOverrideRequest.class));
        }
        var traffic = TrafficServiceGrpc.newBlockingStub(node).withDeadlineAfter(TIMEOUT);
        traffic.shiftTraffic(TextFormat.parse(SHARE, ShiftTrafficRequest.class));
        for (String each : DRAINS) {
            traffic.drain(TextFormat.parse(each, DrainRequest.class));
        }
        quotas().setQuota(TextFormat.parse(QUOTA, SetQuotaRequest.class));
        keys().putKey(TextFormat.parse(KEY, PutKeyRequest.class));
        for (String service : PARTITIONED_SERVICES) {
            for (int i = 1; i <= INSTANCES_PER_SERVICE; i++) {
                RegisterRequest.Builder expiring = RegisterRequest.newBuilder();
                TextFormat.merge("""
                        key { service: "%s" instance_id: "%d" } endpoints { uri: "http://10.1.0.%d:80" } zone: "west"
                        lease { ttl_millis: 3000 remove_after_millis: 604800000 }""".formatted(service, i, i), expiring.getInstanceBuilder());
                registration().register(expiring.build());
            }
        }
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(PARTITIONED_SERVICES)
                        .allSatisfy(service ->
                                assertThat(instances("default", service)).allMatch(Instance::getHeld)));
        await().atMost(TIMEOUT.multipliedBy(3)).untilAsserted(() -> {
            renewed(leaseOf("payments", "critical")); // adds log entries until a snapshot is taken
            assertThat(status().getSnapshotIndex()).isPositive();
        });
    }

    /** Registers an instance that {@link #fill} does not. */
    void registerAnother(String id) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder().getKeyBuilder().setService("others").setInstanceId(id);
        request.getInstanceBuilder().getLeaseBuilder().setNoTtl(true);
        registration().register(request.build());
    }

    /** Waits until the members have compared their states, which shows that they have joined the cluster. */
    void awaitConsistencyCheck() {
        await().atMost(TIMEOUT).ignoreExceptions().until(() -> status().getAgreedIndex() > 0);
    }

    /** Returns the catalog as text: every service with its self-preservation state, its instances, and all keys, overrides and quotas. */
    String text() {
        StringBuilder text = new StringBuilder();
        for (String namespace : NAMESPACES) {
            for (ServiceSummary service : discovery()
                    .listServices(ListServicesRequest.newBuilder()
                            .setNamespace(namespace)
                            .build())
                    .getServicesList()) {
                text.append("service ").append(namespace).append('/').append(service.getService());
                text.append(service.getHeld() ? " held\n" : "\n");
                instances(namespace, service.getService())
                        .forEach(instance -> text.append(TextFormat.printer()
                                .escapingNonAscii(false)
                                .printToString(instance.toBuilder()
                                        .clearLeaseRemainingMillis()
                                        .build())));
            }
            keys().listKeys(ListKeysRequest.newBuilder().setNamespace(namespace).build())
                    .getEntriesList()
                    .forEach(entry -> text.append(TextFormat.printer().printToString(entry)));
        }
        for (WeightOverride override : admin().listWeightOverrides(ListWeightOverridesRequest.getDefaultInstance())
                .getOverridesList()) {
            text.append("weight override ").append(TextFormat.printer().printToString(override));
        }
        for (Override override :
                admin().listOverrides(ListOverridesRequest.getDefaultInstance()).getOverridesList()) {
            text.append("override ").append(TextFormat.printer().printToString(override));
        }
        for (NamespaceUsage usage :
                quotas().listUsage(ListUsageRequest.getDefaultInstance()).getNamespacesList()) {
            if (usage.getMaxInstances() > 0 || usage.getMaxSizeBytes() > 0) {
                text.append("quota ")
                        .append(TextFormat.printer()
                                .printToString(usage.toBuilder().clearSizeBytes()));
            }
        }
        return text.toString();
    }

    /** Asserts that the node has the given catalog, and remembers the leases and requests of {@link #fill}. */
    void assertComplete(String expected) throws TextFormat.ParseException {
        assertThat(text()).isEqualTo(expected);
        long firstLease = register(1).getLeaseId() - 1; // a duplicate of the second registration
        assertThat(renewed(firstLease, NEVER_GRANTED))
                .as("the first lease of what was registered twice, and one that was never granted")
                .containsExactly(RenewalStatus.RENEWAL_STATUS_REPLACED, RenewalStatus.RENEWAL_STATUS_UNKNOWN);
        long revision = status().getHeader().getRevision();
        assertThat(register(INSTANCES.size()).getLeaseId())
                .as("a request that the release had answered, asked again")
                .isEqualTo(leaseOf("orders", "replaced"));
        assertThat(status().getHeader().getRevision()).isEqualTo(revision);
    }

    private List<Instance> instances(String namespace, String service) {
        return discovery()
                .discover(DiscoverRequest.newBuilder()
                        .setNamespace(namespace)
                        .setService(service)
                        .setFilter(InstanceFilter.INSTANCE_FILTER_ALL)
                        .build())
                .getInstancesList();
    }

    private long leaseOf(String service, String id) {
        return instances("default", service).stream()
                .filter(instance -> instance.getSpec().getKey().getInstanceId().equals(id))
                .mapToLong(Instance::getLeaseId)
                .findFirst()
                .orElseThrow();
    }

    private List<RenewalStatus> renewed(long... leases) {
        RenewRequest.Builder request = RenewRequest.newBuilder();
        for (long lease : leases) {
            request.addLeaseIds(lease);
        }
        return registration().renew(request.build()).getRenewalsList().stream()
                .map(renewal -> renewal.getStatus())
                .toList();
    }

    /** Registers the instance at position {@code sequence}, starting at 1, with that sequence number in its request id. */
    private RegisterResponse register(int sequence) throws TextFormat.ParseException {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getRequestIdBuilder()
                .setClientId("released")
                .setSequence(sequence)
                .setLowestUnanswered(1);
        TextFormat.merge(INSTANCES.get(sequence - 1), request.getInstanceBuilder());
        return registration().register(request.build());
    }

    private StatusResponse status() {
        return admin().status(StatusRequest.getDefaultInstance());
    }

    private AdminServiceGrpc.AdminServiceBlockingStub admin() {
        return AdminServiceGrpc.newBlockingStub(node).withDeadlineAfter(TIMEOUT);
    }

    private DiscoveryServiceGrpc.DiscoveryServiceBlockingStub discovery() {
        return DiscoveryServiceGrpc.newBlockingStub(node).withDeadlineAfter(TIMEOUT);
    }

    private RegistrationServiceGrpc.RegistrationServiceBlockingStub registration() {
        return RegistrationServiceGrpc.newBlockingStub(node).withDeadlineAfter(TIMEOUT);
    }

    private QuotaServiceGrpc.QuotaServiceBlockingStub quotas() {
        return QuotaServiceGrpc.newBlockingStub(node).withDeadlineAfter(TIMEOUT);
    }

    private KeyValueServiceGrpc.KeyValueServiceBlockingStub keys() {
        return KeyValueServiceGrpc.newBlockingStub(node).withDeadlineAfter(TIMEOUT);
    }
}
