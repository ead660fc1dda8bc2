package io.serviceregistry.node.watch;

import io.serviceregistry.node.watch.WatchMessage.Changes;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** Splits the events of one batch of revisions into watch messages of bounded size. Not thread-safe. */
record WatchEventBatchCursor(long fromRevision, ChangeLogReader.Batch batch, WatchBatchLimits limits) {

    /** Returns the next message of the batch. Only the last one has {@code continues} set to false. */
    Changes next() {
        Iterator<WatchEvent> events = batch.events();
        List<WatchEvent> part = new ArrayList<>();
        long bytes = 0;
        while (part.size() < limits.maxEvents() && bytes < limits.messageBytes() && events.hasNext()) {
            WatchEvent event = events.next();
            part.add(event);
            bytes += event.estimatedBytes();
        }
        return new Changes(fromRevision, batch.toRevision(), batch.coalesced(), events.hasNext(), part);
    }
}
