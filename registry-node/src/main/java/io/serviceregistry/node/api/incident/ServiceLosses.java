package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.core.catalog.ChangeHistoryRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/**
 * Replays the history of one service, and matches its lost instances with their replacements. Not thread-safe.
 *
 * <p>A new instance replaces one instance that was lost before it registered. A scheduler often notices a crash before the lease expires, so
 * within a zone, it is enough to register after the last renewal, unless both started together. Instances that leave in an orderly way are replaced first: a rolling
 * deployment does not restore a lost instance.
 */
final class ServiceLosses {
    /** How long before an old instance leaves a rolling deployment may have started its successor. */
    private static final long MAX_SURGE_MILLIS = 300_000;

    /** A last sign of life this long after the registration was a renewal. Allows for a late expiry. */
    private static final long MIN_LIFE_MILLIS = 2_000;

    /** Instances that register within this time belong to one deployment. A scheduler takes longer to notice a crash and to start another. */
    private static final long DEPLOYMENT_MILLIS = 5_000;

    /** A new instance, and its last sign of life if it was lost too. */
    private record Arrival(long wallMillis, String zone, long aliveUntilMillis) {
        boolean replaces(ChangeHistoryRecord loss, long deployedUntilMillis) {
            // An instance that registers just before an outage and fails with the others never renews.
            boolean outlivedIt = aliveUntilMillis >= Math.min(loss.wallMillis(), wallMillis + MIN_LIFE_MILLIS);
            return outlivedIt
                    && (wallMillis >= loss.wallMillis()
                            || (wallMillis > lastAliveMillis(loss)
                                    && wallMillis >= deployedUntilMillis
                                    && zone.equals(loss.trace().zone())));
        }
    }

    private final long sinceMillis;
    private final Map<String, ChangeHistoryRecord> lost = new LinkedHashMap<>();
    private final Map<String, Long> deployedUntilMillis = new HashMap<>();
    private final List<ChangeHistoryRecord> registrations = new ArrayList<>();
    private final List<ChangeHistoryRecord> departures = new ArrayList<>();

    ServiceLosses(long sinceMillis) {
        this.sinceMillis = sinceMillis;
    }

    /** Adds the next change of the service. */
    void add(ChangeHistoryRecord change) {
        String id = change.key().instanceId();
        if (change.trace().lost()) {
            lost.put(id, change);
            return;
        }
        switch (change.reason()) {
            case REGISTERED -> {
                deployedUntilMillis.put(id, change.wallMillis() + DEPLOYMENT_MILLIS);
                if (lost.remove(id) == null) {
                    registrations.add(change);
                }
            }
            case REPLACED, RECOVERED -> lost.remove(id);
            case DEREGISTERED, EXPIRED -> {
                if (!lost.containsKey(id)) {
                    departures.add(change);
                }
            }
            case UPDATED, LAPSED, OVERRIDDEN, HELD -> {}
        }
    }

    /** Returns the recent losses that have no replacement. */
    List<ChangeHistoryRecord> unreplaced() {
        List<ChangeHistoryRecord> recent = lost.values().stream()
                .filter(loss -> loss.wallMillis() > sinceMillis)
                .toList();
        List<Arrival> arrivals = netArrivalsAfter(
                recent.stream().mapToLong(ServiceLosses::lastAliveMillis).min().orElse(Long.MAX_VALUE));
        List<ChangeHistoryRecord> unreplaced = new ArrayList<>();
        for (ChangeHistoryRecord loss : recent) {
            if (!removeReplacement(arrivals, loss)) {
                unreplaced.add(loss);
            }
        }
        return unreplaced;
    }

    /** Returns the new instances, without the successor of each orderly departure: one that has just arrived, or else the next. */
    private List<Arrival> netArrivalsAfter(long wallMillis) {
        NavigableMap<Long, Arrival> arrivals = new TreeMap<>();
        for (ChangeHistoryRecord change : registrations) {
            if (change.wallMillis() > wallMillis) {
                ChangeHistoryRecord loss = lost.get(change.key().instanceId());
                long aliveUntilMillis = loss == null ? Long.MAX_VALUE : lastAliveMillis(loss);
                arrivals.put(
                        change.number(),
                        new Arrival(change.wallMillis(), change.trace().zone(), aliveUntilMillis));
            }
        }
        for (ChangeHistoryRecord departure : departures) {
            Map.Entry<Long, Arrival> successor = arrivals.lowerEntry(departure.number());
            if (successor == null
                    || departure.wallMillis() - successor.getValue().wallMillis() > MAX_SURGE_MILLIS) {
                successor = arrivals.higherEntry(departure.number());
            }
            if (successor != null && departure.wallMillis() > wallMillis) {
                arrivals.remove(successor.getKey());
            }
        }
        return new ArrayList<>(arrivals.values());
    }

    private boolean removeReplacement(List<Arrival> arrivals, ChangeHistoryRecord loss) {
        long deployedUntil = deployedUntilMillis.getOrDefault(loss.key().instanceId(), 0L);
        for (int i = 0; i < arrivals.size(); i++) {
            if (arrivals.get(i).replaces(loss, deployedUntil)) {
                arrivals.remove(i);
                return true;
            }
        }
        return false;
    }

    private static long lastAliveMillis(ChangeHistoryRecord loss) {
        return loss.wallMillis() - loss.trace().detectionMillis();
    }
}
