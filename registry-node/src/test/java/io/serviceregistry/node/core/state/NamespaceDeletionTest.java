package io.serviceregistry.node.core.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.codec.StateImageCodec;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.command.Barrier;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.NodeNamespace;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lease.BeginTerm;
import io.serviceregistry.node.core.lease.ExpireLeases;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.quota.Quota;
import io.serviceregistry.node.core.quota.SetQuota;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.RandomLog;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.proto.log.v1.SnapshotRecord;
import io.serviceregistry.proto.log.v1.SnapshotRecord.RecordCase;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The deletion of a namespace in the state machine. */
class NamespaceDeletionTest {
    private static final String SHOP = "shop";
    private static final DeleteNamespace DELETE = new DeleteNamespace(SHOP, false);
    private static final DeleteNamespace FORCE = new DeleteNamespace(SHOP, true);
    private static final QualifiedName LOCK = new QualifiedName(SHOP, "leader");
    private static final CommandOutcome LIVE =
            new CommandOutcome.Rejected(RejectionReason.NAMESPACE_IN_USE, DeleteNamespace.LIVE_CLIENTS);
    private static final CommandOutcome CLOSED = new CommandOutcome.Rejected(
            RejectionReason.REGISTRY_FULL, Quota.CLOSED_BYTES, ExceededLimit.NAMESPACE_SIZE);
    private static final CommandOutcome NOT_FOUND = CommandOutcome.rejected(RejectionReason.NAMESPACE_NOT_FOUND);

    private final StateMachineDriver registry = StateMachineDriver.started();

    /** Fails if a feature that {@link RandomLog} uses stores the name of a namespace, and the deletion misses it. */
    @Test
    void noSnapshotRecordNamesADeletedNamespace() {
        Set<RecordCase> removed = EnumSet.noneOf(RecordCase.class);
        for (long seed = 0; seed < 12; seed += 2) {
            RandomLog log = new RandomLog(seed);
            RegistryState state = new RegistryState(StateImage.empty());
            for (int i = 1; i <= 400; i++) {
                RandomLog.LogEntry entry = log.next(state.image());
                state.beginEntry(entry.header());
                entry.commands().forEach(state::apply);
                if (i % 20 == 0 && state.image().federation().homeOf("default").isEmpty()) {
                    recordsOfDefault(state.image()).forEach(row -> removed.add(row.getRecordCase()));
                    assertThat(recordsOfDefault(withoutDefault(state.image())))
                            .as("seed %s, entry %s", seed, i)
                            .isEmpty();
                }
            }
        }
        assertThat(removed)
                .contains(
                        RecordCase.INSTANCE,
                        RecordCase.OVERRIDE,
                        RecordCase.WIDE_OVERRIDE,
                        RecordCase.WEIGHT_OVERRIDE,
                        RecordCase.LAPSE,
                        RecordCase.REPLACED_LEASE,
                        RecordCase.DEED,
                        RecordCase.SESSION,
                        RecordCase.KEY_VALUE,
                        RecordCase.TOMBSTONE,
                        RecordCase.QUOTA);
    }

    @Test
    void aLiveClientPreventsAnUnforcedDeletion() {
        InstanceSpec checked = spec(SHOP, "db", 0).withChecks(List.of(Fixtures.check("tcp", CheckStatus.PASSING)));
        for (Command client : List.of(
                Fixtures.register(spec(SHOP, "a", 5_000)),
                Fixtures.register(spec(NodeNamespace.of(SHOP), "host", 5_000)),
                Fixtures.register(checked),
                new OpenSession(SessionSpec.of(LOCK, 5_000)))) {
            registry.apply(client);
            long digest = registry.digest();
            assertThat(registry.apply(DELETE)).as("%s", client).isEqualTo(LIVE);
            assertThat(registry.digest()).isEqualTo(digest);
            assertThat(registry.applyTogether(FORCE, DELETE)).containsOnly(CommandOutcome.DONE);
        }
    }

