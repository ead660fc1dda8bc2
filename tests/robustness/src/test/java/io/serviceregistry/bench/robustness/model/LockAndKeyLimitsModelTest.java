package io.serviceregistry.bench.robustness.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.codec.OutcomeCodec;
import io.serviceregistry.node.core.access.RevokeGrant;
import io.serviceregistry.node.core.access.SetGrant;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.Command;
import io.serviceregistry.node.core.command.LogEntryHeader;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.federation.ConfirmHomes;
import io.serviceregistry.node.core.federation.RemoveRemote;
import io.serviceregistry.node.core.federation.SetRemote;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValueLimits;
import io.serviceregistry.node.core.kv.SetKeyValueLimits;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.ResumeLocks;
import io.serviceregistry.node.core.lock.SessionHoldings;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.RandomLog.LogEntry;
import io.serviceregistry.node.testkit.RemoteSamples;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.v1.ErrorReason;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePSet;

/** Compares the model with the node at the limits of locks, lock delays and tombstones, and for entity tags, which random logs do not reach. */
class LockAndKeyLimitsModelTest {
    private RegistryState node = new RegistryState(StateImage.empty());
    private RegistryModel model = new RegistryModel();

    @BeforeEach
    void raiseLevel() {
        applyToBoth(new RaiseFeatureLevel(1, FeatureLevel.NEWEST));
    }

    @Test
    void bothRejectTheFirstSessionAndClaimBeyondEachLimit() {
        fill(LongStream.range(1, 10_000).mapToObj(i -> open()));
        fill(LongStream.rangeClosed(1, 1_000).mapToObj(session -> acquire("crowded", session)));
        fill(LongStream.range(0, 48_998).mapToObj(i -> acquire("lock" + i, 2_000 + i / 100)));
        model = new RegistryModel(ModelMatchesNodeTest.records(node.image()));

        assertThat(Stream.of(
                                open(),
                                open(),
                                acquire("crowded", 1_001),
                                acquire("crowded", 1_002),
                                acquire("new", 2_000),
                                acquire("new", 1),
                                acquire("new", 2))
                        .map(this::applyToBoth))
                .containsExactly(
                        ErrorReason.ERROR_REASON_UNSPECIFIED,
                        ErrorReason.ERROR_REASON_TOO_MANY_SESSIONS,
                        ErrorReason.ERROR_REASON_UNSPECIFIED,
                        ErrorReason.ERROR_REASON_TOO_MANY_LOCK_WAITERS,
                        ErrorReason.ERROR_REASON_SESSION_FULL,
                        ErrorReason.ERROR_REASON_UNSPECIFIED,
                        ErrorReason.ERROR_REASON_TOO_MANY_LOCKS);
    }

    @Test
    void bothMergeTheSameTombstonesAndKnowTheSameChanges() {
        // A tenth of the keys is outside any directory, and the middle of those names is often inside a surrogate pair.
        IntFunction<String> key = i -> i % 10 == 0
                ? i + "\uD83D\uDE80".repeat(3 + i % 7)
                : "d" + i % 7 + "/" + i % 400 + "/".repeat(1 + i % 6) + i;
        fill(IntStream.range(0, 100).boxed().flatMap(round -> writeAndDelete(key, round)));
        model = new RegistryModel(ModelMatchesNodeTest.records(node.image()));

        IntStream.range(100, 116)
                .boxed()
                .flatMap(round -> writeAndDelete(key, round))
                .forEach(this::applyToBoth);

        assertSameTombstones();
        assertThat(model.state.prefixTombstones).hasSize(1_000);
        for (String prefix : List.of("", "d3/", "d3/3/", "d1/1/1", "10", "untouched")) {
            for (long revision : List.of(1L, 20L, 33L, 232L)) {
                ModelMatchesNodeTest.compareKeyChanges(node.image().keys(), model, prefix, revision);
            }
        }
    }

