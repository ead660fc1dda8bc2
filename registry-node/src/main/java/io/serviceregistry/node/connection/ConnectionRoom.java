package io.serviceregistry.node.connection;

import io.serviceregistry.node.time.Clock;
import java.net.InetAddress;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Enforces the connection and request memory limits of one port, or of all client ports together. Thread-safe.
 *
 * <p>A connection is pending until it completes its handshake, and is served afterwards. If too many are pending, the oldest connection of
 * the address with the most pending connections is closed, because rejecting new connections would let idle attackers lock everyone out. A
 * client over the limit stays pending, so that its calls can be rejected with a reason and health probes still get responses. Its next call
 * takes any slot that has become free.
 */
public final class ConnectionRoom {
    /** Request bytes that each connection may buffer even if the request memory is exhausted, so that small calls still succeed. */
    private static final int OWN_BYTES = 8 << 10;

    private final String name;
    private final boolean forNodes;
    private final PortLimits limits;
    private final Refusals refusals;
    private final AtomicLong unfinishedBytes = new AtomicLong();
    private final Seats waiting = new Seats();
    private final Seats served = new Seats();
    /** Number of open sockets, including evicted ones that are not closed yet. */
    private int open;

    ConnectionRoom(String name, boolean forNodes, PortLimits limits, Clock clock) {
        this.name = name;
        this.forNodes = forNodes;
        this.limits = limits;
        this.refusals = new Refusals(name, clock);
    }

    public String name() {
        return name;
    }

    public PortLimits limits() {
        return limits;
    }

    public Refusals refusals() {
        return refusals;
    }

    /** Returns the number of connections that have completed their handshake and were admitted. */
    public synchronized int served() {
        return served.size;
    }

    /**
     * Returns a slot for a newly accepted socket, or empty if too many sockets are open. In that case the caller must close the socket
     * before it accepts another.
     */
    public synchronized Optional<Seat> enter(InetAddress from) {
        if (open >= limits.files()) {
            refusals.note(Limit.CONNECTIONS, from, open + " sockets are already open");
            return Optional.empty();
        }
        if (waiting.size >= limits.handshakes()) {
            dismiss(
                    waiting.oldestOfTheMost(),
                    Limit.HANDSHAKES,
                    "more than " + limits.handshakes() + " concurrent handshakes");
        }
        Seat seat = new Seat(this, from);
        waiting.add(seat);
        open++;
        return Optional.of(seat);
    }

    synchronized void greeted(Seat seat, boolean encrypted) {
        boolean member = forNodes && encrypted; // only cluster nodes pass the mTLS handshake
        if (!member && served.size >= limits.connections()) {
            turnAway(seat, Limit.CONNECTIONS, limits.connections() + " connections", "limits.max-connections");
        } else if (!member && served.from(seat.address()) >= limits.perAddress()) {
            turnAway(
                    seat,
                    Limit.CONNECTIONS_PER_ADDRESS,
                    limits.perAddress() + " connections per address",
                    "limits.max-connections-per-address");
        } else if (waiting.remove(seat)) {
            served.add(seat);
        }
    }

    /**
     * Admits a previously rejected connection if a slot has become free. It may be the replacement of a connection that reached its maximum
     * age and still held the slot.
     */
    synchronized void admitIfThereIsRoom(Seat seat) {
        if (served.size < limits.connections()
                && served.from(seat.address()) < limits.perAddress()
                && waiting.remove(seat)) {
            served.add(seat);
            seat.admit();
        }
    }

    private void turnAway(Seat seat, Limit limit, String most, String key) {
        String why = "this node accepts at most " + most;
        if (forNodes) {
            dismiss(seat, limit, why);
        } else {
            seat.turnAway(limit, why + " (" + key + ", or lower if limited by the heap size or the open file limit)");
        }
    }

    /** Closes a connection if it is still pending. */
    synchronized void dismiss(Seat seat, Limit limit, String why) {
        if (waiting.remove(seat)) {
            seat.turnAway(limit, why);
            seat.dismiss();
        }
    }

    synchronized void left(Seat seat) {
        waiting.remove(seat);
        served.remove(seat);
        open--;
    }

    /**
     * Adds to the count of buffered request bytes, or subtracts if negative. Returns false if the total exceeds the limit and the
     * connection holds more than its exempt share.
     */
    boolean hold(long more, long ofConnection) {
        return unfinishedBytes.addAndGet(more) <= limits.unfinishedBytes() || ofConnection <= OWN_BYTES;
    }

    /** Connection slots grouped by remote address, in order of arrival. */
    private static final class Seats {
        private final Map<InetAddress, Set<Seat>> byAddress = new LinkedHashMap<>();
        private int size;

        void add(Seat seat) {
            byAddress
                    .computeIfAbsent(seat.address(), address -> new LinkedHashSet<>())
                    .add(seat);
            size++;
        }

        boolean remove(Seat seat) {
            Set<Seat> seats = byAddress.get(seat.address());
            if (seats == null || !seats.remove(seat)) {
                return false;
            }
            if (seats.isEmpty()) {
                byAddress.remove(seat.address());
            }
            size--;
            return true;
        }

        int from(InetAddress address) {
            return byAddress.getOrDefault(address, Set.of()).size();
        }

        Seat oldestOfTheMost() {
            return Collections.max(byAddress.values(), Comparator.comparingInt(Set::size))
                    .iterator()
                    .next();
        }
    }
}