    @Test
    void aForcedDeletionKeepsClientsAndNodesOutUntilTheQuotaIsCleared() {
        RegisterInstance instance = Fixtures.register(spec(SHOP, "a", 5_000));
        RegisterInstance node = Fixtures.register(spec(NodeNamespace.of(SHOP), "host", 5_000));
        long lease = registry.register(instance).id();
        registry.apply(FORCE);
        registry.restart();

        assertThat(registry.applyTogether(
                        new RegisterInstance(instance.spec(), Condition.PREVIOUS_LEASE, lease),
                        node,
                        new OpenSession(SessionSpec.of(LOCK, 0))))
                .containsOnly(CLOSED);
        assertThat(registry.apply(FORCE)).isEqualTo(NOT_FOUND);
        registry.apply(new SetQuota(SHOP, 0, 0));
        assertThat(registry.apply(DELETE)).isEqualTo(NOT_FOUND);
        registry.register(instance);
        registry.register(node);
    }

    @Test
    void theNextOwnerGetsALockOnlyAfterItsFormerHolderMustHaveNoticed() {
        long former = open();
        registry.apply(new AcquireLock(LOCK, former, "", false));
        registry.applyTogether(FORCE, DELETE);
        registry.advance(4_000);
        long next = open();
        registry.apply(new AcquireLock(LOCK, next, "", true));
        assertThat(registry.image().locks().findHolder(LOCK)).isEmpty();

        registry.advance(1_000);
        registry.expireAll();
        assertThat(registry.image().locks().findHolder(LOCK).orElseThrow().sessionId())
                .isEqualTo(next);
    }

    @Test
    void aLargeNamespaceGoesInBoundedStepsThatSurviveARestartAndSpareOthers() {
        registry.register("web/other");
        registry.applyTogether(IntStream.range(0, 1_500)
                .mapToObj(i -> Fixtures.register(spec(SHOP, "i" + i, 0)))
                .toArray(Command[]::new));

        List<Integer> removed = new ArrayList<>();
        while (registry.apply(DELETE) instanceof CommandOutcome.Updated) {
            removed.add(registry.lastChanges().size());
            registry.restart();
            assertThat(registry.apply(Fixtures.register(spec(SHOP, "late", 0)))).isEqualTo(CLOSED);
        }

        assertThat(removed).as("the history goes first").containsExactly(0, 500);
        assertThat(registry.image().instances()).isOne();
        assertThat(registry.image().history()).hasSize(1);
        assertThat(registry.image().quotas().quotas()).isEmpty();
    }

    @Test
    void retainedInstancesGoWithTheirSelfPreservation() {
        IntStream.range(0, 8).forEach(i -> registry.register(Fixtures.register(spec(SHOP, "i" + i, 5_000))));
        registry.advance(5_000);
        registry.expireAll();
        assertThat(registry.image().preserved()).isNotEmpty();

        assertThat(registry.apply(DELETE)).isEqualTo(CommandOutcome.DONE);
        assertThat(registry.lastChanges()).hasSize(8).allMatch(change -> change.reason() == ChangeReason.DEREGISTERED);
        assertThat(List.of(
                        registry.image().preserved(),
                        registry.image().expiries(),
                        registry.image().history()))
                .allMatch(Map::isEmpty);
    }

    @Test
    void onlyAnAdministratorOfTheClusterRemovesTheRulesThatNameTheNamespace() {
        AccessRule own = new AccessRule(List.of(AccessVerb.ADMIN), SHOP, "*");
        AccessRule prefix = new AccessRule(List.of(AccessVerb.DISCOVER), "sh*", "*");
        for (SetGrant grant : List.of(
                AuthFixtures.grant("lead", own),
                AuthFixtures.grant("root", own, AccessRule.EVERYTHING),
                AuthFixtures.grant("reader", prefix))) {
            apply(AuthFixtures.byOperator(grant));
        }
        CommandOutcome denied = CommandOutcome.rejected(RejectionReason.PERMISSION_DENIED);

        assertThat(registry.apply(DELETE))
                .as("anonymous, without access control")
                .isEqualTo(denied);
        assertThat(apply(AuthFixtures.by(AuthFixtures.tokenIdentity("lead"), DELETE)))
                .isEqualTo(denied);
        assertThat(apply(AuthFixtures.by(AuthFixtures.tokenIdentity("root"), DELETE)))
                .isEqualTo(CommandOutcome.DONE);
        assertThat(registry.image().access().grants().values())
                .extracting(Grant::principal, Grant::rules)
                .containsExactly(
                        tuple("token:reader", List.of(prefix)), tuple("token:root", List.of(AccessRule.EVERYTHING)));
    }

