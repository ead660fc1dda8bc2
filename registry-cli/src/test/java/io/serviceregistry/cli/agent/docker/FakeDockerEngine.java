package io.serviceregistry.cli.agent.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A fake Docker engine on a Unix socket that serves a container list set by the test. */
public final class FakeDockerEngine implements AutoCloseable {
    private final Path socket;
    private final ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
    private final List<SocketChannel> subscribers = new ArrayList<>();
    private String containers = "[]";

    /** Starts listening, with an empty container list. */
    public FakeDockerEngine(Path socket) throws IOException {
        this.socket = socket;
        server.bind(UnixDomainSocketAddress.of(socket));
        new Thread(this::serve, "docker").start();
    }

    /** Returns a container list with one running container at 127.0.0.1. */
    public static JsonNode listOf(int port, Map<String, String> labels) {
        return new ObjectMapper()
                .valueToTree(List.of(Map.of(
                        "Id",
                        "0123456789abcdef",
                        "Names",
                        List.of("/shop-web-1"),
                        "State",
                        "running",
                        "Labels",
                        labels,
                        "Ports",
                        List.of(Map.of("PrivatePort", port, "Type", "tcp"), Map.of("PrivatePort", 53, "Type", "udp")),
                        "NetworkSettings",
                        Map.of("Networks", Map.of("bridge", Map.of("IPAddress", "127.0.0.1"))))));
    }

    /** Replaces the container list and sends a start event. */
    public synchronized void setContainers(JsonNode list) throws IOException {
        containers = list.toString();
        send("{\"Action\":\"start\",\"Actor\":{\"ID\":\"0123456789abcdef\"}}\n");
    }

    /** Restarts the container of {@link #listOf} so quickly that no listing shows it. The event is split between two chunks. */
    public synchronized void restart() throws IOException {
        send("{\"Action\":\"die\",\"Actor\":");
        send("{\"ID\":\"0123456789abcdef\"}}\n{\"Action\":\"start\"}\n");
    }

    /** Reports that the container of {@link #listOf} has exited. It stays in the list, which a real engine may also update later. */
    public synchronized void die(int exitCode) throws IOException {
        send("{\"Action\":\"die\",\"Actor\":{\"ID\":\"0123456789abcdef\",\"Attributes\":{\"exitCode\":\"" + exitCode
                + "\"}}}\n");
    }

    /** Returns true once a client receives the events. */
    public synchronized boolean hasSubscriber() {
        return !subscribers.isEmpty();
    }

    private void send(String chunk) throws IOException {
        for (SocketChannel subscriber : subscribers) {
            subscriber.write(UTF_8.encode(Integer.toHexString(chunk.length()) + "\r\n" + chunk + "\r\n"));
        }
    }

    @Override
    public synchronized void close() throws IOException {
        server.close();
        Files.delete(socket);
        for (SocketChannel subscriber : subscribers) {
            subscriber.close();
        }
    }

    private void serve() {
        while (server.isOpen()) {
            try {
                SocketChannel caller = server.accept();
                respond(caller, new BufferedReader(Channels.newReader(caller, UTF_8)).readLine());
            } catch (IOException e) {
                // The client has disconnected, or the server is closed.
            }
        }
    }

    private synchronized void respond(SocketChannel caller, @Nullable String request) throws IOException {
        if (server.isOpen() && request != null && request.startsWith("GET /events?")) {
            caller.write(UTF_8.encode("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"));
            subscribers.add(caller);
            return;
        }
        try (caller) {
            caller.write(UTF_8.encode(
                    "HTTP/1.1 200 OK\r\nContent-Length: " + containers.length() + "\r\n\r\n" + containers));
        }
    }
}
