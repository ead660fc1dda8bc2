package io.serviceregistry.node.core.kv.state;

import static io.serviceregistry.node.testkit.LockAndKeySamples.bytes;
import static io.serviceregistry.node.testkit.LockAndKeySamples.name;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.cluster.RaiseFeatureLevel;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kv.KeyLockDelay;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyOperation.Type;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.kv.KeyValueLimits;
import io.serviceregistry.node.core.kv.SetKeyValueLimits;
import io.serviceregistry.node.core.lock.AcquireLock;
import io.serviceregistry.node.core.lock.CloseSession;
import io.serviceregistry.node.core.lock.OpenSession;
import io.serviceregistry.node.core.lock.ReleaseLock;
import io.serviceregistry.node.core.lock.SessionSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.state.BackupRestorer;
import io.serviceregistry.node.core.state.RegistryState;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.SeededProperty;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

class KeyValueDomainTest {
    private StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @BeforeEach
    void raiseLevel() {
        registry.apply(new RaiseFeatureLevel(registry.term(), FeatureLevel.NEWEST));
    }

    @Test
    void aTransactionTakesOneRevisionOfTheStoreAndNoneOfTheCatalog() {
        long catalogRevision = registry.revision();
        long revision = written(put("a", "1"), put("b", "2"));

        assertThat(keys().entries().values())
                .extracting(KeyValue::modifiedRevision)
                .containsExactly(revision, revision);
        assertThat(written(KeyOperation.of(Type.CHECK_REVISION, "a", revision), put("a", "3")))
                .isEqualTo(revision + 1);
        assertThat(entry("a").createdRevision()).isEqualTo(revision);
        assertThat(registry.revision()).isEqualTo(catalogRevision);
    }

    @Test
    void aFailedConditionChangesNothing() {
        written(put("a", "1"));
        KeyValueImage before = keys();

        assertThat(apply(
                        put("b", "2"),
                        KeyOperation.of(Type.DELETE, "a", 0),
                        KeyOperation.of(Type.CHECK_REVISION, "b", 0)))
                .isEqualTo(conditionFailed(2));
        assertThat(keys()).isEqualTo(before);
    }

    @Test
    void aWriteThatIsFencedByALockFailsOnceTheLockHasPassedOn() {
        long session = open(SessionSpec.of(name("s"), 1_000));
        long token = ((CommandOutcome.Updated) registry.apply(new AcquireLock(name("l"), session, "", false)))
                .modifiedRevision();
        written(KeyOperation.of(Type.CHECK_LOCK, "l", token), put("counter", "1"));

        registry.apply(new ReleaseLock(name("l"), session));
        registry.apply(new AcquireLock(name("l"), session, "", false));

        assertThat(apply(KeyOperation.of(Type.CHECK_LOCK, "l", token), put("counter", "2")))
                .isEqualTo(conditionFailed(0));
    }

    @Test
    void anExpiredSessionDeletesItsKeysButNotThoseThatWereMadePermanent() {
        long session = open(SessionSpec.of(name("s"), 1_000));
        written(write(Type.PUT, "a", session), write(Type.PUT, "b", session));
        written(put("b", "permanent"));

        registry.advance(1_000);
        registry.expireAll();

        assertThat(keys().entries().keySet()).containsExactly(name("b"));
        assertThat(apply(write(Type.PUT, "a", session)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.SESSION_NOT_FOUND, session));
    }

