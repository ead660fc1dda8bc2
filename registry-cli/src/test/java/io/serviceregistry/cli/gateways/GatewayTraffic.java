package io.serviceregistry.cli.gateways;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Sends sequential requests to one gateway. Uses raw sockets, because HTTP clients hide failures by retrying. */
final class GatewayTraffic implements AutoCloseable {
    /** Number of requests (three rounds over all instances) that must bypass an instance before it counts as removed. */
    private static final int REQUESTS_TO_CONFIRM_MOVE = 30;

    private final int port;
    private final List<String> servedBy = Collections.synchronizedList(new ArrayList<>());
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    GatewayTraffic(int port) {
        this.port = port;
    }

    /** Sends one request and returns the host of the instance that served it. */
    String request() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\nHost: shop\r\nConnection: close\r\n\r\n"
                            .getBytes(StandardCharsets.UTF_8));
            String response = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
            if (!response.startsWith("HTTP/1.1 200")) {
                throw new IOException(response);
            }
            return response.substring(response.lastIndexOf('\n') + 1);
        }
    }

    void start() {
        var unused = thread.scheduleWithFixedDelay(
                () -> {
                    try {
                        servedBy.add(request());
                    } catch (IOException e) {
                        failures.add(e.toString());
                    }
                },
                0,
                5,
                TimeUnit.MILLISECONDS);
    }

    boolean hasMoved(String from, String to) {
        int succeeded = servedBy.size();
        return servedBy.contains(to) && succeeded - servedBy.lastIndexOf(from) > REQUESTS_TO_CONFIRM_MOVE;
    }

    int succeeded() {
        return servedBy.size();
    }

    List<String> failures() {
        return List.copyOf(failures);
    }

    @Override
    public void close() {
        thread.shutdownNow();
    }
}
