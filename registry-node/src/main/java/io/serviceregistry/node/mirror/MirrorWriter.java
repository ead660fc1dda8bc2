package io.serviceregistry.node.mirror;

import io.serviceregistry.internal.DataLossRetention;
import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.core.common.Change;
import io.serviceregistry.node.feed.CoalescedRevisions;
import io.serviceregistry.node.feed.InstanceSizeEstimator;
import io.serviceregistry.node.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pcollections.TreePMap;

/**
 * Applies the snapshots and changes of a remote to a mirror. Readers see a snapshot or a batch of changes only once it is complete.
 *
 * <p>If the remote has lost its data, its clients need up to one TTL to register again. The instances that its new snapshot lacks are
 * therefore retained for their TTL.
 *
 * <p>Confined to one thread, except for {@link #checkpoint}. After a {@link MirrorImportException}, call {@link #abort}.
 */
public final class MirrorWriter {

    private final NamespaceMirror mirror;
    private final MirrorQuota.Share quota;
    private final Clock clock;

    private volatile @Nullable MirrorCheckpoint current;

    public MirrorWriter(NamespaceMirror mirror, MirrorQuota.Share quota, Clock clock) {
        this.mirror = mirror;
        this.quota = quota;
        this.clock = clock;
    }

    /** Returns the last complete state, or empty if the mirror has never been synchronized. Thread-safe. */
    public Optional<MirrorCheckpoint> checkpoint() {
        return Optional.ofNullable(current);
    }

    /** Publishes a state that was loaded from a file. Its age is unknown. */
    public void restore(MirrorCheckpoint saved) {
        replace(saved, OptionalLong.empty());
    }

    /** Throws {@link MirrorImportException} if the content exceeds a limit, which may have been lowered. */
    public void checkLimits() {
        quota.reserve(content());
    }

    public Snapshot startSnapshot() {
        abort();
        return new Snapshot();
    }

    /** Starts a batch of changes. The mirror must be synchronized. */
    public Batch startBatch(long toRevision, boolean coalesced) {
        return new Batch(toRevision, coalesced);
    }

    /** Releases the quota of an unfinished snapshot or batch, which must not be used afterwards. */
    public void abort() {
        quota.shrinkTo(content());
    }

    /** Advances the mirror over revisions that changed no instance. */
    public void skipTo(RemotePosition position) {
        MirrorCheckpoint before = Objects.requireNonNull(current);
        RemotePosition from = before.position();
        advance(
                position.at(Math.max(from.revision(), position.revision()), from.timeMillis()),
                before.content(),
                before.retainedUntilNanos(),
                List.of());
    }

    /** Advances the mirror over revisions that may have had changes that cancel each other, unless it has the revision already. */
    public void skipCoalesced(long toRevision) {
        MirrorCheckpoint before = Objects.requireNonNull(current);
        RemotePosition from = before.position();
        if (toRevision > from.revision()) {
            advance(
                    from.at(toRevision, from.timeMillis()),
                    before.content(),
                    before.retainedUntilNanos(),
                    List.of(new ChangeSet(
                            toRevision, from.timeMillis(), List.of(new CoalescedRevisions(from.revision())))));
        }
    }

    /** Records that the content includes every change that the remote had acknowledged at the given time. */
    public void confirm(long atNanos) {
        mirror.confirm(atNanos);
    }

    /** Removes the retained instances whose time is up. Must not be called during a batch. */
    public void removeExpiredRetained() {
        MirrorCheckpoint before = Objects.requireNonNull(current);
        long nowNanos = clock.monotonicNanos();
        long revision = before.position().revision();
        MirrorContent content = before.content();
        TreePMap<InstanceKey, Long> retained = before.retainedUntilNanos();
        for (Map.Entry<InstanceKey, Long> entry : before.retainedUntilNanos().entrySet()) {
            if (nowNanos - entry.getValue() >= 0) {
                content = content.with(entry.getKey(), null, revision);
                retained = retained.minus(entry.getKey());
            }
        }
        if (content.size() < before.content().size()) {
            replace(
                    new MirrorCheckpoint(
                            before.position(),
                            content,
                            before.credentials(),
                            retained,
                            retained.isEmpty() ? revision + 1 : Long.MAX_VALUE),
                    mirror.confirmedAtNanos());
        }
    }

