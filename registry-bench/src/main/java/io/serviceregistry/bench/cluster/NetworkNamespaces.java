package io.serviceregistry.bench.cluster;

import io.serviceregistry.testkit.NodeEnvironment;
import io.serviceregistry.testkit.SystemCommand;
import io.serviceregistry.testkit.Unchecked;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs each node in its own Linux network namespace, so that it can be partitioned from its peers while clients still reach it.
 *
 * <pre>
 *  root namespace           hub namespace              a namespace per node
 *  clients  .254 ---veth--- bridge ---veth--- .1 n1
 *  proxies  .253                   ---veth--- .2 n2   ...
 * </pre>
 *
 * <p>The bridge has its own namespace too, because in the root namespace the host's firewall would filter the bridged traffic. The names
 * and the subnet are unique to this object, and {@link #close} removes only those resources. Needs root, {@code ip} and {@code iptables};
 * see {@link #unavailableReason}. Not thread-safe.
 */
public final class NetworkNamespaces implements NodeEnvironment, AutoCloseable {
    private static final int ROOT_HOST = 254;
    private static final int PROXY_HOST = 253;
    private static final int ATTEMPTS = 20;

    private final String tag;
    private final String subnet;
    private final Map<String, Integer> hosts = new LinkedHashMap<>();
    private final List<String> created = new ArrayList<>();

    private NetworkNamespaces(String tag, String subnet) {
        this.tag = tag;
        this.subnet = subnet;
    }

    /** Returns the reason why network namespaces are unavailable to this user on this machine, or empty if a trial succeeds. */
    public static Optional<String> unavailableReason() {
        return Unchecked.findFailure(() -> {
            try (NetworkNamespaces trial = create(1)) {
                trial.isolate("n1");
                trial.heal("n1");
            }
        });
    }

    /** Returns the reason why connections between nodes cannot be redirected through the root namespace, or empty if a trial succeeds. */
    public static Optional<String> redirectUnavailableReason() {
        return Unchecked.findFailure(() -> {
            try (NetworkNamespaces trial = create(2)) {
                trial.redirect("n1", "n2");
                trial.clearRedirects("n1");
            }
        });
    }

    /**
     * Creates the network namespaces of the nodes n1, n2 and so on.
     *
     * @throws IllegalStateException if the setup fails, after removing the namespaces created so far
     */
    public static NetworkNamespaces create(int nodes) {
        return create(nodes, 0);
    }

    /** Like {@link #create(int)}, with further namespaces for the read replicas r1, r2 and so on. */
    public static NetworkNamespaces create(int nodes, int replicas) {
        NetworkNamespaces namespaces = unused();
        try {
            namespaces.setUp(nodes, replicas);
            return namespaces;
        } catch (IllegalStateException | UncheckedIOException e) {
            namespaces.close();
            throw e;
        }
    }

    /** Picks an unused name prefix and subnet. The search starts from the process id, so that concurrent runs do not collide. */
    private static NetworkNamespaces unused() {
        String names = SystemCommand.run("ip netns list");
        String routes = SystemCommand.run("ip -4 route show table all");
        long pid = ProcessHandle.current().pid();
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            int number = (int) ((pid * ATTEMPTS + attempt) % (56 * 254));
            String tag = "rf%04x".formatted(number);
            String subnet = "10." + (200 + number / 254) + '.' + (1 + number % 254) + '.';
            if (!names.contains(tag) && !routes.contains(subnet)) {
                return new NetworkNamespaces(tag, subnet);
            }
        }
        throw new IllegalStateException("no subnet in 10.200.x to 10.255.x is free");
    }

    private void setUp(int nodes, int replicas) {
        String hub = tag + "-hub";
        addNamespace(hub);
        SystemCommand.run("ip -n " + hub + " link add br0 type bridge");
        SystemCommand.run("ip -n " + hub + " link set br0 up");
        SystemCommand.run("ip link add " + tag + " type veth peer name root netns " + hub);
        SystemCommand.run("ip addr add " + subnet + ROOT_HOST + "/24 dev " + tag);
        SystemCommand.run("ip addr add " + proxyHost() + "/24 dev " + tag);
        SystemCommand.run("ip link set " + tag + " up");
        SystemCommand.run("ip -n " + hub + " link set root master br0 up");
        for (int node = 1; node <= nodes + replicas; node++) {
            String namespace = tag + "-n" + node;
            hosts.put(node <= nodes ? "n" + node : "r" + (node - nodes), node);
            addNamespace(namespace);
            SystemCommand.run("ip -n " + hub + " link add n" + node + " type veth peer name eth0 netns " + namespace);
            SystemCommand.run("ip -n " + hub + " link set n" + node + " master br0 up");
            SystemCommand.run("ip -n " + namespace + " link set lo up");
            SystemCommand.run("ip -n " + namespace + " addr add " + subnet + node + "/24 dev eth0");
            SystemCommand.run("ip -n " + namespace + " link set eth0 up");
        }
    }

    private void addNamespace(String name) {
        SystemCommand.run("ip netns add " + name);
        created.add(name);
    }

    @Override
    public String host(String nodeId) {
        return subnet + number(nodeId);
    }

    @Override
    public List<String> command(String nodeId, List<String> command) {
        return Stream.concat(Stream.of("ip", "netns", "exec", namespace(nodeId)), command.stream())
                .toList();
    }

    /** Partitions a node from its peers, in both directions and on all ports. Clients can still reach it. */
    public void isolate(String nodeId) {
        iptables(nodeId, "-A INPUT -i eth0 ! -s " + clientHost() + " -j DROP");
        iptables(nodeId, "-A OUTPUT -o eth0 ! -d " + clientHost() + " -j DROP");
    }

    /** Drops all packets between a node and the given others. Healing that node restores both directions. */
    public void partition(String nodeId, List<String> others) {
        String addresses = others.stream().map(this::host).collect(Collectors.joining(","));
        iptables(nodeId, "-A INPUT -s " + addresses + " -j DROP");
        iptables(nodeId, "-A OUTPUT -d " + addresses + " -j DROP");
    }

    /** Drops all packets from one node to another. The opposite direction is not affected. */
    public void block(String from, String to) {
        iptables(to, "-A INPUT -s " + host(from) + " -j DROP");
    }

    /** Drops the packets from one node to a TCP port of another. Connections in the opposite direction keep working. */
    public void blockPort(String from, String to, int port) {
        iptables(to, "-A INPUT -s " + host(from) + " -p tcp --dport " + port + " -j DROP");
    }

    /** Randomly drops the given percentage of the packets from one node to another. */
    public void dropPackets(String from, String to, int percent) {
        String drop = " -m statistic --mode random --probability " + percent / 100.0 + " -j DROP";
        iptables(to, "-A INPUT -s " + host(from) + drop);
    }

    /** Responds to every TCP packet from one node to another with a connection reset. */
    public void reset(String from, String to) {
        iptables(to, "-A INPUT -s " + host(from) + " -p tcp -j REJECT --reject-with tcp-reset");
    }

    /**
     * Limits a node's outgoing traffic, including that to clients, to a rate in kilobits per second. Packets are queued for up to 0.4 s.
     */
    public void limitBandwidth(String nodeId, int kilobits) {
        SystemCommand.run("ip netns exec " + namespace(nodeId) + " tc qdisc replace dev eth0 root tbf rate " + kilobits
                + "kbit burst 16kb latency 400ms");
    }

    public void restoreBandwidth(String nodeId) {
        SystemCommand.run("ip netns exec " + namespace(nodeId) + " tc qdisc del dev eth0 root");
    }

    /** Returns the IP address of the root namespace, in which the clients run. */
    public String clientHost() {
        return subnet + ROOT_HOST;
    }

    /** Returns a second IP address of the root namespace, which distinguishes the traffic of proxies from that of clients. */
    public String proxyHost() {
        return subnet + PROXY_HOST;
    }

    /** Drops all packets between a node and {@link #proxyHost}, in both directions. */
    void blockProxies(String nodeId) {
        iptables(nodeId, "-A INPUT -s " + proxyHost() + " -j DROP");
        iptables(nodeId, "-A OUTPUT -d " + proxyHost() + " -j DROP");
    }

    /** Redirects new connections from one node to another to the same port on {@link #proxyHost}. */
    public void redirect(String from, String to) {
        iptables(from, "-t nat -A OUTPUT -d " + host(to) + " -p tcp -j DNAT --to-destination " + proxyHost());
    }

    /** Stops redirecting the new connections of a node. */
    public void clearRedirects(String from) {
        iptables(from, "-t nat -F OUTPUT");
    }

    /** Removes a node's firewall rules for partitions, packet loss and resets. Redirects and bandwidth limits remain. */
    public void heal(String nodeId) {
        iptables(nodeId, "-F INPUT");
        iptables(nodeId, "-F OUTPUT");
    }

    private void iptables(String nodeId, String rule) {
        SystemCommand.run("ip netns exec " + namespace(nodeId) + " iptables -w " + rule);
    }

    private String namespace(String nodeId) {
        return tag + "-n" + number(nodeId);
    }

    private int number(String nodeId) {
        Integer number = hosts.get(nodeId);
        if (number == null) {
            throw new IllegalArgumentException("nodeId: " + nodeId + " (expected: one of " + hosts.keySet() + ')');
        }
        return number;
    }

    /**
     * Removes all namespaces that this object created. The processes in them must have exited. Idempotent.
     *
     * @throws IllegalStateException if a namespace cannot be removed; the others are still removed
     */
    @Override
    public void close() {
        Unchecked.cleanUpAll(List.copyOf(created), namespace -> {
            SystemCommand.run("ip netns del " + namespace);
            created.remove(namespace);
        });
    }
}
