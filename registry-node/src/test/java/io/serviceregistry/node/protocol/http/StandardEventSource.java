package io.serviceregistry.node.protocol.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An implementation of the browser's {@code EventSource} (WHATWG HTML, 9.2). When a stream ends or a connection breaks, it reconnects with
 * the last event id after the server's latest {@code retry} delay. It stops permanently if a response is not a 200 event stream.
 */
public final class StandardEventSource implements AutoCloseable {
    /** A dispatched server-sent event. Events without data are not dispatched. */
    public record Event(String type, String data, String lastEventId) {}

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final URI uri;
    private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
    private final Thread thread = new Thread(this::run, "event-source");
    private volatile String failure = "";
    private final CountDownLatch closed = new CountDownLatch(1);
    private volatile @Nullable InputStream stream;
    private volatile String lastEventId = "";
    private volatile long reconnectionMillis = 100; // browser-specific default, until the server sends a retry delay

    public StandardEventSource(String uri) {
        this.uri = URI.create(uri);
        thread.setDaemon(true);
        thread.start();
    }

    private void run() {
        try {
            do {
                connect();
            } while (failure.isEmpty() && !closed.await(reconnectionMillis, TimeUnit.MILLISECONDS));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt(); // interrupted by close()
        }
    }

    private void connect() throws InterruptedException {
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .header("accept", "text/event-stream")
                .header("cache-control", "no-store");
        if (!lastEventId.isEmpty()) {
            request.header("last-event-id", lastEventId);
        }
        try {
            HttpResponse<InputStream> response = client.send(request.build(), BodyHandlers.ofInputStream());
            String type = response.headers().firstValue("content-type").orElse("");
            if (response.statusCode() != 200 || !type.startsWith("text/event-stream")) {
                failure = response.statusCode() + " " + type;
                return;
            }
            stream = response.body();
            read(response.body());
        } catch (IOException e) {
            return; // the connection broke, so reconnect
        }
    }

    private void read(InputStream body) throws IOException {
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(body, StandardCharsets.UTF_8))) {
            StringBuilder data = new StringBuilder();
            String type = "";
            String id = lastEventId;
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                int colon = line.indexOf(':');
                String field = colon < 0 ? line : line.substring(0, colon);
                String value = colon < 0 ? "" : line.substring(colon + 1);
                value = value.startsWith(" ") ? value.substring(1) : value;
                if (line.isEmpty()) {
                    lastEventId = id;
                    if (!data.isEmpty()) {
                        data.setLength(data.length() - 1);
                        events.add(new Event(type.isEmpty() ? "message" : type, data.toString(), id));
                    }
                    data.setLength(0);
                    type = "";
                } else if (field.equals("event")) {
                    type = value;
                } else if (field.equals("data")) {
                    data.append(value).append('\n');
                } else if (field.equals("id")) {
                    id = value;
                } else if (field.equals("retry") && value.matches("[0-9]+")) {
                    reconnectionMillis = Long.parseLong(value);
                }
            }
        }
    }

    /** Returns the next event of the given type, skipping others. */
    public Event next(String type) throws InterruptedException {
        for (Event next = poll(); ; next = poll()) {
            if (next.type().equals(type)) {
                return next;
            }
        }
    }

    private Event poll() throws InterruptedException {
        Event next = events.poll(60, TimeUnit.SECONDS);
        assertThat(next)
                .as("an event; it %s", failure.isEmpty() ? "waits" : "has given up at " + failure)
                .isNotNull();
        return next;
    }

    /** Returns why the client stopped reconnecting, or an empty string if it has not stopped. */
    public String failure() {
        return failure;
    }

    /** Returns the current reconnect delay in milliseconds. */
    public long reconnectionMillis() {
        return reconnectionMillis;
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        thread.interrupt();
        InputStream open = stream;
        if (open != null) {
            open.close();
        }
    }
}
