package io.serviceregistry.node.core.kv.state;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.common.ChangeTopic;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.QualifiedName;
import io.serviceregistry.node.core.kernel.ApplyContext;
import io.serviceregistry.node.core.kernel.CommandHandlers;
import io.serviceregistry.node.core.kernel.Domain;
import io.serviceregistry.node.core.kernel.FingerprintedMap;
import io.serviceregistry.node.core.kv.KeyChangeIndex;
import io.serviceregistry.node.core.kv.KeyLockDelay;
import io.serviceregistry.node.core.kv.KeyOperation;
import io.serviceregistry.node.core.kv.KeyRevision;
import io.serviceregistry.node.core.kv.KeyTransaction;
import io.serviceregistry.node.core.kv.KeyValue;
import io.serviceregistry.node.core.kv.KeyValueImage;
import io.serviceregistry.node.core.kv.KeyValueLimits;
import io.serviceregistry.node.core.kv.SetKeyValueLimits;
import io.serviceregistry.node.core.kv.TransactionEvaluator;
import io.serviceregistry.node.core.kv.TransactionEvaluator.KeyChange;
import io.serviceregistry.node.core.lock.LockSession;
import io.serviceregistry.node.core.lock.state.LockDomain;
import io.serviceregistry.node.core.quota.Growth;
import io.serviceregistry.node.core.quota.state.QuotaDomain;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * The key-value domain: applies transactions, enforces the capacity of the store, and removes the keys of ended sessions.
 *
 * <p>A deletion leaves a tombstone, so that watches see it. The oldest tombstones become prefix tombstones, of which the longest are
 * merged into their parent prefix. So deletions elsewhere in the store rarely force a watch to read its prefix again.
 */
public final class KeyValueDomain implements Domain {
    /** The capacities of the tombstone tables. Changing them requires a new feature level. */
    static final int MAX_TOMBSTONES = 10_000;

    static final int MAX_PREFIX_TOMBSTONES = 1_000;

    /** A command that deletes more keys leaves one prefix tombstone instead, which is fast and evicts no tombstones of other keys. */
    static final int MAX_TOMBSTONES_PER_REVISION = 1_000;

    /** Maximum depth of a merged prefix. A key may be 256 directories deep, and merging each level in turn would stall apply. */
    static final int MAX_PREFIX_DEPTH = 4;

    /** The number of keys under a lock delay at which sessions with a lock delay get no further keys. No other limit counts deleted keys. */
    static final int MAX_LOCK_DELAYS = 50_000;

    /** Maximum number of keys of one session. Bounds the work of ending a session. */
    static final int MAX_KEYS_PER_SESSION = 10_000;

    /** The eviction order of prefix tombstones. By age, the oldest one would be widened again and again until it covered every key. */
    private static final Comparator<KeyRevision> LONGEST_FIRST = Comparator.<KeyRevision>comparingInt(
                    prefix -> -prefix.key().name().length())
            .thenComparing(Comparator.naturalOrder());

    private static final int ENTRY = 20;
    private static final int TOMBSTONE = 21;
    private static final int PREFIX_TOMBSTONE = 22;
    private static final int LOCK_DELAY = 23;
    private static final int SCALARS = 24;

    private final ApplyContext context;
    private final LockDomain locks;
    private final QuotaDomain quotas;
    private final LongSupplier bootstrapId;
    private final Consumer<ChangeTopic> topics;
    private final FingerprintedMap<QualifiedName, KeyValue> entries;
    private final TombstoneTable tombstones;
    private final TombstoneTable prefixTombstones;
    private final FingerprintedMap<QualifiedName, KeyLockDelay> lockDelays;
    private long writtenRevision;
    private long compactedRevision;
    private KeyValueLimits limits;

    /** This field and the following ones are derived from the tables. */
    private TreePMap<Long, TreePSet<QualifiedName>> keysBySession = TreePMap.empty();

    private final NavigableSet<KeyLockDelay> delaysByTime =
            new TreeSet<>(Comparator.comparingLong(KeyLockDelay::untilMillis).thenComparing(KeyLockDelay::key));
    private final KeyChangeIndex changes;
    private long bytes;

