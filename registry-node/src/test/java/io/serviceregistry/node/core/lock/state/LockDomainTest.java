package io.serviceregistry.node.core.lock.state;

import static io.serviceregistry.node.testkit.LockAndKeySamples.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.cluster.FoundCluster;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.LockClaim;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateInvariants;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LockDomainTest {
    private static final QualifiedName LOCK = name("orders/leader");
    private static final long TTL = 3_000;

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);
    private long sequence;

    @BeforeEach
    void raiseLevel() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.NEWEST));
    }

    @Test
    void grantsALockInTheOrderOfRequestsWithRisingTokens() {
        long young = open();
        long old = open();
        long third = open();
        long first = acquire(old, true);
        assertThat(acquire(third, true)).isZero();
        assertThat(acquire(young, true)).isZero();
        assertThat(acquire(third, true)).as("keeps its place").isZero();

        registry.apply(new ReleaseLock(LOCK, old));
        LockClaim second = holder();
        registry.apply(new CloseSession("default", third));

        assertThat(second.sessionId()).isEqualTo(third);
        assertThat(holder().sessionId()).isEqualTo(young);
        assertThat(List.of(0L, first, second.token(), holder().token()))
                .isSorted()
                .doesNotHaveDuplicates();
    }

    @Test
    void aTryDoesNotJoinTheQueueAndAWaiterCanLeaveIt() {
        long holder = open();
        long other = open();
        acquire(holder, false);
        assertThat(acquire(other, false)).isZero();
        assertThat(registry.apply(new ReleaseLock(LOCK, other)))
                .isEqualTo(CommandOutcome.rejected(RejectionReason.LOCK_NOT_HELD));

        acquire(other, true);
        registry.apply(new ReleaseLock(LOCK, other));
        registry.apply(new ReleaseLock(LOCK, holder));

        assertThat(registry.image().locks().claims()).isEmpty();
    }

    @Test
    void aHolderPublishesANewValueUnderTheSameToken() {
        long session = open();
        long token = acquire(session, false);

        assertThat(registry.apply(new AcquireLock(LOCK, session, "new", false)))
                .isEqualTo(new CommandOutcome.Updated(token));
        assertThat(holder().value()).isEqualTo("new");
        assertThat(holder().modifiedRevision()).isGreaterThan(token);
    }

    @Test
    void expiryIsFinalAndPassesLocksOnWhileServicesArePreserved() {
        registry.registerMany("payments", 10, TTL, 0);
        long dead = open();
        long live = open();
        acquire(dead, true);
        acquire(live, true);
        registry.advance(TTL - 1);
        registry.apply(Fixtures.renew(live));
        registry.advance(1);

        registry.expireAll();

        assertThat(registry.holds("payments")).isTrue();
        assertThat(holder().sessionId()).isEqualTo(live);
        assertThat(((CommandOutcome.Renewed) registry.apply(Fixtures.renew(dead))).unknown())
                .containsExactly(dead);
        assertThat(registry.apply(new AcquireLock(LOCK, dead, "", true)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.SESSION_NOT_FOUND, dead));
    }

    @ParameterizedTest
    @CsvSource({"holder, operator, true", "holder, operator, false", "node:n1, node:n1, true"})
    void aLockThatIsTakenAwayPassesOnWhenItsSessionWouldHaveExpired(String opener, String taker, boolean release) {
        long former = openAs(opener);
        long waiter = open();
        acquire(former, true);
        acquire(waiter, true);

        assertThat(as(taker, release ? new ReleaseLock(LOCK, former) : new CloseSession("default", former)))
                .isEqualTo(CommandOutcome.DONE);
        assertThat(as(taker, new CloseSession("default", former)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.SESSION_NOT_FOUND, former));
        registry.advance(TTL - 1);
        assertThat(((CommandOutcome.Renewed) registry.apply(Fixtures.renew(former))).unknown())
                .containsExactly(former);
        registry.apply(Fixtures.renew(waiter));
        registry.expireAll();
        assertThat(registry.image().locks().findHolder(LOCK)).isEmpty();

        registry.advance(1);
        registry.expireAll();
        assertThat(holder().sessionId()).isEqualTo(waiter);
    }

    @Test
    void aLockThatIsTakenAwayPassesOnWhenItsHolderClosesTheSession() {
        long former = openAs("holder");
        acquire(former, true);
        as("operator", new CloseSession("default", former));
        long next = open();
        assertThat(acquire(next, false)).isZero();

        assertThat(as("holder", new CloseSession("default", former))).isEqualTo(CommandOutcome.DONE);

        assertThat(acquire(next, false)).isPositive();
    }

    @Test
    void anyClientEndsAConsulSessionOrAWaitAtOnce() {
        long consul = ((CommandOutcome.Registered)
                        as("consul", new OpenSession(new SessionSpec(LOCK, TTL, false, 0, "{}"))))
                .leaseId();
        long leaving = openAs("waiter");
        long next = open();
        Stream.of(consul, leaving, next).forEach(session -> acquire(session, true));

        as("operator", new ReleaseLock(LOCK, leaving));
        as("operator", new CloseSession("default", consul));

        assertThat(holder().sessionId()).isEqualTo(next);
        assertThat(registry.image().locks().findSession("default", leaving)).isPresent();
    }

    @Test
    void aSessionCannotBeUsedInAnotherNamespace() {
        long session = open();
        CommandOutcome notFound = new CommandOutcome.Rejected(RejectionReason.SESSION_NOT_FOUND, session);

        assertThat(registry.apply(new AcquireLock(new QualifiedName("other", "a"), session, "", true)))
                .isEqualTo(notFound);
        assertThat(registry.apply(new CloseSession("other", session))).isEqualTo(notFound);
    }

    @Test
    void oneReleaseNotifiesOneOfAThousandWaitersAndLeavesTheCatalogRevision() {
        long revision = registry.revision();
        List<Long> sessions = new ArrayList<>(List.of(openAs("c")));
        sessions.addAll(openMany(LockDomain.MAX_WAITERS + 1));
        List<CommandOutcome> outcomes = registry.applyTogether(
                sessions.stream().map(id -> new AcquireLock(LOCK, id, "", true)).toArray(Command[]::new));
        assertThat(outcomes)
                .filteredOn(CommandOutcome.Rejected.class::isInstance)
                .containsExactly(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_LOCK_WAITERS, 1_000));

        var released = registry.request(new RequestId("c", ++sequence, 1, 0), new ReleaseLock(LOCK, sessions.get(0)));

        assertThat(released.topics())
                .containsExactlyInAnyOrder(ChangeTopic.lockHolder(LOCK), ChangeTopic.lockWaiter(LOCK, sessions.get(1)));
        assertThat(registry.revision()).isEqualTo(revision);
    }

    @Test
    void rejectsSessionsAndLocksBeyondTheirLimits() {
        RegistryState state = new RegistryState(registry.image());
        Function<Command, CommandOutcome> apply =
                command -> state.apply(LoggedCommand.internal(command)).result().outcome();
        Command open = new OpenSession(SessionSpec.of(LOCK, TTL));
        List<Long> sessions = Stream.generate(() -> ((CommandOutcome.Registered) apply.apply(open)).leaseId())
                .limit(LockDomain.MAX_SESSIONS)
                .toList();
        for (int i = 0; i < LockDomain.MAX_CLAIMS; i++) {
            var unused =
                    apply.apply(new AcquireLock(name("l" + i), sessions.get(i / LockDomain.MAX_PER_SESSION), "", true));
        }

        assertThat(apply.apply(open)).isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_SESSIONS, 10_000));
        assertThat(apply.apply(new AcquireLock(LOCK, sessions.get(0), "", true)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.SESSION_FULL, 100));
        assertThat(apply.apply(new AcquireLock(LOCK, sessions.get(9_999), "", true)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_LOCKS, 50_000));
    }

    @Test
    void aCallerNeedsThePermissionOnTheNameOfTheSession() {
        long session = open();
        registry.apply(
                registry.nextHeader(registry.timeMillis()),
                List.of(
                        AuthFixtures.byOperator(
                                AuthFixtures.grant("jobs", AuthFixtures.rule(AccessVerb.LOCK, "jobs/*"))),
                        AuthFixtures.byOperator(new SetClosed(true))));

        assertThat(Stream.of(
                        new CloseSession("default", session),
                        new AcquireLock(name("jobs/1"), session, "", true),
                        new OpenSession(SessionSpec.of(name("?"), TTL))))
                .allSatisfy(command -> assertThat(asJobs(command))
                        .isEqualTo(CommandOutcome.rejected(RejectionReason.PERMISSION_DENIED)));
        assertThat(asJobs(new OpenSession(SessionSpec.of(name("jobs/1"), TTL))))
                .isInstanceOf(CommandOutcome.Registered.class);
    }

    @Test
    void aRestoreEndsAllSessionsAndTokensRiseAboveThoseGrantedAfterTheBackup() {
        long session = open();
        acquire(session, true);
        StateImage backup = registry.image();
        registry.apply(new ReleaseLock(LOCK, session));
        long latest = acquire(open(), true);

        StateImage restored = BackupRestorer.of(backup);

        StateInvariants.check(restored);
        assertThat(restored.locks().sessions()).isEmpty();
        assertThat(restored.locks().revision()).isGreaterThan(latest);
    }

    @Test
    void aRestoreWaitsForTheLongestSessionSoFarAndItsLockDelay() {
        registry.apply(new RaiseFeatureLevel(registry.image().scalars().term(), FeatureLevel.NEWEST));
        long session = registry.image().scalars().nextLeaseId();
        registry.apply(new OpenSession(new SessionSpec(LOCK, 3_600_000, false, 15_000, "")));
        registry.apply(new CloseSession("default", session));

        StateImage restored = BackupRestorer.of(BackupRestorer.of(registry.image(), 0));

        assertThat(restored.locks().fence().untilMillis() - restored.timeMillis())
                .isEqualTo(3_615_000);
    }

    @Test
    void tokensStartAboveTheBootstrapId() {
        registry.apply(new FoundCluster(1_000_000));

        assertThat(acquire(open(), false)).isGreaterThan(1_000_000);
    }

    private CommandOutcome asJobs(Command command) {
        return registry.apply(
                        registry.nextHeader(registry.timeMillis()),
                        List.of(AuthFixtures.by(AuthFixtures.tokenIdentity("jobs"), command)))
                .get(0)
                .result()
                .outcome();
    }

    private CommandOutcome as(String client, Command command) {
        return registry.request(new RequestId(client, ++sequence, 1, 0), command)
                .result()
                .outcome();
    }

    private long openAs(String client) {
        return ((CommandOutcome.Registered) as(client, new OpenSession(SessionSpec.of(LOCK, TTL)))).leaseId();
    }

    private long open() {
        return openMany(1).get(0);
    }

    private List<Long> openMany(int count) {
        Command[] commands = Collections.nCopies(count, new OpenSession(SessionSpec.of(LOCK, TTL)))
                .toArray(Command[]::new);
        return registry.applyTogether(commands).stream()
                .map(outcome -> ((CommandOutcome.Registered) outcome).leaseId())
                .toList();
    }

    private long acquire(long session, boolean enqueue) {
        return ((CommandOutcome.Updated) registry.apply(new AcquireLock(LOCK, session, "", enqueue)))
                .modifiedRevision();
    }

    private LockClaim holder() {
        return registry.image().locks().findHolder(LOCK).orElseThrow();
    }
}
