package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.access.AccessPolicy;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.TokenSecret;
import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.ExclusiveTags;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceTrace;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.state.DetectedPartition;
import io.serviceregistry.node.core.catalog.state.HostIndex;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.catalog.state.Service;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.PersistentSortedMap;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.node.core.kernel.PersistentIdMap;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.quota.QuotaImage;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.LockAndKeySamples;
import io.serviceregistry.node.testkit.QuotaSamples;
import io.serviceregistry.node.testkit.RecoverySamples;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.node.testkit.TrafficSamples;
import io.serviceregistry.node.testkit.WeightSamples;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pcollections.TreePMap;

/**
 * State images for codec tests. They are built directly rather than by applying commands, so that the golden files depend only on the
 * format.
 */
public final class SampleStateImages {
    /** Rejection reasons that cannot be stored in a state below feature level 2. */
    private static final Set<RejectionReason> SINCE_WIDE_OVERRIDES =
            EnumSet.of(RejectionReason.TOO_MANY_OVERRIDES, RejectionReason.FEATURE_LEVEL_TOO_LOW);

    private SampleStateImages() {}

    /** Returns the state before the first log entry. */
    public static StateImage empty() {
        return new RegistryState(StateImage.empty()).image();
    }

    /** Returns a state with one instance and its lease. */
    public static StateImage small() {
        return withOnly(spec(InstanceKey.of("default", "payments", "i-1"), DeclaredInstanceStatus.UP));
    }

    /** Returns a state with one instance and its lease. */
    public static StateImage withOnly(InstanceSpec spec) {
        Contents contents = new Contents(new StateImage.Scalars(
                3, 99, 1, 1_500, 2, 5_000, 3, 400, ClusterSettings.DEFAULT, FeatureLevel.FIRST, 0, 0));
        contents.put(new Instance(spec, 1, 1, 1, 1_000, 1_000, ChangeReason.REGISTERED, 0, Instance.NOT_EXPIRED));
        contents.leases.put(1L, new Lease(1, spec.key(), 15_000, 16_000, 4));
        return contents.image();
    }

    /** Returns a state with every record type, field, reason and outcome of the first feature level. */
    public static StateImage withEverything() {
        return withEverything(FeatureLevel.FIRST);
    }

