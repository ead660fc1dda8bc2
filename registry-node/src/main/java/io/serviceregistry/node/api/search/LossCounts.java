package io.serviceregistry.node.api.search;

import io.serviceregistry.node.api.incident.LostInstance;
import java.util.Collections;
import java.util.SortedSet;
import java.util.TreeSet;

/** A summary of the recent losses of a service, a zone or the catalog. Not thread-safe while it is being filled. */
public final class LossCounts {
    private final SortedSet<String> zones = new TreeSet<>();
    private int lost;
    private int removed;
    private long lastWallMillis;

    LossCounts() {}

    void add(LostInstance instance) {
        lost++;
        removed += instance.removed() ? 1 : 0;
        zones.add(instance.zone());
        lastWallMillis = Math.max(lastWallMillis, instance.wallMillis());
    }

    public int lost() {
        return lost;
    }

    /** Returns the number of lost instances that are no longer registered. */
    public int removed() {
        return removed;
    }

    /** Returns the zones of the lost instances. An empty name means no zone. */
    public SortedSet<String> zones() {
        return Collections.unmodifiableSortedSet(zones);
    }

    /** Returns the time of the latest loss, or 0 if there is none. */
    public long lastWallMillis() {
        return lastWallMillis;
    }
}
