package io.serviceregistry.node.net.limits;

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
public final class ConnectionQuota {
    /** Request bytes that each connection may buffer even if the request memory is exhausted, so that small calls still succeed. */
    private static final int EXEMPT_BYTES = 8 << 10;

    private final String name;
    private final boolean forNodes;
    private final PortLimits limits;
    private final ConnectionRejectionCounter rejections;
    private final ClientBacklog backlog;
    private final ReconnectPolicy reconnects;
    private final ParsedRequestPool parsedRequests;
    private final AtomicLong requestBytes = new AtomicLong();
    private final SlotsByAddress waiting = new SlotsByAddress();
    private final SlotsByAddress served = new SlotsByAddress();
    /** Number of open sockets, including evicted ones that are not closed yet. */
    private int open;

    ConnectionQuota(String name, boolean forNodes, PortLimits limits, Clock clock) {
        this.name = name;
        this.forNodes = forNodes;
        this.limits = limits;
        this.rejections = new ConnectionRejectionCounter(name, clock);
        this.backlog = new ClientBacklog(clock);
        this.reconnects = new ReconnectPolicy(clock);
        this.parsedRequests = new ParsedRequestPool(limits.requestMemoryBytes());
    }

    public String name() {
        return name;
    }

    public PortLimits limits() {
        return limits;
    }

    public ClientBacklog backlog() {
        return backlog;
    }

    public ReconnectPolicy reconnects() {
        return reconnects;
    }

    ParsedRequestPool parsedRequests() {
        return parsedRequests;
    }

    public ConnectionRejectionCounter rejections() {
        return rejections;
    }

    /** Returns the number of connections that have completed their handshake and were admitted. */
    public synchronized int served() {
        return served.size;
    }

    /**
     * Returns a slot for a newly accepted socket, or empty if too many sockets are open. In that case the caller must close the socket
     * before it accepts another.
     */
    public synchronized Optional<ConnectionSlot> acquire(InetAddress from) {
        if (open >= limits.maxSockets()) {
            rejections.record(PortLimitKind.CONNECTIONS, from, open + " sockets are already open");
            return Optional.empty();
        }
        evictPendingAbove(limits.handshakes() - 1);
        ConnectionSlot slot = new ConnectionSlot(this, from);
        waiting.add(slot);
        open++;
        return Optional.of(slot);
    }

    /** Changes the address of a connection that is pending, or was evicted and is about to close. */
    synchronized void reassign(ConnectionSlot slot, InetAddress client) {
        boolean pending = waiting.remove(slot);
        slot.setAddress(client);
        if (pending) {
            waiting.add(slot);
        }
    }

    /** Closes pending connections until at most {@code max} count against the handshake limit. */
    synchronized void evictPendingAbove(int max) {
        while (waiting.size - borrowedSlots() > max) {
            String reason = "more than " + limits.handshakes() + " concurrent handshakes";
            evict(waiting.oldestOfBusiestAddress(), PortLimitKind.HANDSHAKES, reason);
        }
    }

    /** Queued handshakes may use the free slots of served connections: an evicted client reconnects at once, and would evict the next one. */
    private int borrowedSlots() {
        return Math.min(backlog.queuedHandshakes(), Math.max(0, limits.connections() - served.size));
    }

    synchronized void onHandshakeComplete(ConnectionSlot slot, boolean encrypted) {
        boolean member = forNodes && encrypted; // only cluster nodes pass the mTLS handshake
        if (!member && served.size >= limits.connections()) {
            reject(slot, PortLimitKind.CONNECTIONS, limits.connections() + " connections", "limits.max-connections");
        } else if (!member && served.from(slot.address()) >= limits.perAddress()) {
            String maximum = limits.perAddress() + " connections per address";
            reject(slot, PortLimitKind.CONNECTIONS_PER_ADDRESS, maximum, "limits.max-connections-per-address");
        } else if (waiting.remove(slot)) {
            served.add(slot);
        }
    }

    /**
     * Admits a previously rejected connection if a slot has become free. It may be the replacement of a connection that reached its maximum
     * age and still held the slot.
     */
    synchronized void admitIfPossible(ConnectionSlot slot) {
        if (served.size < limits.connections()
                && served.from(slot.address()) < limits.perAddress()
                && waiting.remove(slot)) {
            served.add(slot);
            slot.admit();
        }
    }

    private void reject(ConnectionSlot slot, PortLimitKind limit, String maximum, String key) {
        String reason = "this node accepts at most " + maximum;
        if (forNodes) {
            evict(slot, limit, reason);
        } else {
            slot.reject(limit, reason + " (" + key + ", or lower if limited by the heap size or the open file limit)");
        }
    }

    /** Closes a connection if it is still pending. */
    synchronized void evict(ConnectionSlot slot, PortLimitKind limit, String reason) {
        if (waiting.remove(slot)) {
            slot.reject(limit, reason);
            slot.evict();
        }
    }

    synchronized void onClosed(ConnectionSlot slot) {
        waiting.remove(slot);
        served.remove(slot);
        open--;
    }

    /**
     * Adds to the count of buffered request bytes, or subtracts if negative. Returns false if the total exceeds the limit and the
     * connection holds more than its exempt share.
     */
    boolean addRequestBytes(long more, long connectionBytes) {
        return requestBytes.addAndGet(more) <= limits.requestMemoryBytes() || connectionBytes <= EXEMPT_BYTES;
    }

    /** Connection slots grouped by remote address, in order of arrival. */
    private static final class SlotsByAddress {
        private final Map<InetAddress, Set<ConnectionSlot>> byAddress = new LinkedHashMap<>();
        private int size;

        void add(ConnectionSlot slot) {
            byAddress
                    .computeIfAbsent(slot.address(), address -> new LinkedHashSet<>())
                    .add(slot);
            size++;
        }

        boolean remove(ConnectionSlot slot) {
            Set<ConnectionSlot> slots = byAddress.get(slot.address());
            if (slots == null || !slots.remove(slot)) {
                return false;
            }
            if (slots.isEmpty()) {
                byAddress.remove(slot.address());
            }
            size--;
            return true;
        }

        int from(InetAddress address) {
            return byAddress.getOrDefault(address, Set.of()).size();
        }

        ConnectionSlot oldestOfBusiestAddress() {
            return Collections.max(byAddress.values(), Comparator.comparingInt(Set::size))
                    .iterator()
                    .next();
        }
    }
}
