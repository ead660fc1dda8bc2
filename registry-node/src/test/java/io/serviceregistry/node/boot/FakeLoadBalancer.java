package io.serviceregistry.node.boot;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A TCP load balancer for tests, which forwards each new connection to the first node that is ready. */
final class FakeLoadBalancer implements AutoCloseable {
    private final InProcessCluster nodes;
    private final ClusterHttpClient http;
    private final ServerSocket listener;
    private final Map<Socket, Socket> connections = new ConcurrentHashMap<>();
    private volatile String lastNode = "";

    FakeLoadBalancer(InProcessCluster nodes) throws IOException {
        this.nodes = nodes;
        this.http = new ClusterHttpClient(nodes);
        this.listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
        start(this::acceptConnections);
    }

    /** Returns the base URL of the load balancer. */
    String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    /** Returns the id of the node that received the most recent connection. */
    String lastNode() {
        return lastNode;
    }

    private void acceptConnections() {
        while (!listener.isClosed()) {
            try {
                Socket caller = listener.accept();
                lastNode =
                        nodes.ids().stream().filter(this::isReady).findFirst().orElse("n1");
                int port = URI.create(nodes.http(lastNode)).getPort();
                Socket node = new Socket(InetAddress.getLoopbackAddress(), port);
                connections.put(caller, node);
                start(() -> copy(caller, node));
                start(() -> copy(node, caller));
            } catch (IOException e) {
                // The listener is closed, or the node has just stopped and the client will reconnect.
            }
        }
    }

    private boolean isReady(String id) {
        try {
            return http.send("GET", id, "/readyz", "").statusCode() == 200;
        } catch (Exception e) {
            return false;
        }
    }

    /** Copies bytes in one direction, and closes both sockets when the stream ends. */
    private static void copy(Socket from, Socket to) {
        try (from;
                to;
                InputStream in = from.getInputStream();
                OutputStream out = to.getOutputStream()) {
            in.transferTo(out);
        } catch (IOException e) {
            // The opposite direction has closed the sockets.
        }
    }

    private static void start(Runnable task) {
        Thread thread = new Thread(task, "balancer");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void close() throws IOException {
        listener.close();
        for (Map.Entry<Socket, Socket> connection : connections.entrySet()) {
            connection.getKey().close();
            connection.getValue().close();
        }
    }
}