    /**
     * Removes all instances. The empty content matches no credentials, so the import continues with a snapshot, also after a restart. Must
     * not be called during a snapshot or a batch.
     */
    public void clear() {
        RemotePosition position = Objects.requireNonNull(current).position();
        replace(
                new MirrorCheckpoint(position, MirrorContent.EMPTY, "", TreePMap.empty(), position.revision() + 1),
                mirror.confirmedAtNanos());
    }

    /** A snapshot that is being received. */
    public final class Snapshot {
        private MirrorContent received = MirrorContent.EMPTY;

        private Snapshot() {}

        public void add(InstanceView instance) {
            InstanceKey key = instance.instance().key();
            if (received.find(key) != null) {
                throw MirrorImportException.invalid("a snapshot has an instance twice");
            }
            InstanceView known = content().find(key);
            received = received.with(key, instance.equals(known) ? known : instance, 0); // shares the memory
            quota.reserve(received.size(), received.bytes(), content());
        }

        /**
         * Replaces the content of the mirror.
         *
         * @param dataLost true if the remote is known to have lost data, although it may have the same ids
         * @param confirmedAtNanos a time at which the remote had acknowledged no change that the snapshot lacks, if one is known
         */
        public void finish(
                RemotePosition position, String credentials, boolean dataLost, OptionalLong confirmedAtNanos) {
            MirrorCheckpoint before = current;
            boolean lost = before != null && (dataLost || !before.position().isSameCluster(position));
            if (before != null
                    && !lost
                    && position.revision() < before.position().revision()) {
                throw new MirrorImportException(
                        LinkFailure.Kind.REMOTE_UNAVAILABLE,
                        "the remote node is behind the mirror; check its state with \"registryctl status\"");
            }
            TreePMap<InstanceKey, Long> retained = before == null ? TreePMap.empty() : retain(before, lost);
            MirrorContent content = received.modifiedAt(position.revision(), lost ? MirrorContent.EMPTY : content());
            long firstResumable = position.revision();
            if (!retained.isEmpty()) {
                firstResumable = Long.MAX_VALUE;
            } else if (before != null
                    && before.position().revision() == position.revision()
                    && (before.firstResumableRevision() > position.revision()
                            || !content.services().equals(before.content().services()))) {
                firstResumable++;
            }
            replace(
                    new MirrorCheckpoint(position, content, credentials, retained, firstResumable),
                    confirmedAtNanos.isPresent() ? confirmedAtNanos : mirror.confirmedAtNanos());
        }

        /** Adds the instances that must be retained to the snapshot, if they fit the limits, and returns their deadlines. */
        private TreePMap<InstanceKey, Long> retain(MirrorCheckpoint before, boolean lost) {
            TreePMap<InstanceKey, Long> retained = TreePMap.empty();
            MirrorContent snapshot = received;
            long nowNanos = clock.monotonicNanos();
            Iterable<InstanceView> previous = before.content().instances()::iterator;
            for (InstanceView old : previous) {
                InstanceKey key = old.instance().key();
                Long until = before.retainedUntilNanos().get(key);
                if (until == null && lost) {
                    until = nowNanos + retentionNanos(old.instance().spec());
                }
                if (until != null && until - nowNanos > 0 && received.find(key) == null) {
                    received = received.with(key, withoutHeldTags(old), 0);
                    retained = retained.plus(key, until);
                }
            }
            if (!retained.isEmpty()) {
                try {
                    quota.reserve(received.size(), received.bytes(), before.content());
                } catch (MirrorImportException e) {
                    received = snapshot; // the instances that exist take precedence
                    return TreePMap.empty();
                }
            }
            return retained;
        }
    }

