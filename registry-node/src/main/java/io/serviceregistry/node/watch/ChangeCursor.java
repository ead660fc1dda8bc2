package io.serviceregistry.node.watch;

import io.serviceregistry.node.watch.WatchContent.Changes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Splits the events of one batch of revisions into watch messages of bounded size. Not thread-safe. */
final class ChangeCursor {
    private final long fromRevision;
    private final ChangeReader.Step step;
    private final StepLimits limits;

    ChangeCursor(long fromRevision, ChangeReader.Step step, StepLimits limits) {
        this.fromRevision = fromRevision;
        this.step = step;
        this.limits = limits;
    }

    /** Returns the next message of the batch. Only the last one has {@code continues} set to false. */
    Changes next() {
        Iterator<WatchEvent> events = step.events();
        List<WatchEvent> part = new ArrayList<>();
        long bytes = 0;
        while (part.size() < limits.maxEvents() && bytes < limits.partBytes() && events.hasNext()) {
            WatchEvent event = events.next();
            part.add(event);
            bytes += InstanceSize.ofEvent(event);
        }
        return new Changes(fromRevision, step.toRevision(), step.coalesced(), events.hasNext(), part);
    }
}