    public KeyValueDomain(
            ApplyContext context,
            LockDomain locks,
            QuotaDomain quotas,
            LongSupplier bootstrapId,
            KeyValueImage image,
            Consumer<ChangeTopic> topics) {
        this.context = context;
        this.locks = locks;
        this.quotas = quotas;
        this.bootstrapId = bootstrapId;
        this.topics = topics;
        this.writtenRevision = image.scalars().writtenRevision();
        this.compactedRevision = image.scalars().compactedRevision();
        this.limits = image.scalars().limits();
        this.entries = new FingerprintedMap<>(
                ENTRY,
                image.entries(),
                (entry, sign) -> quotas.add(entry.key().namespace(), 0, sign * entry.heapBytes()));
        this.prefixTombstones = new TombstoneTable(
                PREFIX_TOMBSTONE,
                MAX_PREFIX_TOMBSTONES,
                LONGEST_FIRST,
                image.prefixTombstones(),
                this::mergeIntoParent);
        this.tombstones = new TombstoneTable(
                TOMBSTONE, MAX_TOMBSTONES, Comparator.naturalOrder(), image.tombstones(), this::onTombstoneEvicted);
        this.lockDelays = new FingerprintedMap<>(
                LOCK_DELAY,
                image.lockDelays(),
                (delay, sign) -> quotas.add(delay.key().namespace(), 0, sign * delay.heapBytes()));
        List<KeyRevision> lastChanges = new ArrayList<>(image.tombstones().values());
        image.entries()
                .values()
                .forEach(entry -> lastChanges.add(new KeyRevision(entry.modifiedRevision(), entry.key())));
        this.changes = new KeyChangeIndex(lastChanges);
        delaysByTime.addAll(image.lockDelays().values());
        image.entries().values().forEach(this::index);
        locks.onSessionEnd(this::onSessionEnd);
        locks.findKeysWith(this::keysOf);
    }

    @Override
    public void registerHandlers(CommandHandlers handlers) {
        handlers.add(KeyTransaction.class, this::apply);
        handlers.addAlwaysDone(SetKeyValueLimits.class, command -> limits = command.limits());
    }

    @Override
    public void onEntry() {
        while (!delaysByTime.isEmpty() && delaysByTime.first().untilMillis() <= context.timeMillis()) {
            removeLockDelay(delaysByTime.first().key());
        }
    }

    public KeyValueImage image() {
        return new KeyValueImage(
                scalars(),
                entries.map(),
                tombstones.map(),
                prefixTombstones.map(),
                lockDelays.map(),
                changes.image(),
                keysBySession,
                bytes,
                bootstrapId.getAsLong());
    }

    @Override
    public long digest() {
        long scalars = scalars().equals(KeyValueImage.Scalars.INITIAL)
                ? 0
                : new Fingerprint(SCALARS)
                        .add(writtenRevision)
                        .add(compactedRevision)
                        .add(limits)
                        .value();
        return scalars + entries.sum() + tombstones.sum() + prefixTombstones.sum() + lockDelays.sum();
    }

    /** Deletes at most {@link #MAX_TOMBSTONES_PER_REVISION} keys, which may belong to several namespaces, in one revision. */
    public void delete(List<KeyValue> deleted) {
        if (!deleted.isEmpty()) {
            commit(deleted.stream()
                    .sorted(Comparator.comparing(KeyValue::key))
                    .map(entry -> new KeyChange(entry.key(), entry, null))
                    .toList());
        }
    }

    /** Replaces the tombstones of a namespace with one that names no key. An older watch then reads its prefix again. */
    public void mergeTombstones(String namespace) {
        QualifiedName root = new QualifiedName(namespace, "");
        long revision = 0;
        for (TombstoneTable table : List.of(tombstones, prefixTombstones)) {
            for (KeyRevision tombstone :
                    table.map().subMap(root, root.prefixEnd()).values()) {
                table.remove(tombstone.key());
                if (table == tombstones) {
                    changes.remove(tombstone);
                }
                revision = Math.max(revision, tombstone.revision());
            }
        }
        if (revision > 0) {
            addPrefixTombstone(revision, root, 0);
            prefixTombstones.trim();
        }
    }

    private KeyValueImage.Scalars scalars() {
        return new KeyValueImage.Scalars(writtenRevision, compactedRevision, limits);
    }

    private CommandOutcome apply(KeyTransaction transaction) {
        KeyValueImage before = image();
        TransactionEvaluator evaluator = new TransactionEvaluator(
                transaction.namespace(), before, locks.image(), context.timeMillis(), context.featureLevel());
        for (KeyOperation operation : transaction.operations()) {
            CommandOutcome rejected = evaluator.evaluate(operation);
            if (rejected != null) {
                return rejected;
            }
        }
        if (isSuspended(transaction)) {
            return CommandOutcome.rejected(RejectionReason.NAMESPACE_IN_USE);
        }
        List<KeyChange> changed = evaluator.changes();
        if (changed.isEmpty()) {
            return new CommandOutcome.Updated(
                    before.revision(), context.featureLevel() >= FeatureLevel.UNCHANGED_OUTCOMES);
        }
        CommandOutcome rejected = checkCapacity(changed);
        if (rejected == null) {
            rejected = checkQuota(transaction.namespace(), changed);
        }
        if (rejected != null) {
            return rejected;
        }
        commit(changed);
        return new CommandOutcome.Updated(writtenRevision);
    }

