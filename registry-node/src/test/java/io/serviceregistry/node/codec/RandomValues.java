package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.access.RecordTokenUses;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.RotateToken;
import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.ExclusiveTags;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.OverrideScope;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import io.serviceregistry.node.core.catalog.ProtocolSpecificData;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.WeightOverride;
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.ZoneKey;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.CorrectShare;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.ShiftTraffic;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.catalog.state.RecentLeaseExpiry;
import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.cluster.SetReplicaWait;
import io.serviceregistry.node.core.cluster.state.DigestComparison;
import io.serviceregistry.node.core.cluster.state.NodeDigestStatus;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LogEntry;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.federation.ConfirmHomes;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.kernel.DeduplicationSession;
import io.serviceregistry.node.core.kv.ByteValue;
import io.serviceregistry.node.core.kv.KeyLockDelay;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyRevision;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.kv.KeyValueLimits;
import io.serviceregistry.node.core.kv.SetKeyValueLimits;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lease.RenewLeases;
import io.serviceregistry.node.core.lease.state.ReplacedLease;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.LockFence;
import io.serviceregistry.node.core.lock.LockImage;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.ResumeLocks;
import io.serviceregistry.node.core.lock.SessionName;
import io.serviceregistry.node.core.lock.SessionOrigin;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.permission.CallerIdentity;
import io.serviceregistry.node.core.quota.SetDataLimit;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.core.state.DeleteNamespace;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Generates arbitrary values of all types in the log and in snapshots, including nonsensical ones, because every value that the core can
 * represent must survive encoding and decoding. The same seed gives the same values.
 */
final class RandomValues {
    private static final String[] TEXTS = {
        "", "a", "payments", "Zürich", "日本", "\uD83D\uDE80", "\uFFFF", "\u0000", "a/b c", "x".repeat(300)
    };
    private static final long[] NUMBERS = {
        0, 1, 127, 128, 1_000_000, 1L << 35, Long.MAX_VALUE - 1, Long.MAX_VALUE, -1, Long.MIN_VALUE
    };

    private final SplittableRandom random;

    RandomValues(long seed) {
        random = new SplittableRandom(seed);
    }

    LogEntry entry() {
        return new LogEntry(number(), number(), list(6, this::command), number());
    }

    LoggedCommand command() {
        RequestId request = random.nextBoolean() ? null : new RequestId(text(), number(), number(), number());
        return new LoggedCommand(
                request,
                number(),
                bareCommand(random.nextInt(40)),
                orNull(() -> new CallerIdentity(list(3, this::text), text(), text(), text(), text())));
    }

    private Command bareCommand(int kind) {
        return switch (kind) {
            case 0 -> register();
            case 1 -> renew();
            case 2 -> update();
            case 3 -> new DeregisterInstance(key(), number(), text(), random.nextBoolean());
            case 4 -> new ExpireLeases(number(), list(9, () -> new LeaseExpiryCandidate(number(), number())));
            case 5 -> new BeginTerm(number());
            case 6 -> new AdoptSettings(settings());
            case 7 -> new SetOverride(scope(), pick(DeclaredInstanceStatus.values()), text(), text(), number());
            case 8 -> new ClearOverride(scope());
            case 9 -> new ReleaseHold(service());
            case 10 -> new EndDue(number());
            case 11 -> new Barrier();
            case 12 -> new CompareStates(number(), number(), list(4, this::report));
            case 13 -> new RaiseFeatureLevel(number(), smallNumber());
            case 14 ->
                new SetGrant(
                        text(),
                        list(3, () -> new AccessRule(list(4, () -> pick(AccessVerb.values())), text(), text())),
                        orNull(this::text),
                        orNull(this::number),
                        text());
            case 15 -> new RevokeGrant(text(), number());
            case 16 -> new SetClosed(random.nextBoolean());
            case 17 ->
                new ReportCheck(key(), number(), text(), pick(CheckStatus.values()), text(), orNull(this::probe));
            case 18 -> new RemoveCritical(number(), list(9, this::number));
            case 19 -> new FoundCluster(number());
            case 20 -> new OpenSession(sessionSpec());
            case 21 -> new CloseSession(text(), number(), number());
            case 22 -> new AcquireLock(name(), number(), text(), random.nextBoolean());
            case 23 -> new ReleaseLock(name(), number());
            case 24 ->
                new KeyTransaction(
                        text(),
                        Stream.generate(this::keyOperation)
                                .limit(1 + random.nextInt(4))
                                .toList());
            case 25 -> new SetKeyValueLimits(limits());
            case 26 -> new SetRemote(remote(), random.nextBoolean());
            case 27 -> new RemoveRemote(text());
            case 28 -> new ResumeLocks(random.nextBoolean(), random.nextBoolean(), text());
            case 29 -> new ConfirmHomes(text(), list(4, this::text), list(4, this::text));
            case 30 ->
                new SetWeightOverride(
                        new WeightScope(service(), text(), text()), smallNumber(), text(), text(), number());
            case 31 -> new ExtendHold(service(), number());
            case 32 -> new SetDataLimit(number(), number());
            case 33 -> new SetQuota(text(), number(), number());
            case 34 ->
                new ShiftTraffic(
                        new WeightScope(service(), text(), text()),
                        smallNumber(),
                        new WeightOverride.Share(smallNumber(), smallNumber()),
                        text(),
                        text(),
                        number(),
                        true);
            case 35 ->
                new CorrectShare(
                        number(),
                        new WeightScope(service(), text(), text()),
                        smallNumber(),
                        new WeightOverride.Share(smallNumber(), smallNumber()));
            case 36 -> new SetReplicaWait(number(), number());
            case 37 -> new RotateToken(text(), text(), number(), orNull(this::number));
            case 38 -> new RecordTokenUses(list(4, () -> new RecordTokenUses.Use(text(), text())));
            case 39 -> new DeleteNamespace(text(), random.nextBoolean());
            default -> throw new IllegalArgumentException("kind: " + kind);
        };
    }