    @Test
    void aConsulLockIsExclusiveAndDelayedAfterItsSessionEnds() {
        SessionSpec consul = new SessionSpec(name("s"), 0, false, 2_000, "");
        long first = open(consul);
        long second = open(consul);
        written(write(Type.ACQUIRE, "k", first));
        assertThat(apply(write(Type.ACQUIRE, "k", second))).isEqualTo(conditionFailed(0));
        assertThat(apply(write(Type.RELEASE, "k", second))).isEqualTo(conditionFailed(0));

        registry.apply(new CloseSession("default", first));
        registry.advance(1_999);
        assertThat(entry("k").sessionId()).isZero();
        assertThat(apply(write(Type.ACQUIRE, "k", second))).isEqualTo(conditionFailed(0));

        registry.advance(1);
        written(write(Type.ACQUIRE, "k", second));
        assertThat(entry("k").lockIndex()).isEqualTo(2);
        assertThat(keys().lockDelays()).isEmpty();
    }

    @Test
    void operationsAfterAPrefixDeletionSeeOnlyLaterWrites() {
        written(put("a/1", "old"), put("a/b/2", "old"), put("a/c", "old"), put("b", "old"));

        long revision = written(
                put("a/new", ""),
                KeyOperation.of(Type.DELETE_PREFIX, "a/b/", 0),
                KeyOperation.of(Type.DELETE_PREFIX, "a/", 0),
                KeyOperation.of(Type.CHECK_REVISION, "a/c", 0),
                put("a/1", "new"),
                put("a/b/2", "new"),
                KeyOperation.of(Type.DELETE_PREFIX, "a/b", 0));

        assertThat(keys().entries()).containsOnlyKeys(name("a/1"), name("b"));
        assertThat(keys().tombstones()).containsOnlyKeys(name("a/b/2"), name("a/c"));
        assertThat(entry("a/1").createdRevision()).isEqualTo(revision);
    }

    @Test
    void aConsulWriteThatChangesNothingTakesNoRevision() {
        long revision = written(write(Type.SET, "k", 0));

        assertThat(written(write(Type.SET, "k", 0))).isEqualTo(revision);
        assertThat(written(KeyOperation.of(Type.DELETE, "absent", 0))).isEqualTo(revision);
    }