    @Test
    void bothLeaveOnePrefixTombstoneForMoreThanAThousandDeletedKeys() {
        // The two symbols differ only in the second half of their surrogate pairs.
        fill(IntStream.range(0, 1_001)
                .mapToObj(i -> put(1, none -> "many/x" + (i % 2 == 0 ? "\uD83D\uDE80" : "\uD83D\uDE81") + i, 0)));
        fill(IntStream.range(0, 1_000).mapToObj(i -> put(1, none -> "fewer/" + i, 0)));
        model = new RegistryModel(ModelMatchesNodeTest.records(node.image()));

        applyToBoth(deletePrefix("m"));
        applyToBoth(deletePrefix("f"));

        assertSameTombstones();
        assertThat(model.state.prefixTombstones).containsOnlyKeys(new ModelName("default", "many/x"));
        assertThat(model.state.tombstones).hasSize(1_000);
    }

    @Test
    void bothGiveASessionWithALockDelayNoFurtherKeyAtTheLimitOfLockDelays() {
        Command openDelayed = new OpenSession(new SessionSpec(new QualifiedName("default", "s"), 0, false, 1_000, ""));
        fill(Stream.of(
                new SetKeyValueLimits(new KeyValueLimits(1 << 20, 60_000, 1)), open(), openDelayed, openDelayed));
        fill(IntStream.range(4, 504)
                .boxed()
                .flatMap(id -> Stream.of(
                        openDelayed, put(id == 4 ? 99 : 100, i -> id + "/" + i, id), new CloseSession("default", id))));
        fill(Stream.of(put(1, i -> "last", 3)));
        model = new RegistryModel(ModelMatchesNodeTest.records(node.image()));

        assertThat(applyToBoth(put(1, i -> "a", 2))).isEqualTo(ErrorReason.ERROR_REASON_UNSPECIFIED);
        applyToBoth(new CloseSession("default", 3));

        assertThat(applyToBoth(put(1, i -> "b", 2))).isEqualTo(ErrorReason.ERROR_REASON_TOO_MANY_LOCKS);
        assertThat(Stream.of(put(1, i -> "a", 2), put(1, i -> "b", 1)).map(this::applyToBoth))
                .containsOnly(ErrorReason.ERROR_REASON_UNSPECIFIED);
    }

    @Test
    void bothCloseASessionOnlyIfItStillHasTheSameLocksAndKeys() {
        Stream.of(open(), open(), acquire("taken", 2), acquire("held", 1), acquire("taken", 1))
                .forEach(this::applyToBoth);
        QualifiedName held = new QualifiedName("default", "held");

        for (List<Command> change : List.<List<Command>>of(
                List.of(put(1, i -> "key", 1)),
                List.of(new ReleaseLock(new QualifiedName("default", "taken"), 2)),
                List.of(new ReleaseLock(held, 1), acquire("held", 1)))) {
            Command close = closeAsShown(1);
            change.forEach(this::applyToBoth);
            assertThat(applyToBoth(close)).as("after %s", change).isEqualTo(ErrorReason.ERROR_REASON_CONDITION_FAILED);
        }

        Command close = closeAsShown(1);
        Stream.of(put(1, i -> "key", 1), new AcquireLock(held, 1, "another value", true))
                .forEach(this::applyToBoth);
        assertThat(applyToBoth(close)).isEqualTo(ErrorReason.ERROR_REASON_UNSPECIFIED);
        assertThat(node.image().locks().sessions()).containsOnlyKeys(2L);
    }

    @Test
    void bothRevokeAGrantOnlyIfItIsUnchanged() {
        List<AccessRule> rules = List.of(AccessRule.ALL_LOCKS_AND_KEYS);
        applyToBoth(AuthFixtures.byOperator(new SetGrant("jwt:ana", List.of(), "on call", null, "")));

        for (Command change : List.of(
                new SetGrant("jwt:ana", rules, null, null, ""),
                new SetGrant("jwt:ana", rules, "lead", null, ""),
                new SetGrant("jwt:ana", rules, null, 60_000L, ""))) {
            LoggedCommand revoke = revokeAsShown("jwt:ana");
            applyToBoth(AuthFixtures.byOperator(change));
            assertThat(applyToBoth(revoke)).as("after %s", change).isEqualTo(ErrorReason.ERROR_REASON_CONDITION_FAILED);
        }

        assertThat(applyToBoth(revokeAsShown("jwt:ana"))).isEqualTo(ErrorReason.ERROR_REASON_UNSPECIFIED);
        assertThat(node.image().access().grants()).isEmpty();
    }

