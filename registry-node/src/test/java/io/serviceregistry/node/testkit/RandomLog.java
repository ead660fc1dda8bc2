package io.serviceregistry.node.testkit;

import io.serviceregistry.internal.WarmupSyntax;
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
import io.serviceregistry.node.core.catalog.WeightScope;
import io.serviceregistry.node.core.catalog.command.ClearOverride;
import io.serviceregistry.node.core.catalog.command.DeregisterInstance;
import io.serviceregistry.node.core.catalog.command.ExtendHold;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.catalog.command.ReleaseHold;
import io.serviceregistry.node.core.catalog.command.RemoveCritical;
import io.serviceregistry.node.core.catalog.command.ReportCheck;
import io.serviceregistry.node.core.catalog.command.SetOverride;
import io.serviceregistry.node.core.catalog.command.SetWeightOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.cluster.CompareStates;
import io.serviceregistry.node.core.cluster.DigestReport;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.cluster.SetReplicaWait;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.EndDue;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.Lease;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionCommand;
import io.serviceregistry.node.core.state.DeleteNamespace;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * Generates a random log from a seed, with few names, short times and small limits, so that commands often conflict. Each entry also
 * depends on the current state, which provides valid and stale lease ids. Logs of even seeds start at the newest feature level; the others
 * may raise their level later.
 *
 * <p>Clients are well-behaved: all attempts of a request have the same id and issue time, and nearly always the same command. Everything
 * else is adversarial, including wrong terms, time jumps and stale leader commands.
 */
public final class RandomLog {
    /** A generated log entry. */
    public record LogEntry(LogEntryHeader header, List<LoggedCommand> commands) {}

    private static final List<String> SERVICES = List.of("a", "b");
    private static final List<Long> EXTREME_VALUES =
            List.of(0L, 1L, -1L, -2L, Long.MAX_VALUE, Long.MIN_VALUE, 1L << 40);
    private static final int INSTANCES = 9;
    private static final int CLIENTS = 3;

    private final SplittableRandom random;
    private final List<LoggedCommand> sent = new ArrayList<>();
    private final long[] sequences = new long[CLIENTS];
    private final List<LeaseExpiryCandidate> seenBefore = new ArrayList<>();
    private final SplittableRandom remotes;
    private final SplittableRandom quotas;
    private final SplittableRandom tags;
    private final SplittableRandom tokens;
    private final SplittableRandom deletions;
    private final RandomLockAndKeyCommands locksAndKeys;
    private final boolean extreme;
    private final boolean newest;
    private final boolean limited;
    private long term = 1;
    private int featureLevel;
    private long requestWindowMillis = 8_000;

    /** Creates the log generator for a seed. */
    public RandomLog(long seed) {
        this(seed, false);
    }

    private RandomLog(long seed, boolean extreme) {
        this.random = new SplittableRandom(seed);
        this.locksAndKeys = new RandomLockAndKeyCommands(random, this::number);
        this.remotes = new SplittableRandom(~seed);
        this.quotas = new SplittableRandom(31 * seed);
        this.tags = new SplittableRandom(37 * seed);
        this.tokens = new SplittableRandom(41 * seed);
        this.deletions = new SplittableRandom(43 * seed);
        this.limited = seed % 3 == 0;
        this.extreme = extreme;
        this.newest = seed % 2 == 0;
    }

    /** Returns a generator whose numbers may be extreme or invalid, even in client requests. */
    public static RandomLog extreme(long seed) {
        return new RandomLog(seed, true);
    }

