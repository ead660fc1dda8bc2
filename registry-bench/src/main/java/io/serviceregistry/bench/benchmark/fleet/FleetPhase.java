package io.serviceregistry.bench.benchmark.fleet;

import java.util.Locale;

/** An event after which all clients of a fleet must renew and sync. */
enum FleetPhase {
    /** All clients start against new servers. */
    START,
    /** The clients only renew and watch. */
    STEADY,
    /** The leader is killed, and started again once the fleet has recovered. */
    LEADER,
    /** Each server in turn is stopped gracefully and started again. */
    ROLLING,
    /** All servers are killed and started again. */
    RESTART;

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