    /** Returns a state with every record type, field, reason and outcome of the given feature level. */
    static StateImage withEverything(int featureLevel) {
        ClusterSettings settings = new ClusterSettings(5_001, 600_002, 1_000_003, 100_004, 1_000_005, 51, 6, 600_007);
        Contents contents = new Contents(new StateImage.Scalars(
                7,
                4_711,
                300,
                86_400_000,
                41,
                86_405_000,
                7,
                85_800_000,
                settings,
                featureLevel,
                featureLevel >= FeatureLevel.BOOTSTRAP_ID ? 9 : 0,
                featureLevel >= FeatureLevel.REMEMBERED_REPLICAS ? 298_000 : 0));
        String author = featureLevel >= FeatureLevel.RECORDED_USERS ? "jwt:ana" : "";
        ServiceKey payments = new ServiceKey("default", "payments");
        for (ChangeReason reason : ChangeReason.values()) {
            long leaseId = 10 + reason.number();
            DeclaredInstanceStatus status =
                    DeclaredInstanceStatus.values()[reason.number() % DeclaredInstanceStatus.values().length];
            InstanceSpec spec = spec(new InstanceKey(payments, "i-" + reason.number()), status);
            long expiredAtMillis = reason == ChangeReason.LAPSED ? 86_399_000 : Instance.NOT_EXPIRED;
            contents.put(new Instance(spec, leaseId, 200, 290, 86_000_000, 86_300_000, reason, 2, expiredAtMillis));
            contents.leases.put(leaseId, new Lease(leaseId, spec.key(), 15_000, 86_410_000, 5 + leaseId));
        }
        // An instance without a TTL or removal delay, so that the optional fields are absent.
        InstanceSpec plain = InstanceSpec.builder(InstanceKey.of("zürich", "\uD83D\uDE80", "a/b"))
                .weight(0)
                .build();
        contents.put(new Instance(plain, 40, 1, 1, 0, 0, ChangeReason.REGISTERED, 0, Instance.NOT_EXPIRED));
        contents.leases.put(40L, new Lease(40, plain.key(), InstanceSpec.NO_TTL, Lease.NO_DEADLINE, 0));
        for (DeclaredInstanceStatus status : DeclaredInstanceStatus.values()) {
            InstanceKey key = new InstanceKey(payments, "overridden-" + status.number());
            contents.put(new StatusOverride(OverrideScope.of(key), status, "disk " + status, "ops", 86_500_000)
                    .withSetBy(author));
        }
        if (featureLevel >= FeatureLevel.WIDE_OVERRIDES) {
            contents.put(new StatusOverride(
                    OverrideScope.of(payments), DeclaredInstanceStatus.DRAINING, "move", "ana", 86_600_000));
            OverrideScope zone = OverrideScope.of(new ZoneKey("zürich", "eu-1a"));
            contents.put(new StatusOverride(zone, DeclaredInstanceStatus.DOWN, "power", "bob", 86_700_000)
                    .withSetBy(author));
        }
        boolean detectsPartitions = featureLevel >= FeatureLevel.PARTITION_DETECTION;
        String zone = detectsPartitions ? "eu-1a" : "";
        contents.expiries.put(14L, new RecentLeaseExpiry(14, payments, 86_414_000, false, zone));
        contents.expiries.put(15L, new RecentLeaseExpiry(15, payments, 86_414_500, true, zone));
        contents.preserved.put(
                payments,
                new SelfPreservationPeriod(
                        payments,
                        87_000_000,
                        detectsPartitions ? 4 : SelfPreservationPeriod.ALL,
                        featureLevel >= FeatureLevel.RECENT_EVIDENCE
                                ? new DetectedPartition(zone, 86_399_500)
                                : DetectedPartition.NONE));
        TreePMap<Long, CompletedRequest> requests = TreePMap.empty();
        long sequence = 2;
        for (CommandOutcome outcome : outcomes(featureLevel)) {
            CompletedRequest.Key key = new CompletedRequest.Key("client-1", sequence);
            CommandResult result =
                    new CommandResult(new CommandPosition(280 + sequence, 4_600 + sequence, 3, 86_350_000), outcome);
            requests = requests.plus(sequence, new CompletedRequest(key, 0xFEDCBA9876543210L + sequence, result));
            sequence++;
        }
        contents.clients.put("client-1", new DeduplicationSession("client-1", 2, 86_900_000, requests));
        contents.replacedLeases.put(9L, new ReplacedLease(9, InstanceKey.of("default", "payments", "i-1")));
        contents.replacedLeases.put(10L, new ReplacedLease(10, InstanceKey.of("default", "gone", "i-1")));
        if (featureLevel >= FeatureLevel.ACCESS_CONTROL) {
            Grant grant = new Grant("token:shop", List.of(AccessRule.EVERYTHING), "why", 90_000_000, "abcd");
            if (featureLevel >= FeatureLevel.TOKEN_ROTATION) {
                grant = grant.withSecrets(List.of(
                        new TokenSecret("abcd", 1_800_000_002_000L, 1_800_000_003_000L, Grant.NEVER),
                        new TokenSecret("ef01", 1_800_000_000_000L, 1_800_000_001_000L, 86_400_000)));
            }
            contents.access = new AccessPolicy(true, 9_000, TreePMap.singleton(grant.principal(), grant));
            contents.history = TreePMap.singleton(
                    5L,
                    new ChangeHistoryRecord(
                            5,
                            9_001,
                            1_800_000_000_000L,
                            InstanceKey.of("default", "gone", "i-1"),
                            ChangeReason.UPDATED,
                            "token:shop",
                            author,
                            "10.0.0.9",
                            "weight 1 to 2",
                            featureLevel >= FeatureLevel.INSTANCE_TRACES
                                    ? new InstanceTrace(
                                            "eu-1c",
                                            "http://10.0.0.7:80",
                                            true,
                                            true,
                                            15_000,
                                            featureLevel >= FeatureLevel.DEREGISTRATION_REASONS)
                                    : InstanceTrace.NONE));
        }
        if (featureLevel >= FeatureLevel.PROBES) {
            contents.put(new Instance(
                    featureLevel >= FeatureLevel.CONFINED_PROBES ? confined() : probed(),
                    39,
                    2,
                    3,
                    4,
                    86_300_000,
                    ChangeReason.UPDATED,
                    0,
                    Instance.NOT_EXPIRED));
            contents.leases.put(39L, new Lease(39, probed().key(), 15_000, 86_410_000, 0));
        }
        if (featureLevel >= FeatureLevel.LOCKS) {
            contents.locks = featureLevel >= FeatureLevel.REVOKED_SESSIONS
                    ? LockAndKeySamples.revokedLocks()
                    : LockAndKeySamples.locks();
            contents.leases.put(LockAndKeySamples.SESSION_LEASE.id(), LockAndKeySamples.SESSION_LEASE);
        }
        if (featureLevel >= FeatureLevel.KEY_VALUE) {
            contents.keys = LockAndKeySamples.keys();
        }
        if (featureLevel >= FeatureLevel.FEDERATION) {
            contents.federation = RemoteSamples.image();
        }
        if (featureLevel >= FeatureLevel.REPEATABLE_RECOVERY) {
            contents.locks = RecoverySamples.withFence(contents.locks);
            contents.federation = contents.federation.withAdopted(RecoverySamples.ADOPTED);
        }
        if (featureLevel >= FeatureLevel.WEIGHTS) {
            InstanceSpec canary = spec(new InstanceKey(payments, "canary"), DeclaredInstanceStatus.UP);
            contents.put(new Instance(canary, 30, 2, 3, 4, 86_300_000, ChangeReason.OVERRIDDEN, 0, Instance.NOT_EXPIRED)
                    .weighted(canary, 5)
                    .withWarmup(86_290_000, 60_000)
                    .withEndpointAge(featureLevel >= FeatureLevel.REUSED_ENDPOINTS ? 3 : 0));
            contents.leases.put(30L, new Lease(30, canary.key(), 15_000, 86_410_000, 0));
        }
        contents.comparison = new DigestComparison(
                4_700,
                List.of(
                        new NodeDigestStatus("n1", 0xFEDCBA9876543210L, 4_700, 4_600),
                        new NodeDigestStatus("n2", 5L, 4_680, 4_700),
                        new NodeDigestStatus("n3", null, 0, 0)));
        return contents.image();
    }

