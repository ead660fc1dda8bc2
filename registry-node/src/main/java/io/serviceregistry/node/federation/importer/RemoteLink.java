package io.serviceregistry.node.federation.importer;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.internal.AddressOrder;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.node.mirror.RemotePosition;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The connection that the mirrors of one remote share. It moves to the next address whenever a connection is given up. Confined to the
 * thread of the links.
 *
 * <p>A link with a token offers no client certificate at first, because a node rejects a certificate that it cannot verify. A link without
 * one offers the node's certificate, which may be its identity. After a TLS failure, the link tries the opposite.
 */
final class RemoteLink {
    private final RemoteCluster remote;
    private final LinkContext context;
    private final EventLoopGroup loop;
    private final Set<WatchSession> sessions = new LinkedHashSet<>();
    private final Map<String, AddressOrder> orders = new HashMap<>();

    private int nextAddress;
    private boolean withCertificate;
    private @Nullable RemoteConnection connection;
    private long lastSnapshotPartNanos;

    RemoteLink(RemoteCluster remote, LinkContext context, EventLoopGroup loop) {
        this.remote = remote;
        this.context = context;
        this.loop = loop;
        this.lastSnapshotPartNanos = context.clock().monotonicNanos();
        this.nextAddress = context.random().nextInt(remote.addresses().size()); // spreads the local nodes
        this.withCertificate = remote.token().isEmpty() && RemoteConnection.canOfferCertificate(remote, context);
    }

    RemoteCluster remote() {
        return remote;
    }

    /** Returns true if the settings differ only in fields that do not affect a running import. */
    boolean isEquivalentTo(RemoteCluster other) {
        return remote.addresses().equals(other.addresses())
                && remote.tls() == other.tls()
                && remote.caPem().equals(other.caPem())
                && remote.serverName().equals(other.serverName())
                && remote.token().equals(other.token())
                && remote.maxInstances() == other.maxInstances();
    }

    /** Returns a digest of the credentials that the current connection presents. */
    String credentials() {
        return MirrorFileCodec.digest(remote.token().isEmpty() ? "certificate " + withCertificate : remote.token());
    }

    /** Returns the current connection, which the session uses until it calls {@link #release}. Throws {@link MirrorImportException}. */
    RemoteConnection acquire(WatchSession session) {
        if (connection == null) {
            String address = remote.addresses().get(nextAddress);
            nextAddress = (nextAddress + 1) % remote.addresses().size();
            AddressOrder order = orders.computeIfAbsent(address, unused -> new AddressOrder());
            order.avoidConnected();
            connection = new RemoteConnection(remote, address, order, withCertificate, context, loop);
        }
        sessions.add(session);
        return connection;
    }

    void onSnapshotPart(long nowNanos) {
        lastSnapshotPartNanos = nowNanos;
    }

    /** Returns true if any mirror of this remote has received a part of a snapshot after the given time. */
    boolean hasReceivedSnapshotSince(long nanos) {
        return lastSnapshotPartNanos - nanos > 0;
    }

    /** Closes the connection if no other session uses it. */
    void release(WatchSession session) {
        if (sessions.remove(session) && sessions.isEmpty() && connection != null) {
            connection.close();
            connection = null;
        }
    }

    /** Ends all sessions after a failure of the connection or of the remote node. */
    void fail(LinkFailure failure) {
        if (failure.kind() == LinkFailure.Kind.TLS && RemoteConnection.canOfferCertificate(remote, context)) {
            withCertificate = !withCertificate;
        }
        List.copyOf(sessions).forEach(session -> session.end(failure, false));
    }

    /** Ends all sessions after the remote node at the given position has rejected the link's credentials. */
    void deny(LinkFailure failure, RemotePosition by) {
        List.copyOf(sessions).forEach(session -> session.endDenied(failure, by));
    }
}