    FederationImage federation() {
        return FederationImage.of(TreePMap.from(list(4, this::remote).stream()
                .collect(Collectors.toMap(RemoteCluster::name, remote -> remote, (first, second) -> first))));
    }

    private RemoteCluster remote() {
        return new RemoteCluster(
                text(),
                list(3, this::text),
                random.nextBoolean(),
                text(),
                text(),
                text(),
                list(3, this::text),
                list(3, this::text),
                smallNumber(),
                smallNumber());
    }

    private DigestReport report() {
        return new DigestReport(text(), orNull(this::number));
    }

    DigestComparison comparison() {
        return new DigestComparison(
                number(), list(4, () -> new NodeDigestStatus(text(), orNull(this::number), number(), number())));
    }

    private RegisterInstance register() {
        Condition condition = pick(Condition.values());
        return new RegisterInstance(spec(), condition, condition == Condition.PREVIOUS_LEASE ? number() : 0, number());
    }

    private RenewLeases renew() {
        return new RenewLeases(random.longs(random.nextInt(20), Long.MIN_VALUE, Long.MAX_VALUE)
                .map(number -> random.nextBoolean() ? number : Math.floorMod(number, 1_000_000L))
                .sorted()
                .distinct()
                .toArray());
    }

    private UpdateInstance update() {
        return new UpdateInstance(
                key(),
                number(),
                number(),
                orNull(() -> pick(DeclaredInstanceStatus.values())),
                orNull(this::metadata),
                orNull(() -> list(3, this::check)),
                smallNumber(),
                orNull(this::origin));
    }

    InstanceSpec spec() {
        return new InstanceSpec(
                key(),
                list(4, () -> new Endpoint(text(), text())),
                metadata(),
                list(4, this::text),
                text(),
                smallNumber(),
                pick(DeclaredInstanceStatus.values()),
                list(3, this::check),
                number() & Long.MAX_VALUE,
                random.nextBoolean() ? InstanceSpec.NEVER_REMOVE : number() & Long.MAX_VALUE,
                origin(),
                ExclusiveTags.of(list(2, this::text), list(2, this::text)));
    }

    InstanceKey key() {
        return new InstanceKey(service(), text());
    }

    OverrideScope scope() {
        return switch (random.nextInt(4)) {
            case 0 -> OverrideScope.of(service());
            case 1 -> OverrideScope.of(new ZoneKey(text(), text()));
            default -> OverrideScope.of(key());
        };
    }

    ServiceKey service() {
        return new ServiceKey(text(), text());
    }

    Instance instance() {
        long expiredAtMillis = random.nextBoolean() ? Instance.NOT_EXPIRED : number() & Long.MAX_VALUE;
        return new Instance(
                spec(),
                number(),
                number(),
                number(),
                number(),
                number(),
                pick(ChangeReason.values()),
                smallNumber(),
                expiredAtMillis);
    }

    Lease lease() {
        return new Lease(
                number(),
                random.nextInt(4) == 0 ? new SessionName(name()) : key(),
                number(),
                random.nextBoolean() ? Lease.NO_DEADLINE : number(),
                number());
    }

    StatusOverride override() {
        return new StatusOverride(scope(), pick(DeclaredInstanceStatus.values()), text(), text(), number())
                .withSetBy(text());
    }

    RecentLeaseExpiry expiry() {
        return new RecentLeaseExpiry(number(), service(), number(), random.nextBoolean(), text());
    }

    SelfPreservationPeriod preservedService() {
        return new SelfPreservationPeriod(service(), number(), number());
    }

    DeduplicationSession client() {
        String id = text();
        TreeMap<Long, CompletedRequest> outcomes = new TreeMap<>();
        list(4, () -> request(id)).forEach(stored -> outcomes.put(stored.key().sequence(), stored));
        return new DeduplicationSession(id, number(), number(), TreePMap.fromSortedMap(outcomes));
    }