    /** Returns a state of arbitrary generated values. */
    static StateImage generated(RandomValues values) {
        Contents contents = new Contents(new StateImage.Scalars(
                values.number(),
                values.number(),
                values.number(),
                values.number(),
                values.number(),
                values.number(),
                values.number(),
                values.number(),
                values.settings(),
                values.featureLevel(),
                values.number(),
                values.number()));
        for (Instance instance : values.list(12, values::instance)) {
            contents.put(instance);
        }
        values.list(9, values::lease).forEach(lease -> contents.leases.put(lease.id(), lease));
        values.list(6, values::override).forEach(contents::put);
        values.list(4, values::expiry).forEach(expiry -> contents.expiries.put(expiry.leaseId(), expiry));
        values.list(4, values::preservedService).forEach(hold -> contents.preserved.put(hold.service(), hold));
        values.list(4, values::client).forEach(client -> contents.clients.put(client.id(), client));
        values.list(4, values::replacedLease).forEach(lease -> contents.replacedLeases.put(lease.id(), lease));
        contents.comparison = values.comparison();
        contents.locks = values.locks();
        contents.keys = values.keys();
        contents.federation = values.federation();
        return contents.image();
    }

    static InstanceSpec spec(InstanceKey key, DeclaredInstanceStatus status) {
        TreeMap<String, String> metadata = new TreeMap<>();
        metadata.put("region", "eu");
        metadata.put("version", "1.4.2");
        return InstanceSpec.builder(key)
                .endpoints(List.of(
                        new Endpoint("grpc", "grpc://10.0.0.3:8080"), new Endpoint("admin", "http://10.0.0.3:9090")))
                .metadata(metadata)
                .tags(List.of("blue", "canary"))
                .zone("eu-1a")
                .status(status)
                .checks(List.of(
                        new HealthCheck("db", CheckStatus.CRITICAL, "refused"),
                        new HealthCheck("disk", CheckStatus.WARNING, "91 % full"),
                        new HealthCheck("live", CheckStatus.PASSING, "200 OK")))
                .ttlMillis(15_000)
                .removeAfterMillis(60_000)
                .build();
    }

