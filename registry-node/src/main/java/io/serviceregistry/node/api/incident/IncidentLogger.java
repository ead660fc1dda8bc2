package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.core.catalog.state.SelfPreservationPeriod;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.CatalogView;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;

/** Logs mass expiries, and the start, extension and end of self-preservation. Thread-safe. */
public final class IncidentLogger {
    /** A mass expiry is logged once no lease has expired for this long, so that one line has the total. */
    static final int QUIET_TICKS = 15;

    /** If leases keep expiring, the total so far is logged at this interval. */
    static final int MAX_PENDING_TICKS = 60;

    private final Consumer<String> log;
    private Map<ServiceKey, SelfPreservationPeriod> preserved = Map.of();
    private boolean started;
    private long seenExpiries;
    private long checkedUntilMillis;
    private int quietTicks;
    private int pendingTicks;

    public IncidentLogger() {
        this(LoggerFactory.getLogger(IncidentLogger.class)::warn);
    }

    IncidentLogger(Consumer<String> log) {
        this.log = log;
    }

    /**
     * Must be called once a second while the node is ready, and not on an event loop.
     *
     * @param expiries the number of lease expiries that this node has applied
     */
    public synchronized void tick(Supplier<CatalogView> views, long expiries) {
        CatalogView view = views.get();
        logSelfPreservation(view);
        if (!started) {
            started = true;
            checkedUntilMillis = lastChangeMillis(view);
        }
        if (expiries > seenExpiries || pendingTicks > 0) {
            quietTicks = expiries > seenExpiries ? 0 : quietTicks + 1;
            seenExpiries = expiries;
            if (++pendingTicks >= MAX_PENDING_TICKS || quietTicks >= QUIET_TICKS) {
                pendingTicks = 0;
                logMassExpiries(view);
            }
        }
    }

    private void logMassExpiries(CatalogView view) {
        for (MassExpiry expiry : MassExpiry.listIn(view, change -> true)) {
            if (expiry.lastMillis() > checkedUntilMillis) {
                log.accept("Mass expiry: " + expiry.describe());
            }
        }
        checkedUntilMillis = lastChangeMillis(view);
    }

    private void logSelfPreservation(CatalogView view) {
        Map<ServiceKey, SelfPreservationPeriod> current = view.image().preserved();
        current.forEach((service, period) -> {
            SelfPreservationPeriod previous = preserved.get(service);
            if (!period.equals(previous)) {
                String verb = previous != null ? "extended" : started ? "started" : "continues";
                log.accept("Self-preservation " + verb + " for "
                        + PreservedService.of(view, period).describe());
            }
        });
        preserved.forEach((service, period) -> {
            if (!current.containsKey(service)) {
                log.accept("Self-preservation ended for " + service + ": " + endReason(view, period));
            }
        });
        preserved = current;
    }

    private static String endReason(CatalogView view, SelfPreservationPeriod period) {
        PreservedService now = PreservedService.of(view, period);
        if (now.live() >= Math.max(1, now.minLive())) {
            return now.live() + " of its instances are live";
        }
        return now.remainingMillis() == 0
                ? "its time limit has passed"
                : "it was released, or its expired instances were deregistered or lost their endpoints";
    }

    private static long lastChangeMillis(CatalogView view) {
        var history = view.image().history();
        return history.isEmpty() ? 0 : history.lastEntry().getValue().wallMillis();
    }
}