    /** Returns a random next entry for the given state. */
    public LogEntry next(StateImage image) {
        List<LoggedCommand> commands = new ArrayList<>();
        featureLevel = image.featureLevel();
        if (image.logIndex() == 0) {
            commands.add(LoggedCommand.internal(new AdoptSettings(settings())));
            if (newest) {
                commands.add(LoggedCommand.internal(new RaiseFeatureLevel(term, FeatureLevel.NEWEST)));
            }
        }
        if (image.logIndex() % 30 == 20) {
            commands.add(LoggedCommand.internal(new FoundCluster(image.logIndex() / 3)));
        }
        if (image.logIndex() % 30 == 25) {
            commands.add(LoggedCommand.internal(new SetReplicaWait(term, image.logIndex() % 4 * 2_000)));
        }
        if (oneIn(25)) {
            term++;
        }
        if (image.scalars().startedTerm() != term && !oneIn(4)) {
            commands.add(LoggedCommand.internal(new BeginTerm(proposerTerm())));
        }
        for (int i = random.nextInt(4); i > 0; i--) {
            commands.add(command(image));
        }
        if (oneIn(image.featureLevel() >= FeatureLevel.PROBES ? 3 : 30)) {
            commands.add(LoggedCommand.internal(healthCheckCommand(image)));
        }
        if (image.featureLevel() >= FeatureLevel.LOCKS ? !oneIn(4) : oneIn(30)) {
            commands.add(random.nextInt(commands.size() + 1), logged(locksAndKeys.next(image), image));
        }
        if (remotes.nextInt(image.featureLevel() >= FeatureLevel.FEDERATION ? 6 : 60) == 0) {
            commands.add(LoggedCommand.internal(RemoteSamples.randomCommand(remotes, image)));
        }
        if (tokens.nextInt(image.featureLevel() >= FeatureLevel.TOKEN_ROTATION ? 4 : 60) == 0) {
            commands.add(TokenSamples.randomCommand(tokens));
        }
        if (limited && quotas.nextInt(12) == 0) {
            commands.add(LoggedCommand.internal(QuotaSamples.randomCommand(quotas, proposerTerm(), image)));
        }
        if (featureLevel >= FeatureLevel.NAMESPACE_DELETION
                && deletions.nextInt(image.quotas().quotaOf("default").isClosed() ? 2 : 100) == 0) {
            commands.add(LoggedCommand.internal(new DeleteNamespace("default", deletions.nextBoolean())));
        }
        for (Lease lease : image.leases().values()) {
            if (oneIn(4)) {
                seenBefore.add(new LeaseExpiryCandidate(lease.id(), lease.renewals()));
            }
        }
        return new LogEntry(
                new LogEntryHeader(term, image.logIndex() + 1, proposerTerm(), number(time(image))), commands);
    }

    private long time(StateImage image) {
        switch (random.nextInt(9)) {
            case 0, 1:
                return image.timeMillis();
            case 8:
                return boundaryTime(image);
            case 2:
                return image.timeMillis() - random.nextLong(5_000);
            case 3:
                return image.timeMillis() + random.nextLong(100_000);
            default:
                return image.timeMillis() + random.nextLong(1_100);
        }
    }

    /** Returns a time at which some deadline is exactly due, to expose off-by-one errors. */
    private long boundaryTime(StateImage image) {
        List<Long> times = new ArrayList<>(List.of(image.scalars().graceUntilMillis()));
        image.leases().values().forEach(lease -> times.add(lease.deadlineMillis()));
        image.clients().values().forEach(client -> times.add(client.cleanupAtMillis()));
        image.expiries().values().forEach(lapse -> times.add(lapse.countsUntilMillis()));
        image.preserved().values().forEach(hold -> times.add(hold.untilMillis()));
        image.overrides().values().forEach(override -> times.add(override.expiresAtMillis()));
        image.keys().lockDelays().values().forEach(delay -> times.add(delay.untilMillis()));
        image.services().values().stream()
                .flatMap(service -> service.instances().values().stream())
                .forEach(instance -> times.add(
                        instance.criticalRemovalAtMillis(image.scalars().graceUntilMillis(), image.featureLevel())));
        times.removeIf(time -> time < image.timeMillis() || time > image.timeMillis() + 1_000);
        return times.isEmpty() ? image.timeMillis() : oneOf(times);
    }

    private long proposerTerm() {
        return oneIn(15) ? term - 1 + random.nextInt(3) : term;
    }

    private LoggedCommand command(StateImage image) {
        if (!sent.isEmpty() && oneIn(5)) {
            return retry(image);
        }
        return logged(randomCommand(image), image);
    }

