package io.serviceregistry.node.core.kv;

import io.serviceregistry.node.core.common.QualifiedName;
import java.util.Optional;
import java.util.stream.Stream;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;

/**
 * An immutable copy of the key-value store. The revisions of its keys and tombstones serve as its change log, so a watch can
 * resume on any node.
 *
 * @param tombstones the most recently deleted keys
 * @param prefixTombstones prefixes that stand for the tombstones of older deletions below them
 * @param changes all keys and tombstones by revision; derived
 * @param keysBySession the keys of each session that has any; derived
 * @param bytes the total {@linkplain KeyValue#size size} of all keys; derived
 * @param bootstrapId the cluster's bootstrap id, above which revisions start; derived
 */
public record KeyValueImage(
        Scalars scalars,
        TreePMap<QualifiedName, KeyValue> entries,
        TreePMap<QualifiedName, KeyRevision> tombstones,
        TreePMap<QualifiedName, KeyRevision> prefixTombstones,
        TreePMap<QualifiedName, KeyLockDelay> lockDelays,
        KeyChangeIndex.Image changes,
        TreePMap<Long, TreePSet<QualifiedName>> keysBySession,
        long bytes,
        long bootstrapId) {
    public static final KeyValueImage EMPTY =
            of(Scalars.INITIAL, TreePMap.empty(), TreePMap.empty(), TreePMap.empty(), TreePMap.empty());

    /**
     * The single-valued fields of the key-value store.
     *
     * @param writtenRevision the revision of the last write, or 0 if there was none
     * @param compactedRevision the revision up to which any key may have been deleted without leaving a tombstone
     */
    public record Scalars(long writtenRevision, long compactedRevision, KeyValueLimits limits) {
        public static final Scalars INITIAL = new Scalars(0, 0, KeyValueLimits.DEFAULT);
    }

    /** Returns an image without its derived fields, from which the domain can be created. */
    public static KeyValueImage of(
            Scalars scalars,
            TreePMap<QualifiedName, KeyValue> entries,
            TreePMap<QualifiedName, KeyRevision> tombstones,
            TreePMap<QualifiedName, KeyRevision> prefixTombstones,
            TreePMap<QualifiedName, KeyLockDelay> lockDelays) {
        return new KeyValueImage(
                scalars,
                entries,
                tombstones,
                prefixTombstones,
                lockDelays,
                KeyChangeIndex.Image.EMPTY,
                TreePMap.empty(),
                0,
                0);
    }

    /** Returns the revision of the store, which is at least 1. It keeps rising if the cluster is restored or rebuilt. */
    public long revision() {
        return Math.max(scalars.writtenRevision(), baseRevision());
    }

    /** Returns the entries whose keys start with a prefix, sorted by key. */
    public TreePMap<QualifiedName, KeyValue> withPrefix(QualifiedName prefix) {
        return entries.subMap(prefix, prefix.prefixEnd());
    }

    /** Returns the sorted namespaces that have keys and follow the given one. Each costs one search, however many keys it has. */
    public Stream<String> namespacesAfter(String namespace) {
        return Stream.iterate(
                        firstKeyAfter(namespace),
                        Optional::isPresent,
                        key -> firstKeyAfter(key.orElseThrow().namespace()))
                .map(key -> key.orElseThrow().namespace());
    }

    private Optional<QualifiedName> firstKeyAfter(String namespace) {
        return Optional.ofNullable(entries.higherKey(new QualifiedName(namespace, "").prefixEnd()));
    }

    /** Returns the number of keys that are attached to a session. */
    public int countKeysOf(long sessionId) {
        return keysBySession.getOrDefault(sessionId, TreePSet.empty()).size();
    }

    /** Returns the revision at which a key was last written or deleted. If that is no longer known, returns an upper bound. */
    public long keyRevision(QualifiedName key) {
        KeyValue entry = entries.get(key);
        if (entry != null) {
            return entry.modifiedRevision();
        }
        KeyRevision tombstone = tombstones.get(key);
        return tombstone != null ? tombstone.revision() : compactedAbove(key);
    }

    /** Returns the revision at which any key with a prefix was last written or deleted, or an upper bound. Scans the prefix. */
    public long prefixRevision(QualifiedName prefix) {
        return scan(prefix).mapToLong(KeyRevision::revision).reduce(compactedRevision(prefix), Math::max);
    }

    /** Returns the oldest revision after which all changes of the keys with a prefix are known. */
    public long compactedRevision(QualifiedName prefix) {
        return prefixTombstones.subMap(prefix, prefix.prefixEnd()).values().stream()
                .mapToLong(KeyRevision::revision)
                .reduce(compactedAbove(prefix), Math::max);
    }

    /** Returns true if {@link #changesAfter} is complete: the revision is of this cluster's history, and has not been compacted. */
    public boolean knowsChangesAfter(QualifiedName prefix, long revision) {
        return revision >= compactedRevision(prefix) && revision <= revision();
    }

    /** Returns true if no key with a prefix can have been written or deleted after a revision. */
    public boolean isUnchangedSince(QualifiedName prefix, long revision) {
        return knowsChangesAfter(prefix, revision)
                && changesAfter(prefix, revision).findAny().isEmpty();
    }

    /** Returns the last change of each key with a prefix that was written or deleted after a revision, oldest first. */
    public Stream<KeyRevision> changesAfter(QualifiedName prefix, long revision) {
        KeyChangeIndex.Image later = changes.from(new KeyRevision(revision + 1, new QualifiedName("", "")));
        int inPrefix = withPrefix(prefix).size()
                + tombstones.subMap(prefix, prefix.prefixEnd()).size();
        // Scans the smaller set, so that neither a large prefix nor many writes to other keys make a watch expensive.
        return later.length() <= inPrefix
                ? later.stream().filter(change -> change.key().startsWith(prefix))
                : scan(prefix).filter(change -> change.revision() > revision).sorted();
    }

    private Stream<KeyRevision> scan(QualifiedName prefix) {
        return Stream.concat(
                withPrefix(prefix).values().stream()
                        .map(entry -> new KeyRevision(entry.modifiedRevision(), entry.key())),
                tombstones.subMap(prefix, prefix.prefixEnd()).values().stream());
    }

    /** Returns the latest revision of the prefix tombstones that cover a name. */
    private long compactedAbove(QualifiedName name) {
        long latest = baseRevision();
        for (int length = 0;
                !prefixTombstones.isEmpty() && length <= name.name().length();
                length++) {
            KeyRevision found = prefixTombstones.get(
                    new QualifiedName(name.namespace(), name.name().substring(0, length)));
            latest = found == null ? latest : Math.max(latest, found.revision());
        }
        return latest;
    }

    private long baseRevision() {
        return Math.max(1, Math.max(scalars.compactedRevision(), bootstrapId));
    }
}
