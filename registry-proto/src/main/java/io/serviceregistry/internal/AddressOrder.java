package io.serviceregistry.internal;

import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The order in which the addresses of one host name are dialed. It outlives the channels to that name, so that a new one does not start with
 * the address that has just failed. Addresses that have not failed keep the order of the system's resolver. Thread-safe.
 */
public final class AddressOrder {
    private final List<SocketAddress> failed = new ArrayList<>(); // the latest failure comes last
    private @Nullable SocketAddress connected;

    /** Makes the address of the latest connection the last choice, because it has not led to a working node. */
    public synchronized void avoidConnected() {
        if (connected != null) {
            avoid(connected);
            connected = null;
        }
    }

    synchronized void avoid(SocketAddress address) {
        failed.remove(address);
        failed.add(address);
    }

    synchronized void onConnected(SocketAddress address) {
        failed.remove(address);
        connected = address;
    }

    /** Sorts the current addresses of the name, and forgets all others. */
    synchronized List<SocketAddress> sort(List<SocketAddress> addresses) {
        failed.retainAll(addresses);
        return addresses.stream()
                .sorted(Comparator.comparingInt(failed::indexOf))
                .toList();
    }
}