    /** A batch of changes that is being received. */
    public final class Batch {
        private final MirrorCheckpoint before = Objects.requireNonNull(current);
        private final long toRevision;
        private final boolean coalesced;
        private final List<ChangeSet> sets = new ArrayList<>();
        private final SortedMap<InstanceKey, InstanceChange> changes = new TreeMap<>();

        private MirrorContent content = before.content();
        private TreePMap<InstanceKey, Long> retained = before.retainedUntilNanos();
        private long revision = before.position().revision();
        private long timeMillis = before.position().timeMillis();
        private long receivedBytes;

        private Batch(long toRevision, boolean coalesced) {
            this.toRevision = toRevision;
            this.coalesced = coalesced;
        }

        /** Returns true if the remote has the instance, according to the changes so far. */
        public boolean contains(InstanceKey key) {
            return content.find(key) != null && !retained.containsKey(key);
        }

        /** Adds the change of an instance, or its removal if {@code after} is null. */
        public void add(long eventRevision, InstanceKey key, @Nullable InstanceView after, ChangeReason reason) {
            long at = coalesced ? toRevision : eventRevision;
            if (at <= before.position().revision() || at < revision || at > toRevision) {
                throw MirrorImportException.invalid("the revisions of the changes are out of order");
            }
            if (at > revision) {
                finishRevision();
                revision = at;
            }
            if (changes.put(key, new InstanceChange(key, content.find(key), after, reason)) != null) {
                throw MirrorImportException.invalid("a revision changes an instance twice");
            }
            content = content.with(key, after, at);
            retained = retained.minus(key);
            if (after == null) {
                receivedBytes += InstanceSizeEstimator.FIXED_BYTES;
            } else {
                receivedBytes += MirrorContent.bytesOf(after);
                timeMillis = Math.max(timeMillis, after.instance().modifiedAtMillis());
            }
            quota.reserve(content.size(), Math.max(content.bytes(), receivedBytes), before.content());
        }

        public void finish() {
            finishRevision();
            advance(before.position().at(toRevision, timeMillis), content, retained, sets);
        }

        private void finishRevision() {
            if (!changes.isEmpty()) {
                List<Change> events = new ArrayList<>(changes.values());
                if (coalesced) {
                    events.add(new CoalescedRevisions(before.position().revision()));
                }
                sets.add(new ChangeSet(revision, timeMillis, events));
                changes.clear();
            }
        }
    }

    private void advance(
            RemotePosition position,
            MirrorContent content,
            TreePMap<InstanceKey, Long> retained,
            List<ChangeSet> changes) {
        MirrorCheckpoint before = Objects.requireNonNull(current);
        boolean retentionEnded = retained.isEmpty() && before.firstResumableRevision() == Long.MAX_VALUE;
        long firstResumable = retentionEnded ? position.revision() : before.firstResumableRevision();
        current = new MirrorCheckpoint(position, content, before.credentials(), retained, firstResumable);
        quota.shrinkTo(content);
        mirror.advance(content.toView(position), changes, firstResumable);
    }

    private void replace(MirrorCheckpoint next, OptionalLong confirmedAtNanos) {
        current = next;
        quota.shrinkTo(next.content());
        mirror.replace(
                next.content().toView(next.position()),
                next.position().clusterId(),
                next.firstResumableRevision(),
                confirmedAtNanos);
    }

    private MirrorContent content() {
        MirrorCheckpoint now = current;
        return now == null ? MirrorContent.EMPTY : now.content();
    }

    /** The remote may give an exclusive tag to another instance while its former holder is retained. */
    private static InstanceView withoutHeldTags(InstanceView view) {
        InstanceSpec spec = view.instance().spec();
        return spec.heldTags().isEmpty()
                ? view
                : new InstanceView(
                        view.instance()
                                .withAssignedTags(
                                        claim -> false, spec.exclusive().withheld()::contains),
                        view.override(),
                        view.preserved());
    }

    private static long retentionNanos(InstanceSpec spec) {
        return spec.ttlMillis() == InstanceSpec.NO_TTL
                ? DataLossRetention.WITHOUT_TTL.toNanos()
                : TimeUnit.MILLISECONDS.toNanos(spec.ttlMillis());
    }
}