    /** Returns true if a transaction writes to a namespace that may have moved since the backup of this cluster. */
    private boolean isSuspended(KeyTransaction transaction) {
        for (KeyOperation operation : transaction.operations()) {
            KeyOperation.Type type = operation.type();
            boolean delete = type == KeyOperation.Type.DELETE || type == KeyOperation.Type.DELETE_PREFIX;
            if (!type.isCondition() && locks.fence().blocksKeyWrite(transaction.namespace(), delete)) {
                return true;
            }
        }
        return false;
    }

    /** Returns a rejection if the changes would exceed a limit, otherwise null. Changes that free space are always allowed. */
    private @Nullable CommandOutcome checkCapacity(List<KeyChange> changed) {
        int addedKeys = 0;
        long addedBytes = 0;
        Map<Long, Integer> addedBySession = new TreeMap<>();
        for (KeyChange change : changed) {
            KeyValue removed = change.before();
            if (removed != null) {
                addedKeys--;
                addedBytes -= removed.size();
                addedBySession.merge(removed.sessionId(), -1, Integer::sum);
            }
            KeyValue added = change.after();
            if (added != null) {
                addedKeys++;
                addedBytes += added.size();
                addedBySession.merge(added.sessionId(), 1, Integer::sum);
            }
        }
        if (addedBytes > 0 && bytes + addedBytes > limits.maxBytes()) {
            return new CommandOutcome.Rejected(RejectionReason.KV_STORE_FULL, limits.maxBytes());
        }
        if (addedKeys > 0 && entries.size() + addedKeys > limits.maxKeys()) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_KEYS, limits.maxKeys());
        }
        addedBySession.remove(0L);
        return addedBySession.isEmpty() ? null : checkSessions(addedBySession);
    }

    private @Nullable CommandOutcome checkSessions(Map<Long, Integer> addedBySession) {
        if (lockDelays.size() >= MAX_LOCK_DELAYS
                && addedBySession.entrySet().stream()
                        .anyMatch(added -> added.getValue() > 0 && hasLockDelay(added.getKey()))) {
            return new CommandOutcome.Rejected(RejectionReason.TOO_MANY_LOCKS, MAX_LOCK_DELAYS);
        }
        int maxKeys = context.featureLevel() >= FeatureLevel.LARGER_KEY_LIMITS
                ? MAX_KEYS_PER_SESSION
                : LockDomain.MAX_PER_SESSION;
        boolean sessionFull = addedBySession.entrySet().stream()
                .anyMatch(added -> keysOf(added.getKey()).size() + added.getValue() > maxKeys);
        return sessionFull ? new CommandOutcome.Rejected(RejectionReason.SESSION_FULL, maxKeys) : null;
    }

    /** A new key of a session may use the reserve, because Consul's locks are such keys. */
    private @Nullable CommandOutcome checkQuota(String namespace, List<KeyChange> changed) {
        long addedBytes = 0;
        Growth growth = Growth.ACTIVITY;
        for (KeyChange change : changed) {
            KeyValue before = change.before();
            KeyValue after = change.after();
            addedBytes += (after == null ? 0 : after.heapBytes()) - (before == null ? 0 : before.heapBytes());
            if (before == null && after != null && after.sessionId() == 0) {
                growth = Growth.NEW_DATA;
            }
        }
        return quotas.check(namespace, 0, addedBytes, growth);
    }

    private boolean hasLockDelay(long sessionId) {
        return Objects.requireNonNull(locks.image().sessions().get(sessionId))
                        .spec()
                        .lockDelayMillis()
                > 0;
    }

    private void onSessionEnd(LockSession session) {
        List<QualifiedName> keys = List.copyOf(keysOf(session.id()));
        if (!keys.isEmpty()) {
            long revision = image().revision() + 1;
            commit(keys.stream()
                    .map(key -> Objects.requireNonNull(entries.find(key)))
                    .map(entry -> new KeyChange(
                            entry.key(), entry, session.spec().deleteKeys() ? null : detached(entry, revision)))
                    .toList());
        }
        if (session.spec().lockDelayMillis() > 0) {
            for (QualifiedName key : keys) {
                removeLockDelay(key);
                KeyLockDelay delay = new KeyLockDelay(
                        key, context.timeMillis() + session.spec().lockDelayMillis());
                lockDelays.put(key, delay);
                delaysByTime.add(delay);
            }
        }
    }

    private static KeyValue detached(KeyValue entry, long revision) {
        return new KeyValue(
                entry.key(), entry.value(), entry.flags(), entry.createdRevision(), revision, 0, entry.lockIndex());
    }

    private void removeLockDelay(QualifiedName key) {
        KeyLockDelay delay = lockDelays.find(key);
        if (delay != null) {
            lockDelays.remove(key);
            delaysByTime.remove(delay);
        }
    }

    /** Applies changes, which are sorted by key, at the next revision. */
    private void commit(List<KeyChange> changed) {
        writtenRevision = image().revision() + 1;
        entries.batch(changed.size(), () -> changed.forEach(this::write));
        List<QualifiedName> deleted = new ArrayList<>();
        for (KeyChange change : changed) {
            if (change.after() == null) {
                deleted.add(change.key());
            }
        }
        boolean sharesTombstone = deleted.size() > MAX_TOMBSTONES_PER_REVISION;
        for (KeyChange change : changed) {
            KeyRevision revision = new KeyRevision(writtenRevision, change.key());
            if (change.after() != null) {
                changes.add(revision);
            } else if (!sharesTombstone) {
                changes.add(revision);
                tombstones.add(revision);
            }
        }
        if (sharesTombstone) {
            addSharedTombstone(deleted.get(0), deleted.get(deleted.size() - 1));
        }
        tombstones.trim();
        prefixTombstones.trim();
    }

    private void write(KeyChange change) {
        KeyValue entry = change.after();
        unindex(change.key(), change.before());
        if (entry == null) {
            entries.remove(change.key());
        } else {
            entries.put(change.key(), entry);
            index(entry);
        }
        topics.accept(ChangeTopic.key(change.key()));
    }

    private void addSharedTombstone(QualifiedName first, QualifiedName last) {
        addPrefixTombstone(
                writtenRevision,
                first,
                Arrays.mismatch(first.name().toCharArray(), last.name().toCharArray()));
    }

    private void index(KeyValue entry) {
        bytes += entry.size();
        if (entry.sessionId() != 0) {
            keysBySession = keysBySession.plus(
                    entry.sessionId(), keysOf(entry.sessionId()).plus(entry.key()));
        }
    }

    /** Removes the current entry of a key from the derived fields, or removes its tombstone. */
    private void unindex(QualifiedName key, @Nullable KeyValue entry) {
        KeyRevision last = entry == null ? tombstones.remove(key) : new KeyRevision(entry.modifiedRevision(), key);
        if (last != null) {
            changes.remove(last);
        }
        bytes -= entry == null ? 0 : entry.size();
        if (entry != null && entry.sessionId() != 0) {
            TreePSet<QualifiedName> rest = keysOf(entry.sessionId()).minus(key);
            keysBySession = rest.isEmpty()
                    ? keysBySession.minus(entry.sessionId())
                    : keysBySession.plus(entry.sessionId(), rest);
        }
    }

    private TreePSet<QualifiedName> keysOf(long sessionId) {
        return keysBySession.getOrDefault(sessionId, TreePSet.empty());
    }

    private void onTombstoneEvicted(KeyRevision tombstone) {
        changes.remove(tombstone);
        prefixTombstones.add(tombstone);
    }

    /** The parent of a name is its directory or, at the top level, its first half, so that unrelated top-level keys stay apart. */
    private void mergeIntoParent(KeyRevision tombstone) {
        String name = tombstone.key().name();
        if (name.isEmpty()) {
            compactedRevision = Math.max(compactedRevision, tombstone.revision());
            return;
        }
        int length = 0;
        for (int i = 0, depth = 0; i < name.length() - 1 && depth < MAX_PREFIX_DEPTH; i++) {
            if (name.charAt(i) == '/') {
                length = i + 1;
                depth++;
            }
        }
        addPrefixTombstone(tombstone.revision(), tombstone.key(), length > 0 ? length : name.length() / 2);
    }

    /** Adds a tombstone for the first characters of a key, without splitting a surrogate pair, which could not be stored. */
    private void addPrefixTombstone(long revision, QualifiedName key, int length) {
        int end = length > 0 && Character.isHighSurrogate(key.name().charAt(length - 1)) ? length - 1 : length;
        prefixTombstones.add(new KeyRevision(
                revision, new QualifiedName(key.namespace(), key.name().substring(0, end))));
    }
}
