package io.serviceregistry.node.net.listener;

import io.serviceregistry.internal.SystemErrors;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.cluster.LocalNodeConfig;
import io.serviceregistry.node.config.cluster.NodeAddresses;
import io.serviceregistry.node.config.cluster.PortType;
import io.serviceregistry.node.config.section.CompatApiConfig;
import io.serviceregistry.node.config.value.HostPort;
import io.serviceregistry.node.config.value.ProxyProtocolSources;
import io.serviceregistry.node.config.value.TrustedProxies;
import io.serviceregistry.node.fault.Causes;
import io.serviceregistry.node.net.limits.ConnectionQuota;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.tls.NodeTls;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;

/**
 * The settings of one listening port: its bind address, TLS, connection quota and trusted proxies.
 *
 * @param key the configuration key of the address, for error messages if it cannot be bound
 */
public record ListenerSettings(
        String key,
        InetSocketAddress address,
        NodeTls tls,
        ConnectionQuota quota,
        TrustedProxies proxies,
        ProxyProtocolSources proxyProtocolSources) {

    private static final Duration FREE_POLL = Duration.ofMillis(5);

    /** Creates a listener that trusts no proxy. */
    public ListenerSettings(String key, InetSocketAddress address, NodeTls tls, ConnectionQuota quota) {
        this(key, address, tls, quota, TrustedProxies.NONE, ProxyProtocolSources.NONE);
    }

    public static ListenerSettings forClients(NodeConfig config, NodeTls tls, PortQuotas quotas) {
        return of(config, tls, quotas.clients(), "grpc", config.self().grpc()).behindProxies(config);
    }

    /** Returns the listener of the HTTP port, or empty if the node has no HTTP address. */
    public static Optional<ListenerSettings> forHttp(NodeConfig config, NodeTls tls, PortQuotas quotas) {
        return config.self()
                .http()
                .map(http -> of(config, tls, quotas.clients(), "http", http).behindProxies(config));
    }

    /** Returns the listener of a protocol that has a dedicated port. It binds to the same host as the node's other client ports. */
    public static ListenerSettings forProtocol(
            NodeConfig config, CompatApiConfig protocol, NodeTls tls, PortQuotas quotas) {
        HostPort bound = config.bind(config.self().http().orElse(config.self().grpc()));
        var address = new InetSocketAddress(bound.host(), protocol.port());
        return new ListenerSettings(protocol.portKey(), address, tls, quotas.clients()).behindProxies(config);
    }

    public static ListenerSettings forPeers(NodeConfig config, NodeTls tls, PortQuotas quotas) {
        return of(config, tls, quotas.peer(), "peer", config.self().peer());
    }

    /** Returns the listeners of all TCP ports of a node. */
    public static List<ListenerSettings> all(NodeConfig config, NodeTls tls, PortQuotas quotas) {
        List<ListenerSettings> all = new ArrayList<>();
        NodeAddresses own = config.self().addresses();
        own.find(PortType.PEER).ifPresent(peer -> all.add(forPeers(config, tls, quotas)));
        all.add(forClients(config, tls, quotas));
        forHttp(config, tls, quotas).ifPresent(all::add);
        for (CompatApiConfig protocol : config.compatApis()) {
            if (protocol.enabled() && protocol.hasOwnPort()) {
                all.add(forProtocol(config, protocol, tls, quotas));
            }
        }
        own.find(PortType.RAFT).ifPresent(raft -> all.add(of(config, tls, quotas.raft(), "raft", raft)));
        return all;
    }

    private static ListenerSettings of(
            NodeConfig config, NodeTls tls, ConnectionQuota quota, String name, HostPort advertised) {
        int index = config.cluster().members().stream()
                .map(ClusterMember::id)
                .toList()
                .indexOf(config.node().id());
        HostPort bound = config.bind(advertised);
        var address = new InetSocketAddress(bound.host(), bound.port());
        String key = index < 0 ? LocalNodeConfig.addressKey(name) : "cluster.members[" + index + "]." + name;
        return new ListenerSettings(key, address, tls, quota);
    }

    /** Returns these settings with the configured proxies. Only client ports have any. */
    private ListenerSettings behindProxies(NodeConfig config) {
        return new ListenerSettings(
                key, address, tls, quota, config.proxies(), config.auth().proxyProtocolSources());
    }

    public interface ServerStarter {
        /** Starts the server, and returns once it is listening. */
        void run() throws IOException;
    }

    /**
     * Starts a server on this address, and translates bind failures.
     *
     * @throws PortInUseException if another process listens on the address
     * @throws IOException if binding fails for another reason; the message includes the configuration key and address
     */
    public void listen(ServerStarter server) throws PortInUseException, IOException {
        try {
            server.run();
        } catch (IOException e) {
            if (SystemErrors.isAddressInUse(e)) {
                throw new PortInUseException(key, address, e);
            }
            String reason = Causes.root(e).getMessage();
            throw new IOException(key + ": " + address + " (expected: an address of this machine): " + reason, e);
        }
    }

    /** Throws as {@link #listen} would if the address cannot be bound. Accepts no connection, and does not reserve the port. */
    public void requireFree() throws PortInUseException, IOException {
        listen(() -> {
            try (Socket probe = new Socket(Proxy.NO_PROXY)) {
                probe.setReuseAddress(true); // as the servers do, to ignore connections of the previous process
                probe.bind(address);
            }
        });
    }

    /**
     * Waits until a server that was just closed has released the address. gRPC reports termination earlier, because Java closes a channel
     * only at the next select of its selector. Returns after the timeout or any other error, which {@link #listen} then reports.
     */
    public void awaitFree(Duration timeout) {
        for (long polls = timeout.dividedBy(FREE_POLL); polls > 0; polls--) {
            try {
                requireFree();
                return;
            } catch (PortInUseException e) {
                LockSupport.parkNanos(FREE_POLL.toNanos());
            } catch (IOException e) {
                return;
            }
        }
    }
}
