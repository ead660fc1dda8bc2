package io.serviceregistry.node.outcome;

import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.testkit.Fixtures;

/** The true state of one process of an application. Its IP address is also its instance id, and is never reused. */
final class SimProcess {
    final String address;
    final String service;
    final String zone;
    final String version;
    final int ttlSeconds;

    boolean running = true;
    boolean cutOff;
    boolean passing = true;

    /** 0 while the process is not registered, as far as it knows. */
    long leaseId;

    long previousLeaseId;
    int registeredAtSecond;
    int renewedAtSecond;

    SimProcess(String address, String service, String zone, String version, int ttlSeconds) {
        this.address = address;
        this.service = service;
        this.zone = zone;
        this.version = version;
        this.ttlSeconds = ttlSeconds;
    }

    /** Returns true if the process is running and registered, and can reach the registry. */
    boolean isRenewing() {
        return running && !cutOff && leaseId != 0;
    }

    /** Returns true if the process claims {@link SimCallers#PRIMARY}. The others register it as an ordinary tag. */
    boolean claims() {
        return !version.equals(SimCallers.VERSION);
    }

    String path() {
        return service + '/' + address;
    }

    HealthCheck check() {
        return Fixtures.check("ready", passing ? CheckStatus.PASSING : CheckStatus.CRITICAL);
    }

    @Override
    public String toString() {
        return path() + "(v" + version + " in " + zone + (running ? "" : ", dead") + (cutOff ? ", cut off" : "")
                + (passing ? "" : ", failing") + ')';
    }
}