    private LoggedCommand logged(Command command, StateImage image) {
        boolean ofClient = command instanceof RegisterInstance
                || command instanceof UpdateInstance
                || command instanceof DeregisterInstance
                || command instanceof SetOverride
                || ((command instanceof OpenSession || command instanceof SessionCommand) && oneIn(3));
        if (!ofClient || oneIn(5)) {
            return new LoggedCommand(null, notAfter(image), command);
        }
        LoggedCommand logged = new LoggedCommand(request(image), notAfter(image), command);
        sent.add(logged);
        return logged;
    }

    /** Returns a retry of an earlier request of any age, occasionally with a different command. */
    private LoggedCommand retry(StateImage image) {
        int back = oneIn(3) ? sent.size() : Math.min(sent.size(), 6);
        LoggedCommand former = sent.get(sent.size() - 1 - random.nextInt(back));
        Command command = oneIn(10) ? updateInstance(image) : former.command();
        return new LoggedCommand(former.request(), notAfter(image), command);
    }

    private RequestId request(StateImage image) {
        int client = random.nextInt(CLIENTS);
        long sequence = ++sequences[client];
        long lowestUnanswered = Math.max(1, sequence - random.nextInt(8));
        long issuedAt = Math.max(RequestId.ISSUED_UNKNOWN, image.timeMillis() - (oneIn(2) ? 0 : random.nextLong(300)));
        return new RequestId("client-" + client, number(sequence), number(lowestUnanswered), number(issuedAt));
    }

    private long notAfter(StateImage image) {
        return oneIn(6)
                ? number(Math.max(1, image.timeMillis() + random.nextLong(1_000) - 300))
                : LoggedCommand.NO_LIMIT;
    }

    private Command randomCommand(StateImage image) {
        switch (random.nextInt(25)) {
            case 0, 1, 2, 3, 4:
                return new RegisterInstance(spec(), oneOf(List.of(Condition.values())), oneIn(2) ? leaseId(image) : 0);
            case 5, 6, 7, 8:
                return Fixtures.renew(
                        random.longs(random.nextInt(5), 0, image.scalars().nextLeaseId() + 2)
                                .toArray());
            case 9, 10:
                return updateInstance(image);
            case 11:
                return deregisterInstance(image);
            case 12, 13:
                if (image.featureLevel() >= FeatureLevel.TRAFFIC_CONTROL && oneIn(2)) {
                    return TrafficSamples.randomCommand(random, proposerTerm(), key(), image);
                }
                if (image.featureLevel() >= FeatureLevel.WEIGHTS ? oneIn(2) : oneIn(20)) {
                    return weightOverride();
                }
                return new SetOverride(
                        scope(),
                        oneOf(List.of(DeclaredInstanceStatus.values())),
                        "why",
                        "who",
                        oneIn(2) ? 0 : number(1 + random.nextLong(4_000)));
            case 14:
                return new ClearOverride(scope());
            case 15:
                return image.featureLevel() >= FeatureLevel.EXTENDED_PRESERVATION && oneIn(2)
                        ? new ExtendHold(key().service(), number(random.nextLong(20_000)))
                        : new ReleaseHold(
                                key().service(),
                                image.featureLevel() >= FeatureLevel.CONDITIONAL_OVERRIDES && oneIn(2));
            case 16:
                return new EndDue(number(proposerTerm()));
            case 17:
                if (oneIn(4)) {
                    return new RaiseFeatureLevel(
                            number(proposerTerm()), (int) number(random.nextInt(FeatureLevel.NEWEST + 1)));
                }
                return oneIn(4) ? new AdoptSettings(settings()) : new Barrier();
            case 18:
                return compareStates(image);
            default:
                return new ExpireLeases(proposerTerm(), seen(image));
        }
    }