    /** Returns {@link #probed} with probes that may connect to two addresses only, with a claim and with a withheld tag. */
    static InstanceSpec confined() {
        List<String> addresses = List.of("10.0.0.7", "fd00:0:0:0:0:0:0:7");
        return probed()
                .withChecks(probed().checks().stream()
                        .map(check -> check.withProbe(check.probe().withConfinement(addresses)))
                        .toList())
                .toBuilder()
                .exclusive(ExclusiveTags.of(List.of("primary"), List.of("Primary")))
                .build();
    }

    /** Returns a spec with protocol-specific data and one probe of each kind. */
    static InstanceSpec probed() {
        List<HealthCheck> checks = new ArrayList<>();
        for (ProbeSpec.Kind kind : ProbeSpec.Kind.values()) {
            ProbeSpec probe = new ProbeSpec(
                    kind,
                    "admin",
                    "/ready?full=1",
                    "POST",
                    Fixtures.metadata("Host", "shop"),
                    List.of(200, 204),
                    "ok",
                    true,
                    10_000,
                    2_000,
                    2,
                    3);
            checks.add(new HealthCheck(kind.name(), CheckStatus.CRITICAL, "refused", probe, 90_000, 86_200_000));
        }
        return spec(InstanceKey.of("default", "shop", "i-1"), DeclaredInstanceStatus.UP).toBuilder()
                .checks(checks)
                .origin(new ProtocolSpecificData("eureka", "{}"))
                .build();
    }

    private static List<CommandOutcome> outcomes(int featureLevel) {
        List<CommandOutcome> outcomes = new ArrayList<>();
        outcomes.add(new CommandOutcome.Registered(38));
        outcomes.add(new CommandOutcome.Updated(291));
        if (featureLevel >= FeatureLevel.UNCHANGED_OUTCOMES) {
            outcomes.add(new CommandOutcome.Updated(292, true));
        }
        outcomes.add(CommandOutcome.DONE);
        outcomes.add(new CommandOutcome.Renewed(List.of(14L, 16L), List.of(9L), List.of(3L, 4L)));
        for (RejectionReason reason : RejectionReason.values()) {
            if ((featureLevel < FeatureLevel.WIDE_OVERRIDES && SINCE_WIDE_OVERRIDES.contains(reason))
                    || (featureLevel < FeatureLevel.TRAFFIC_CONTROL && reason == RejectionReason.LAST_HEALTHY_INSTANCE)
                    || (featureLevel < FeatureLevel.NAMESPACE_DELETION && reason == RejectionReason.NAMESPACE_NOT_FOUND)
                    || (featureLevel < FeatureLevel.FEDERATION
                            && (reason == RejectionReason.INVALID_FIELD
                                    || reason.number() >= RejectionReason.UNKNOWN_CLUSTER.number()))
                    || (featureLevel < FeatureLevel.KEY_VALUE
                            && reason.number() >= RejectionReason.CONDITION_FAILED.number())
                    || (featureLevel < FeatureLevel.LOCKS
                            && reason.number() >= RejectionReason.SESSION_NOT_FOUND.number())
                    || (featureLevel < FeatureLevel.PROBES
                            && reason.number() >= RejectionReason.CHECK_NOT_FOUND.number())
                    || (featureLevel < FeatureLevel.ACCESS_CONTROL
                            && reason.number() >= RejectionReason.UNAUTHENTICATED.number())) {
                continue;
            }
            outcomes.add(new CommandOutcome.Rejected(reason, 1_000 + reason.number()));
        }
        if (featureLevel >= FeatureLevel.QUOTAS) {
            for (ExceededLimit limit : ExceededLimit.values()) {
                outcomes.add(new CommandOutcome.Rejected(RejectionReason.REGISTRY_FULL, 2_000, limit));
            }
        }
        return outcomes;
    }