    @Test
    void theTokensOfTheTeamAreRevokedAlthoughTheyMayDiscoverOtherTeams() {
        AccessRule own = new AccessRule(List.of(AccessVerb.REGISTER), SHOP, "*");
        AccessRule shared = new AccessRule(List.of(AccessVerb.DISCOVER), "pay", "web");
        AccessRule foreign = new AccessRule(List.of(AccessVerb.REGISTER), "pay", "web");
        AccessRule lead = new AccessRule(List.of(AccessVerb.ADMIN), SHOP, "*");
        for (SetGrant grant : List.of(
                AuthFixtures.grant("lead", lead, shared),
                AuthFixtures.grant("shop.web", own, shared),
                AuthFixtures.grant("shop.reader", shared),
                AuthFixtures.grant("shop.metrics"),
                AuthFixtures.grant("shop.both", own, foreign),
                AuthFixtures.grant("shop.eu.web", shared),
                AuthFixtures.grant("pay.web", own, shared),
                AuthFixtures.grant("metrics"),
                new SetGrant("jwt:leads", List.of(lead, shared), null, null, ""))) {
            apply(AuthFixtures.byOperator(grant));
        }

        assertThat(apply(AuthFixtures.byOperator(DELETE))).isEqualTo(CommandOutcome.DONE);
        assertThat(registry.image().access().grants().values())
                .extracting(Grant::principal, Grant::rules)
                .containsExactly(
                        tuple("jwt:leads", List.of(shared)),
                        tuple("token:metrics", List.of()),
                        tuple("token:pay.web", List.of(shared)),
                        tuple("token:shop.both", List.of(foreign)),
                        tuple("token:shop.eu.web", List.of(shared)));
        assertThat(apply(AuthFixtures.byOperator(DELETE))).isEqualTo(NOT_FOUND);
    }

    @Test
    void theLowerLevelRejectsIt() {
        assertThat(StateMachineDriver.startedAt(FeatureLevel.NAMESPACE_DELETION - 1)
                        .apply(DELETE))
                .isEqualTo(new CommandOutcome.Rejected(
                        RejectionReason.FEATURE_LEVEL_TOO_LOW, FeatureLevel.NAMESPACE_DELETION));
    }

    private CommandOutcome apply(LoggedCommand command) {
        return registry.apply(registry.nextHeader(registry.timeMillis()), List.of(command))
                .get(0)
                .result()
                .outcome();
    }

    private long open() {
        return ((CommandOutcome.Registered) registry.apply(new OpenSession(SessionSpec.of(LOCK, 5_000)))).leaseId();
    }

    private static InstanceSpec spec(String namespace, String id, long ttlMillis) {
        return Fixtures.spec("web/" + id, ttlMillis, 60_000).toBuilder()
                .key(InstanceKey.of(namespace, "web", id))
                .build();
    }

    /** Deletes the namespace, and waits until its revoked sessions and lock delays have ended. */
    private static StateImage withoutDefault(StateImage image) {
        RegistryState state = new RegistryState(image);
        long term = image.scalars().term();
        for (int second = 0; second < 90; second++) {
            state.beginEntry(new LogEntryHeader(
                    term, state.image().logIndex() + 1, term, state.image().timeMillis() + 1_000));
            var leases = state.image().leases().values().stream()
                    .map(lease -> new LeaseExpiryCandidate(lease.id(), lease.renewals()))
                    .toList();
            Stream.of(
                            second == 0 ? new BeginTerm(term) : new Barrier(),
                            new DeleteNamespace("default", second < 5),
                            new ExpireLeases(term, leases))
                    .forEach(command -> state.apply(LoggedCommand.internal(command)));
        }
        return state.image();
    }

    /** Omits what stays: the settings of federation, drains of all namespaces, and the revision at which the keys were deleted. */
    private static List<SnapshotRecord> recordsOfDefault(StateImage image) {
        List<SnapshotRecord> rows = new ArrayList<>();
        try {
            ByteArrayOutputStream out = new ByteArrayOutputStream();
            StateImageCodec.write(image, "test", out);
            for (InputStream in = new ByteArrayInputStream(out.toByteArray()); in.available() > 0; ) {
                rows.add(SnapshotRecord.parseDelimitedFrom(in));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        rows.removeIf(row -> !row.toByteString()
                        .toString(StandardCharsets.ISO_8859_1)
                        .contains("default")
                || row.hasRemote()
                || row.hasAdoptedNamespace()
                || row.getWideOverride().getScope().getGroup().getNamespace().equals("*")
                || (row.hasPrefixTombstone()
                        && row.getPrefixTombstone().getKey().getName().isEmpty()));
        return rows;
    }
}