    /**
     * Returns a command that needs the feature level of probes. It uses few instances, so that check definitions often replace earlier
     * ones.
     */
    private Command healthCheckCommand(StateImage image) {
        InstanceKey key = Fixtures.key("a/i-" + random.nextInt(2));
        ProtocolSpecificData origin =
                oneIn(2) ? ProtocolSpecificData.NONE : new ProtocolSpecificData("door", "" + random.nextInt(2));
        long leaseId = oneIn(6) ? leaseId(image) : UpdateInstance.ANY;
        List<HealthCheck> checks =
                oneIn(2) ? List.of(richCheck("disk")) : List.of(richCheck("port"), richCheck("disk"));
        return switch (random.nextInt(5)) {
            case 0 ->
                Fixtures.register(spec().toBuilder()
                        .key(key)
                        .checks(checks)
                        .origin(origin)
                        .build());
            case 1 ->
                new UpdateInstance(key, leaseId, UpdateInstance.ANY, null, null, checks, 0, oneIn(2) ? null : origin);
            case 2 ->
                new ReportCheck(
                        key,
                        leaseId,
                        oneIn(3) ? "port" : "disk",
                        oneOf(List.of(CheckStatus.values())),
                        "" + random.nextInt(2),
                        oneIn(2) ? null : probe());
            case 3 -> registerAtRevision(image);
            default ->
                new RemoveCritical(
                        proposerTerm(),
                        seen(image).stream().map(LeaseExpiryCandidate::id).toList());
        };
    }

    /**
     * Returns a conditional registration as protocol servers issue after a read: at the instance's revision, at another revision, or after
     * its removal.
     */
    private RegisterInstance registerAtRevision(StateImage image) {
        InstanceSpec spec = spec();
        long revision = new CatalogView(image)
                .find(spec.key())
                .map(there -> there.instance().modifiedRevision())
                .orElse(1L);
        return new RegisterInstance(
                spec,
                oneOf(List.of(Condition.values())),
                oneIn(2) ? leaseId(image) : 0,
                number(oneIn(2) ? revision : revision - 1 + random.nextInt(3)));
    }

    private HealthCheck richCheck(String name) {
        return new HealthCheck(
                name,
                oneIn(3) ? CheckStatus.PASSING : CheckStatus.CRITICAL,
                "",
                oneIn(3) ? null : probe(),
                number(oneOf(List.of(HealthCheck.NEVER_REMOVE, 300L, 2_000L))),
                number(HealthCheck.NO_TIMESTAMP));
    }

    private ProbeSpec probe() {
        ProbeSpec probe = new ProbeSpec(
                ProbeSpec.Kind.GRPC,
                oneIn(12) ? "missing" : "",
                "",
                "",
                Fixtures.metadata("key", oneIn(5) ? "new" : "old"),
                List.of(),
                "",
                false,
                number(200),
                100,
                2,
                3,
                oneIn(4) ? List.of(oneIn(2) ? "10.0.0.1" : "10.0.0.2") : List.of());
        return oneIn(6) ? probe.withoutSecrets() : probe;
    }

    /** Returns a consistency check at a recent or arbitrary index, with matching, differing or missing digests. */
    private CompareStates compareStates(StateImage image) {
        List<DigestReport> reports = new ArrayList<>();
        for (int i = 1; i <= 3 + 2 * random.nextInt(2); i++) {
            reports.add(new DigestReport("n" + i, oneIn(4) ? null : oneIn(4) ? random.nextLong(3) : image.digest()));
        }
        return new CompareStates(number(proposerTerm()), number(image.logIndex() + 1 - random.nextInt(4)), reports);
    }

    /** Returns the leases for an expiry command: mostly current references, and some stale ones. */
    private List<LeaseExpiryCandidate> seen(StateImage image) {
        List<LeaseExpiryCandidate> seen = new ArrayList<>();
        for (Lease lease : image.leases().values()) {
            if (!oneIn(4)) {
                seen.add(new LeaseExpiryCandidate(lease.id(), lease.renewals()));
            }
        }
        for (int i = random.nextInt(4); i > 0 && !seenBefore.isEmpty(); i--) {
            LeaseExpiryCandidate before = oneOf(seenBefore);
            seen.add(new LeaseExpiryCandidate(number(before.id()), number(before.renewals())));
        }
        return seen;
    }

    private DeregisterInstance deregisterInstance(StateImage image) {
        long leaseId = oneIn(3) ? UpdateInstance.ANY : leaseId(image);
        return image.featureLevel() >= FeatureLevel.DEREGISTRATION_REASONS && oneIn(2)
                ? new DeregisterInstance(key(), leaseId, oneIn(2) ? "" : "exit code 3", oneIn(2))
                : new DeregisterInstance(key(), leaseId);
    }