    @Test
    void rejectsWritesBeyondTheLimitsButAcceptsThoseThatFreeSpace() {
        written(put("a", "x".repeat(30)), put("b", ""), put("c", ""));
        registry.apply(new SetKeyValueLimits(new KeyValueLimits(40, 2, 20)));

        assertThat(apply(put("a", "x".repeat(21))))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.VALUE_TOO_LARGE, 20));
        assertThat(apply(put("b", "x"))).isEqualTo(new CommandOutcome.Rejected(RejectionReason.KV_STORE_FULL, 40));
        written(put("a", ""));
        assertThat(apply(put("d", ""))).isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_KEYS, 2));
        written(KeyOperation.of(Type.DELETE, "c", 0), put("d", ""));
    }

    @Test
    void theKeysOfASessionAreLimited() {
        long session = open(SessionSpec.of(name("s"), 1_000));
        for (int first = 0; first < KeyValueDomain.MAX_KEYS_PER_SESSION; first += 250) {
            written(IntStream.range(first, first + 250)
                    .mapToObj(i -> write(Type.PUT, "k" + i, session))
                    .toArray(KeyOperation[]::new));
        }

        written(write(Type.PUT, "k0", session));
        assertThat(apply(write(Type.PUT, "more", session)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.SESSION_FULL, 10_000));
    }

    @Test
    void aNativeWriteNeitherFreesNorTakesALockedKey() {
        long holder = open(new SessionSpec(name("s"), 0, false, 2_000, "{}"));
        long other = open(SessionSpec.of(name("s"), 0));
        written(write(Type.ACQUIRE, "k", holder), new KeyOperation(Type.SET, "k", bytes("set"), 7, 0));

        written(put("k", "edited"));

        assertThat(entry("k"))
                .extracting(KeyValue::value, KeyValue::sessionId, KeyValue::flags)
                .containsExactly(bytes("edited"), holder, 7L);
        assertThat(apply(write(Type.PUT, "k", other))).isEqualTo(conditionFailed(0));
        registry.apply(new CloseSession("default", holder));
        assertThat(apply(write(Type.PUT, "k", other)))
                .as("during the lock delay")
                .isEqualTo(conditionFailed(0));
        registry.advance(2_000);
        written(write(Type.PUT, "k", other));
        written(put("k", "permanent"));
        assertThat(entry("k").sessionId()).isZero();
    }

    @Test
    void theLockOfANativeSessionSurvivesWritesOfBothApis() {
        long holder = open(SessionSpec.of(name("s"), 0));
        long other = open(SessionSpec.of(name("s"), 0));
        written(write(Type.ACQUIRE, "set", holder), write(Type.SET, "set", 0));
        written(write(Type.PUT, "ephemeral", holder), write(Type.ACQUIRE, "ephemeral", holder));

        for (String key : List.of("set", "ephemeral")) {
            written(put(key, "edited"));
            assertThat(apply(write(Type.ACQUIRE, key, other))).isEqualTo(conditionFailed(0));
            assertThat(apply(write(Type.PUT, key, other))).isEqualTo(conditionFailed(0));

            written(write(Type.RELEASE, key, holder), write(Type.PUT, key, other));
            written(write(Type.SET, key, 0), put(key, "permanent"));
            assertThat(entry(key).sessionId()).isZero();
        }
    }

    @Test
    void aNativeKeyOfAConsulSessionFollowsItsBehavior() {
        long session = open(new SessionSpec(name("s"), 0, false, 0, "{}"));
        written(write(Type.PUT, "k", session));

        registry.apply(new CloseSession("default", session));

        assertThat(entry("k").sessionId()).isZero();
    }

    @Test
    void level9KeepsItsRulesForSessionsAndTransactions() {
        registry = StateMachineDriver.startedAt(FeatureLevel.FEDERATION);
        long session = open(SessionSpec.of(name("s"), 0));
        KeyOperation[] many = IntStream.range(0, 129)
                .mapToObj(i -> write(Type.PUT, "k" + i, session))
                .toArray(KeyOperation[]::new);

        written(write(Type.ACQUIRE, "k", session), put("k", "edited"));

        assertThat(entry("k").sessionId()).isZero();
        assertThat(apply(Arrays.copyOf(many, 101)))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.SESSION_FULL, 100));
        assertThat(apply(many)).isEqualTo(new CommandOutcome.Rejected(RejectionReason.FEATURE_LEVEL_TOO_LOW, 10));
        written(write(Type.ACQUIRE, "k", session), write(Type.SET, "k", 0), write(Type.ACQUIRE, "k", session));
        assertThat(entry("k").lockIndex()).isZero();
    }

    @Test
    void deletingAPrefixNeedsARuleThatCoversAllOfIt() {
        Permissions exact = permissions("app");
        Permissions wildcard = permissions("app/*");

        assertThat(exact.allows(deletePrefix("app"))).isFalse();
        assertThat(wildcard.allows(deletePrefix("app"))).isFalse();
        assertThat(wildcard.allows(deletePrefix("app/"))).isTrue();
    }

    @Test
    void churnElsewhereNeverRaisesTheRevisionOfAPrefixAndADeletionIsNeverMissed() {
        long config = written(put("config/app/a", "1"), put("jobs/first", "1"));
        long deletion = written(KeyOperation.of(Type.DELETE, "jobs/first", 0));
        RegistryState state = new RegistryState(registry.image());
        for (int i = 0; i < KeyValueDomain.MAX_TOMBSTONES + 2 * KeyValueDomain.MAX_PREFIX_TOMBSTONES; i++) {
            String key = i % 2 == 0 ? "jobs/" + i + "/lock" : "\uD83D\uDE80" + i;
            state.apply(LoggedCommand.internal(new KeyTransaction("default", List.of(put(key, "")))));
            state.apply(LoggedCommand.internal(
                    new KeyTransaction("default", List.of(KeyOperation.of(Type.DELETE, key, 0)))));
        }
        KeyValueImage keys = state.image().keys();

        assertThat(keys.tombstones()).hasSize(KeyValueDomain.MAX_TOMBSTONES);
        assertThat(keys.prefixTombstones()).hasSize(KeyValueDomain.MAX_PREFIX_TOMBSTONES);
        assertThat(keys.prefixRevision(name("config/app/"))).isEqualTo(config);
        assertThat(keys.isUnchangedSince(name("config/"), config)).isTrue();
        assertThat(keys.keyRevision(name("jobs/first"))).isGreaterThanOrEqualTo(deletion);
        assertThat(keys.knowsChangesAfter(name("jobs/f"), config)).isFalse();
        assertThat(new RegistryState(state.image()).image()).isEqualTo(state.image());
    }

    @Test
    void aLargeDeletionLeavesOnePrefixTombstoneAndEvictsNoOtherTombstone() {
        RegistryState state = new RegistryState(registry.image());
        transact(state, List.of(put("config", ""), put("other", "")));
        long before = state.image().keys().revision();
        transact(state, List.of(KeyOperation.of(Type.DELETE, "other", 0)));
        for (int i = 0; i <= KeyValueDomain.MAX_TOMBSTONES_PER_REVISION; i++) {
            transact(state, List.of(put("jobs/" + (i % 2 == 0 ? "\uD83D\uDE80" : "\uD83D\uDE81") + i, "")));
        }
        long filled = state.image().keys().revision();

        transact(state, List.of(KeyOperation.of(Type.DELETE_PREFIX, "j", 0)));

        KeyValueImage keys = state.image().keys();
        assertThat(keys.tombstones()).containsOnlyKeys(name("other"));
        assertThat(keys.prefixTombstones()).containsOnlyKeys(name("jobs/"));
        assertThat(keys.knowsChangesAfter(name("jobs/\uD83D\uDE80"), filled)).isFalse();
        assertThat(keys.knowsChangesAfter(name(""), filled)).isFalse();
        assertThat(keys.isUnchangedSince(name("config"), before)).isTrue();
        assertThat(new RegistryState(state.image()).image()).isEqualTo(state.image());
    }

    @Test
    void aDeepPrefixTombstoneIsMergedInOneStep() {
        RegistryState state = new RegistryState(registry.image());
        // The two deep keys are the longest, and so are merged first.
        for (int i = 0; i <= KeyValueDomain.MAX_TOMBSTONES + KeyValueDomain.MAX_PREFIX_TOMBSTONES; i++) {
            String key = i < 2 ? "a/b/c/d/e/f/" + i : "" + i;
            transact(state, List.of(put(key, "")));
            transact(state, List.of(KeyOperation.of(Type.DELETE, key, 0)));
        }

        assertThat(state.image().keys().prefixTombstones()).containsKey(name("a/b/c/d/"));
    }

    @Test
    void sessionsWithALockDelayGetNoKeysWhileTooManyKeysAreDelayed() {
        long delaying = open(new SessionSpec(name("s"), 0, true, 1_000, ""));
        long plain = open(SessionSpec.of(name("s"), 1_000));
        SortedMap<QualifiedName, KeyLockDelay> delays = new TreeMap<>();
        for (int i = 0; i < KeyValueDomain.MAX_LOCK_DELAYS; i++) {
            delays.put(name("k" + i), new KeyLockDelay(name("k" + i), Long.MAX_VALUE));
        }
        StateImage old = registry.image();
        KeyValueImage delayed = KeyValueImage.of(
                old.keys().scalars(),
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.empty(),
                TreePMap.fromSortedMap(delays));
        RegistryState state = new RegistryState(new StateImage(
                old.scalars(),
                old.services(),
                old.instances(),
                old.hosts(),
                old.leases(),
                old.replacedLeases(),
                old.overrides(),
                old.weightOverrides(),
                old.expiries(),
                old.preserved(),
                old.clients(),
                old.comparison(),
                old.access(),
                old.history(),
                old.locks(),
                delayed,
                old.federation(),
                old.quotas(),
                old.digest()));

        assertThat(transact(state, List.of(write(Type.ACQUIRE, "a", delaying))))
                .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_LOCKS, KeyValueDomain.MAX_LOCK_DELAYS));
        assertThat(transact(state, List.of(write(Type.ACQUIRE, "a", plain))))
                .isInstanceOf(CommandOutcome.Updated.class);
    }

    @Test
    void theChangesAfterARevisionTurnTheOldKeysIntoTheNew() {
        SeededProperty.check(KeyValueDomainTest.class, 3, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            List<KeyValueImage> history = new ArrayList<>(List.of(keys()));
            for (int i = 0; i < 60; i++) {
                String key = "ab".charAt(random.nextInt(2)) + "/" + random.nextInt(12);
                written(random.nextInt(3) > 0 ? put(key, "" + i) : KeyOperation.of(Type.DELETE_PREFIX, key, 0));
                KeyValueImage old = history.get(random.nextInt(history.size()));
                QualifiedName prefix = name(key.substring(0, random.nextInt(4)));
                Map<QualifiedName, KeyValue> copy = new TreeMap<>(old.withPrefix(prefix));
                keys().changesAfter(prefix, old.revision())
                        .forEach(change -> copy.compute(
                                change.key(), (same, any) -> keys().entries().get(same)));
                assertThat(copy).isEqualTo(keys().withPrefix(prefix));
                history.add(keys());
            }
        });
    }

    @Test
    void aRestoreKeepsPermanentKeysAndMakesEveryWatchStartAgain() {
        written(put("a", "1"), write(Type.PUT, "ephemeral", open(SessionSpec.of(name("s"), 1_000))));
        StateImage backup = registry.image();
        long later = written(put("a", "2"));

        KeyValueImage restored = BackupRestorer.of(backup).keys();

        assertThat(restored.entries()).containsOnlyKeys(name("a"));
        assertThat(restored.revision()).isGreaterThan(later);
        assertThat(restored.knowsChangesAfter(name(""), later)).isFalse();
    }

    private static CommandOutcome transact(RegistryState state, List<KeyOperation> operations) {
        return state.apply(LoggedCommand.internal(new KeyTransaction("default", operations)))
                .result()
                .outcome();
    }

    private static Permissions permissions(String pattern) {
        return new Permissions(
                false, List.of(new Grant("a", List.of(AuthFixtures.rule(AccessVerb.KV_WRITE, pattern)), "", 0, "")));
    }

    private static io.serviceregistry.node.core.permission.RequiredPermission deletePrefix(String prefix) {
        return new KeyTransaction("default", List.of(KeyOperation.of(Type.DELETE_PREFIX, prefix, 0)))
                .requiredPermission();
    }

    private static KeyOperation put(String key, String value) {
        return new KeyOperation(Type.PUT, key, bytes(value), 0, 0);
    }

    private static KeyOperation write(Type type, String key, long session) {
        return new KeyOperation(type, key, bytes("v"), 0, session);
    }

    private static CommandOutcome conditionFailed(int index) {
        return new CommandOutcome.Rejected(RejectionReason.CONDITION_FAILED, index);
    }

    private CommandOutcome apply(KeyOperation... operations) {
        return registry.apply(new KeyTransaction("default", List.of(operations)));
    }

    private long written(KeyOperation... operations) {
        return ((CommandOutcome.Updated) apply(operations)).modifiedRevision();
    }

    private long open(SessionSpec spec) {
        return ((CommandOutcome.Registered) registry.apply(new OpenSession(spec))).leaseId();
    }

    private KeyValueImage keys() {
        return registry.image().keys();
    }

    private KeyValue entry(String key) {
        return keys().entries().get(name(key));
    }
}