    /** The mutable tables from which a state image is built. */
    private static final class Contents {
        private final StateImage.Scalars scalars;
        private final TreeMap<ServiceKey, TreeMap<String, Instance>> services = new TreeMap<>();
        private final TreeMap<Long, Lease> leases = new TreeMap<>();
        private final TreeMap<OverrideScope, StatusOverride> overrides = new TreeMap<>();
        private final TreeMap<Long, RecentLeaseExpiry> expiries = new TreeMap<>();
        private final TreeMap<ServiceKey, SelfPreservationPeriod> preserved = new TreeMap<>();
        private final TreeMap<String, DeduplicationSession> clients = new TreeMap<>();
        private final TreeMap<Long, ReplacedLease> replacedLeases = new TreeMap<>();
        private DigestComparison comparison = DigestComparison.NONE;
        private LockImage locks = LockImage.EMPTY;
        private KeyValueImage keys = KeyValueImage.EMPTY;
        private FederationImage federation = FederationImage.EMPTY;
        private AccessPolicy access = AccessPolicy.INITIAL;
        private TreePMap<Long, ChangeHistoryRecord> history = TreePMap.empty();

        Contents(StateImage.Scalars scalars) {
            this.scalars = scalars;
        }

        void put(Instance instance) {
            services.computeIfAbsent(instance.key().service(), key -> new TreeMap<>())
                    .put(instance.key().instanceId(), instance);
        }

        void put(StatusOverride override) {
            overrides.put(override.scope(), override);
        }

        /** Builds the state image, including its derived fields. */
        private TreePMap<WeightScope, WeightOverride> sharesAndWeights() {
            WeightOverride first = TrafficSamples.WEIGHTS.firstEntry().getValue();
            return scalars.featureLevel() >= FeatureLevel.RECORDED_USERS
                    ? TrafficSamples.WEIGHTS.plus(first.scope(), first.withSetBy("token:ci"))
                    : TrafficSamples.WEIGHTS;
        }

        StateImage image() {
            TreeMap<ServiceKey, Service> built = new TreeMap<>();
            services.forEach((key, instances) -> {
                int expired = (int)
                        instances.values().stream().filter(Instance::expired).count();
                built.put(
                        key,
                        new Service(
                                key,
                                PersistentSortedMap.from(new TreeMap<>(instances)),
                                expired,
                                scalars.revision() - 1));
            });
            StateImage contents = new StateImage(
                    scalars,
                    TreePMap.from(built),
                    0,
                    HostIndex.EMPTY,
                    PersistentIdMap.from(leases),
                    TreePMap.from(replacedLeases),
                    scalars.featureLevel() >= FeatureLevel.TRAFFIC_CONTROL
                            ? TreePMap.from(overrides)
                                    .plus(TrafficSamples.GROUP_OVERRIDE.scope(), TrafficSamples.GROUP_OVERRIDE)
                                    .plusAll(
                                            scalars.featureLevel() >= FeatureLevel.VACANT_HOSTS
                                                    ? Map.of(
                                                            TrafficSamples.HOST_DRAIN.scope(),
                                                            TrafficSamples.HOST_DRAIN.toOverride(0))
                                                    : Map.of())
                            : TreePMap.from(overrides),
                    scalars.featureLevel() >= FeatureLevel.TRAFFIC_CONTROL
                            ? sharesAndWeights()
                            : scalars.featureLevel() >= FeatureLevel.WEIGHTS
                                    ? WeightSamples.OVERRIDES
                                    : TreePMap.empty(),
                    TreePMap.from(expiries),
                    TreePMap.from(preserved),
                    TreePMap.from(clients),
                    comparison,
                    access,
                    history,
                    locks,
                    keys,
                    federation,
                    scalars.featureLevel() >= FeatureLevel.QUOTAS ? QuotaSamples.IMAGE : QuotaImage.EMPTY,
                    0);
            return new RegistryState(contents).image();
        }
    }
}