    private UpdateInstance updateInstance(StateImage image) {
        long revision = oneIn(2) ? UpdateInstance.ANY : number(random.nextLong(image.revision() + 2));
        return new UpdateInstance(
                key(),
                oneIn(2) ? UpdateInstance.ANY : leaseId(image),
                revision,
                oneIn(2) ? null : oneOf(List.of(DeclaredInstanceStatus.values())),
                oneIn(2) ? null : Fixtures.metadata("version", "" + random.nextInt(3)),
                oneIn(2) ? null : checks(),
                random.nextInt(3));
    }

    private InstanceSpec spec() {
        return InstanceSpec.builder(key())
                .endpoints(List.of(new Endpoint("", "http://10.0.0." + random.nextInt(3))))
                .metadata(
                        oneIn(2)
                                ? new TreeMap<>()
                                : Fixtures.metadata(oneIn(2) ? "version" : WarmupSyntax.KEY, "" + random.nextInt(3)))
                .tags(tags.nextInt(4) == 0 ? List.of("blue", tags.nextBoolean() ? "lead" : "x,Spare") : List.of("blue"))
                .exclusive(exclusiveTags())
                .zone(zone())
                .weight(1 + random.nextInt(3))
                .status(oneIn(3) ? oneOf(List.of(DeclaredInstanceStatus.values())) : DeclaredInstanceStatus.UP)
                .checks(checks())
                .ttlMillis(oneIn(10) ? InstanceSpec.NO_TTL : Math.max(0, number(1_000 + 500 * random.nextInt(8))))
                .removeAfterMillis(Math.max(-1, number(oneOf(List.of(0L, InstanceSpec.NEVER_REMOVE, 2_000L, 6_000L)))))
                .build();
    }

    /** Claims are rare enough that services keep gaining their first one and losing their last one. */
    private ExclusiveTags exclusiveTags() {
        return switch (tags.nextInt(featureLevel >= FeatureLevel.EXCLUSIVE_TAGS ? 8 : 200)) {
            case 0, 1 -> ExclusiveTags.of(List.of("lead"), List.of());
            case 2 -> ExclusiveTags.of(List.of("lead", "spare"), List.of());
            case 3 -> ExclusiveTags.of(List.of(), List.of("lead"));
            default -> ExclusiveTags.NONE;
        };
    }

    private List<HealthCheck> checks() {
        return oneIn(2) ? List.of() : List.of(new HealthCheck("disk", oneOf(List.of(CheckStatus.values())), ""));
    }

    private InstanceKey key() {
        return Fixtures.key(oneOf(SERVICES) + "/i-" + random.nextInt(INSTANCES));
    }

    private SetWeightOverride weightOverride() {
        InstanceKey key = key();
        WeightScope scope = oneIn(3)
                ? new WeightScope(key.service(), key.instanceId(), "")
                : new WeightScope(
                        key.service(),
                        "",
                        oneOf(List.of("", tags.nextBoolean() ? "blue" : "lead", "version=1", "version!=2")));
        return new SetWeightOverride(
                scope, random.nextInt(4), "why", "who", oneIn(2) ? 0 : number(1 + random.nextLong(4_000)));
    }

    private OverrideScope scope() {
        return switch (random.nextInt(4)) {
            case 0 -> OverrideScope.of(key().service());
            case 1 -> Fixtures.zone(zone());
            default -> OverrideScope.of(key());
        };
    }

    private String zone() {
        return oneIn(5) ? "" : "zone-" + random.nextInt(2);
    }

    private long leaseId(StateImage image) {
        return number(random.nextLong(image.scalars().nextLeaseId() + 2));
    }

    private ClusterSettings settings() {
        requestWindowMillis = Math.max(2_000, requestWindowMillis - 2_000 + random.nextLong(4_000));
        return new ClusterSettings(
                500 + random.nextLong(2_000),
                requestWindowMillis,
                8 + random.nextInt(30),
                6 + random.nextInt(4),
                10 + random.nextInt(10),
                40 + random.nextInt(20),
                2 + random.nextInt(3),
                1_000 + random.nextLong(6_000));
    }

    /** Returns the given number or, if extreme values are enabled, sometimes an extreme one. */
    private long number(long sensible) {
        return extreme && oneIn(4) ? oneOf(EXTREME_VALUES) : sensible;
    }

    private boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    private <T> T oneOf(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
