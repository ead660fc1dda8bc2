package io.serviceregistry.node.outcome;

import io.serviceregistry.node.core.change.ChangeSet;
import io.serviceregistry.node.mirror.MirrorQuota;
import io.serviceregistry.node.mirror.MirrorWriter;
import io.serviceregistry.node.mirror.NamespaceMirror;
import io.serviceregistry.node.mirror.RemotePosition;
import io.serviceregistry.node.testkit.ManualClock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;

/** Copies the changes of a remote cluster into its mirror, unless the link is cut. */
final class SimLink {
    static final Duration STALE_AFTER = Duration.ofSeconds(4);

    final SimFleet remote;
    boolean cut;
    private final NamespaceMirror mirror;
    private final MirrorWriter writer;
    private final ManualClock clock;
    private final List<ChangeSet> pending = new ArrayList<>();
    private boolean stale;

    /** Links a cluster that has no instances yet. */
    SimLink(SimFleet remote, NamespaceMirror mirror, ManualClock clock) {
        this.remote = remote;
        this.mirror = mirror;
        this.clock = clock;
        writer = new MirrorWriter(mirror, new MirrorQuota(10_000, 1 << 30).newShare(remote.name), clock);
        writer.startSnapshot()
                .finish(new RemotePosition(remote.name, 1, 0, 0), "", false, OptionalLong.of(clock.monotonicNanos()));
        remote.leader.listen(pending::add);
    }

    /** Returns true if the mirror is either current or reported as stale. */
    boolean isSettled() {
        return cut ? stale : remote.isSettled();
    }

    void deliver() {
        if (!cut) {
            for (ChangeSet set : pending) {
                MirrorWriter.Batch batch = writer.startBatch(set.revision(), false);
                set.changes()
                        .forEach(change -> batch.add(set.revision(), change.key(), change.after(), change.reason()));
                batch.finish();
            }
            pending.clear();
            writer.confirm(clock.monotonicNanos());
        }
        if (stale != mirror.current().orElseThrow().stale()) {
            stale = !stale;
            mirror.notifyListeners();
        }
    }
}