    CompletedRequest request(String clientId) {
        CommandPosition position = new CommandPosition(number(), number(), smallNumber(), number());
        CompletedRequest.Key key = new CompletedRequest.Key(clientId, number());
        return new CompletedRequest(key, number(), new CommandResult(position, outcome()));
    }

    ReplacedLease replacedLease() {
        return new ReplacedLease(number(), key());
    }

    LockImage locks() {
        return new LockImage(
                number() | 1, // the revision is 0 only if there never was a session
                table(
                        () -> new LockSession(
                                number(),
                                sessionSpec(),
                                number(),
                                text(),
                                random.nextBoolean(),
                                new SessionOrigin(text(), text(), number())),
                        LockSession::id),
                table(
                        () -> new LockClaim(
                                new LockClaim.Position(name(), number()),
                                number(),
                                text(),
                                number(),
                                number(),
                                number()),
                        LockClaim::position),
                LockFence.NONE);
    }

    KeyValueImage keys() {
        return KeyValueImage.of(
                new KeyValueImage.Scalars(number(), number(), limits()),
                table(
                        () -> new KeyValue(name(), bytes(), number(), number(), number(), number(), number()),
                        KeyValue::key),
                table(() -> new KeyRevision(number(), name()), KeyRevision::key),
                table(() -> new KeyRevision(number(), name()), KeyRevision::key),
                table(() -> new KeyLockDelay(name(), number()), KeyLockDelay::key));
    }

    private <K extends Comparable<? super K>, V> TreePMap<K, V> table(Supplier<V> value, Function<V, K> key) {
        SortedMap<K, V> table = new TreeMap<>();
        list(4, value).forEach(row -> table.put(key.apply(row), row));
        return TreePMap.from(table);
    }

    private SessionSpec sessionSpec() {
        return new SessionSpec(name(), number(), random.nextBoolean(), number(), text());
    }

    private KeyOperation keyOperation() {
        return new KeyOperation(pick(KeyOperation.Type.values()), text(), bytes(), number(), number());
    }

    private KeyValueLimits limits() {
        return new KeyValueLimits(number(), smallNumber(), smallNumber());
    }

    private QualifiedName name() {
        return new QualifiedName(text(), text());
    }

    private ByteValue bytes() {
        byte[] bytes = new byte[random.nextInt(20)];
        random.nextBytes(bytes);
        return ByteValue.wrap(bytes);
    }

    private HealthCheck check() {
        return new HealthCheck(text(), pick(CheckStatus.values()), text(), orNull(this::probe), number(), number());
    }

    private ProbeSpec probe() {
        return new ProbeSpec(
                pick(ProbeSpec.Kind.values()),
                text(),
                text(),
                text(),
                metadata(),
                list(3, this::smallNumber),
                text(),
                random.nextBoolean(),
                number(),
                number(),
                smallNumber(),
                smallNumber(),
                list(2, this::text));
    }

    private ProtocolSpecificData origin() {
        return random.nextBoolean() ? ProtocolSpecificData.NONE : new ProtocolSpecificData(text(), text());
    }

    private SortedMap<String, String> metadata() {
        SortedMap<String, String> metadata = new TreeMap<>();
        list(5, this::text).forEach(key -> metadata.put(key, text()));
        return metadata;
    }

    ClusterSettings settings() {
        return new ClusterSettings(
                number(), number(), number(), number(), number(), smallNumber(), smallNumber(), number());
    }

    CommandOutcome outcome() {
        return switch (random.nextInt(5)) {
            case 0 -> new CommandOutcome.Registered(number());
            case 1 -> new CommandOutcome.Updated(number(), random.nextBoolean());
            case 2 -> CommandOutcome.DONE;
            case 3 -> new CommandOutcome.Rejected(pick(RejectionReason.values()), number());
            default -> new CommandOutcome.Renewed(list(5, this::number), list(5, this::number), list(5, this::number));
        };
    }

    String text() {
        return random.nextBoolean() ? pick(TEXTS) : Long.toString(random.nextLong() >>> random.nextInt(64), 36);
    }

    long number() {
        return random.nextBoolean()
                ? NUMBERS[random.nextInt(NUMBERS.length)]
                : random.nextLong() >>> random.nextInt(64);
    }

    int featureLevel() {
        return 1 + random.nextInt(FeatureLevel.NEWEST);
    }

    private int smallNumber() {
        return (int) number();
    }

    private <T> @Nullable T orNull(Supplier<T> value) {
        return random.nextBoolean() ? null : value.get();
    }

    private <T> T pick(T[] values) {
        return values[random.nextInt(values.length)];
    }

    <T> List<T> list(int maxSize, Supplier<T> value) {
        List<T> list = new ArrayList<>();
        for (int size = random.nextInt(maxSize + 1); list.size() < size; ) {
            list.add(value.get());
        }
        return list;
    }
}