    @Test
    void bothSuspendKeyWritesAfterARestore() {
        node = new RegistryState(BackupRestorer.of(node.image()));
        fill(Stream.of("west", "north").map(name -> new SetRemote(RemoteSamples.remote(name), false)));
        node = new RegistryState(BackupRestorer.of(node.image()));
        fill(Stream.of(open()));
        model = new RegistryModel(ModelMatchesNodeTest.records(node.image()));
        long session = node.image().locks().sessions().firstKey();
        KeyOperation absent = KeyOperation.of(KeyOperation.Type.CHECK_REVISION, "lock", 0);
        KeyOperation attach = KeyOperation.of(KeyOperation.Type.PUT, "lock", session);
        Command lock = new KeyTransaction("default", List.of(absent, attach));
        List<Command> writes = List.of(lock, put(1, i -> "k", 0), deletePrefix(""));

        Stream<Command> steps = Stream.of(
                new ConfirmHomes("west", List.of(), List.of("default")),
                new RemoveRemote("north"),
                new ResumeLocks(false, true, ""),
                new ResumeLocks(false, false, "default"),
                new ResumeLocks(true, false, ""));
        assertThat(steps.map(step -> countAcceptedAfter(step, writes))).containsExactly(0L, 1L, 1L, 2L, 3L);
    }

    private long countAcceptedAfter(Command step, List<Command> writes) {
        applyToBoth(step);
        return writes.stream()
                .map(this::applyToBoth)
                .filter(ErrorReason.ERROR_REASON_UNSPECIFIED::equals)
                .count();
    }

    private void assertSameTombstones() {
        ModelState expected = new RegistryModel(ModelMatchesNodeTest.records(node.image())).state;
        assertThat(model.state.tombstones).isEqualTo(expected.tombstones);
        assertThat(model.state.prefixTombstones).isEqualTo(expected.prefixTombstones);
    }

    private static Stream<Command> writeAndDelete(IntFunction<String> key, int round) {
        return Stream.of(put(100, i -> key.apply(100 * round + i), 0), deletePrefix(""));
    }

    private static Command put(int keys, IntFunction<String> key, long session) {
        return new KeyTransaction(
                "default",
                IntStream.range(0, keys)
                        .mapToObj(i -> KeyOperation.of(KeyOperation.Type.PUT, key.apply(i), session))
                        .toList());
    }

    private static Command deletePrefix(String prefix) {
        return new KeyTransaction("default", List.of(KeyOperation.of(KeyOperation.Type.DELETE_PREFIX, prefix, 0)));
    }

    private Command closeAsShown(long session) {
        StateImage image = node.image();
        var claims = image.locks().claims().values().stream()
                .filter(claim -> claim.sessionId() == session)
                .toList();
        var keys = image.keys().keysBySession().getOrDefault(session, TreePSet.empty());
        return new CloseSession("default", session, new SessionHoldings(claims, keys).etag());
    }

    private LoggedCommand revokeAsShown(String who) {
        return AuthFixtures.byOperator(
                new RevokeGrant(who, node.image().access().grants().get(who).etag()));
    }

    private static Command open() {
        return new OpenSession(SessionSpec.of(new QualifiedName("default", "s"), 0));
    }

    private static Command acquire(String lock, long session) {
        return new AcquireLock(new QualifiedName("default", lock), session, "", true);
    }

    /** Applies commands to the node only, because the model scans whole tables. */
    private void fill(Stream<Command> commands) {
        commands.forEach(command -> node.apply(LoggedCommand.internal(command)));
    }

    /** Asserts that model and node have the same outcome, and returns its rejection reason, which is unspecified on success. */
    private ErrorReason applyToBoth(Command command) {
        return applyToBoth(LoggedCommand.internal(command));
    }

    private ErrorReason applyToBoth(LoggedCommand command) {
        LogEntry entry = new LogEntry(new LogEntryHeader(1, model.logIndex() + 1, 1, 0), List.of(command));
        Outcome outcome = model.apply(entry.header().logIndex(), 1, ModelMatchesNodeTest.proto(entry))
                .get(0)
                .outcome();
        node.beginEntry(entry.header());
        assertThat(outcome)
                .isEqualTo(OutcomeCodec.toProto(
                        node.apply(entry.commands().get(0)).result().outcome()));
        return ErrorReason.forNumber(outcome.getRejected().getReason());
    }
}
