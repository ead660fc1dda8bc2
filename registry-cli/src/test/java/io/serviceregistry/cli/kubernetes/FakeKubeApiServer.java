package io.serviceregistry.cli.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An in-memory API server on loopback that lists, watches and writes the bridge's kinds of objects, and fails on request. */
public final class FakeKubeApiServer implements AutoCloseable {
    private static final Pattern PATH =
            Pattern.compile(".*/v1/(?:namespaces/\\w+/)?(services|endpointslices|serviceentries)(?:/(.+))?");
    private static final int PAGE_SIZE = 2;
    private static final String END = "";

    /** A response that replaces the normal one. */
    public record Fault(Predicate<String> uri, int status, String body) {}

    private record Event(String kind, long version, String line) {}

    private record Remainder(List<ObjectNode> objects, long version) {}

    private record Watch(String kind, BlockingQueue<String> lines) {}

    private final HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final SortedMap<String, ObjectNode> objects = new TreeMap<>();
    private final List<Event> history = new ArrayList<>();
    private final List<Remainder> remainders = new ArrayList<>();
    private final List<Watch> watches = new ArrayList<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private final CountDownLatch released = new CountDownLatch(1);
    private long version = 1;
    private long compactedAt;
    private volatile @Nullable Fault fault;
    private volatile String retryAfter = "";
    private volatile boolean silent;
    private volatile Predicate<String> hanging = request -> false;
    private volatile String systemUid = "";
    private volatile String authorization = "";

    public FakeKubeApiServer() throws IOException {
        server.setExecutor(threads);
        server.createContext("/", this::handle);
        server.start();
    }

    public URI url() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    public synchronized ObjectNode put(ObjectNode object) {
        ObjectNode stored = object.deepCopy();
        ObjectNode previous = objects.put(key(stored), stored);
        ObjectNode metadata = stored.withObject("/metadata");
        metadata.put("resourceVersion", String.valueOf(++version)).put("generation", version);
        if (!metadata.has("uid")) {
            metadata.put(
                    "uid",
                    previous == null
                            ? "uid-" + version
                            : previous.at("/metadata/uid").asText());
        }
        publish(previous == null ? "ADDED" : "MODIFIED", stored);
        return stored;
    }

    /** Stores an object without an event, as a watch from a future resource version would miss it. */
    public synchronized void putUnreported(ObjectNode object) {
        objects.put(key(object), object);
    }

    /** Deletes an object. Outside the namespace {@code shop}, its name has the form {@code NAMESPACE/NAME}. */
    public synchronized boolean delete(String kind, String name) {
        ObjectNode removed = objects.remove(kind + '/' + name);
        if (removed != null) {
            removed.withObject("/metadata").put("resourceVersion", String.valueOf(++version));
            publish("DELETED", removed);
        }
        return removed != null;
    }

    public synchronized List<ObjectNode> all(String kind) {
        return List.copyOf(objects.subMap(kind + '/', kind + '0').values());
    }

    /** Makes changes that no watch reports, and then expires all watches with a 410 inside their responses. */
    public synchronized void changeUnobserved(Runnable changes) {
        List<Watch> open = List.copyOf(watches);
        watches.clear();
        changes.run();
        compactedAt = version;
        open.forEach(watch -> expire(watch.lines()));
    }

    /** Sets or clears a fault, and closes all watches. */
    public synchronized void fail(@Nullable Fault next) {
        fault = next;
        compactedAt = ++version; // also expires a watch that is just being opened
        watches.forEach(watch -> watch.lines().add(END));
        watches.clear();
    }

    /** Sets the header {@code Retry-After} of the faults. */
    public void setRetryAfter(String value) {
        retryAfter = value;
    }

    /** Sets the uid of the namespace {@code kube-system}. If it is empty, reading the namespace is forbidden. */
    public void setSystemUid(String uid) {
        systemUid = uid;
    }

    /** Blocks the requests whose method and URI match, as a hanging admission webhook does, until {@link #release}. */
    public void hang(Predicate<String> request) {
        hanging = request;
    }

    public void release() {
        released.countDown();
    }

    /** Makes new watches ignore their timeout and send nothing. */
    public void setSilent(boolean value) {
        silent = value;
    }

    /** Returns the method and URI of each request so far. */
    public List<String> requests() {
        return List.copyOf(requests);
    }

    public String lastAuthorization() {
        return authorization;
    }

    @Override
    public void close() {
        threads.shutdownNow();
        server.stop(0);
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String uri = exchange.getRequestURI().toString();
            requests.add(exchange.getRequestMethod() + ' ' + uri);
            authorization = String.valueOf(exchange.getRequestHeaders().getFirst("Authorization"));
            byte[] body = exchange.getRequestBody().readAllBytes();
            Matcher path = PATH.matcher(exchange.getRequestURI().getPath());
            if (hanging.test(exchange.getRequestMethod() + ' ' + uri)) {
                released.await();
            }
            Fault current = fault;
            if (current != null && current.uri().test(uri)) {
                if (!retryAfter.isEmpty()) {
                    exchange.getResponseHeaders().set("Retry-After", retryAfter);
                }
                respond(exchange, current.status(), current.body().replace('\'', '"'));
            } else if (path.matches()) {
                String kind = switch (path.group(1)) {
                    case "services" -> "Service";
                    case "serviceentries" -> "ServiceEntry";
                    default -> "EndpointSlice";
                };
                switch (exchange.getRequestMethod()) {
                    case "GET" -> read(exchange, kind, uri);
                    case "DELETE" -> respond(exchange, delete(kind, path.group(2)) ? 200 : 404, "{}");
                    default -> write(exchange, (ObjectNode) KubeFixtures.JSON.readTree(body));
                }
            } else if (uri.endsWith("/namespaces/kube-system") && !systemUid.isEmpty()) {
                respond(exchange, 200, "{\"metadata\":{\"uid\":\"" + systemUid + "\"}}");
            } else {
                respond(exchange, 403, "{}");
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized void write(HttpExchange exchange, ObjectNode object) throws IOException {
        boolean conflict =
                objects.containsKey(key(object)) && exchange.getRequestMethod().equals("POST");
        respond(exchange, conflict ? 409 : 200, conflict ? "{}" : put(object).toString());
    }

    private void read(HttpExchange exchange, String kind, String uri) throws IOException, InterruptedException {
        if (!uri.contains("watch=1")) {
            respond(exchange, 200, page(kind, (int) parameter(uri, "continue")));
            return;
        }
        boolean mute = silent;
        BlockingQueue<String> lines =
                mute ? new LinkedBlockingQueue<>() : subscribe(kind, parameter(uri, "resourceVersion"));
        long seconds = mute ? 600 : parameter(uri, "timeoutSeconds");
        exchange.sendResponseHeaders(200, 0);
        OutputStream out = exchange.getResponseBody();
        out.flush();
        for (String line = lines.poll(seconds, TimeUnit.SECONDS);
                line != null && !line.equals(END);
                line = lines.poll(seconds, TimeUnit.SECONDS)) {
            out.write((line + '\n').getBytes(StandardCharsets.UTF_8));
            out.flush();
        }
    }

    /** Returns a page of the snapshot that the first page took. A continue token is the index of the remaining objects. */
    private synchronized String page(String kind, int token) {
        Remainder rest = token == 0 ? new Remainder(all(kind), version) : remainders.get(token - 1);
        boolean more = rest.objects().size() > PAGE_SIZE;
        if (more) {
            remainders.add(new Remainder(
                    rest.objects().subList(PAGE_SIZE, rest.objects().size()), rest.version()));
        }
        ObjectNode page = KubeFixtures.JSON.createObjectNode().put("kind", kind + "List");
        page.putObject("metadata")
                .put("resourceVersion", String.valueOf(rest.version()))
                .put("continue", more ? String.valueOf(remainders.size()) : "");
        page.putArray("items").addAll(rest.objects().stream().limit(PAGE_SIZE).toList());
        return page.toString();
    }

    private synchronized BlockingQueue<String> subscribe(String kind, long from) {
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        if (from < compactedAt) {
            expire(lines);
        } else {
            history.stream()
                    .filter(event -> event.kind().equals(kind) && event.version() > from)
                    .forEach(event -> lines.add(event.line()));
            watches.add(new Watch(kind, lines));
        }
        return lines;
    }

    private void publish(String type, ObjectNode object) {
        Event event = new Event(
                object.path("kind").asText(), version, "{\"type\":\"" + type + "\",\"object\":" + object + '}');
        history.add(event);
        watches.stream()
                .filter(watch -> watch.kind().equals(event.kind()))
                .forEach(watch -> watch.lines().add(event.line()));
    }

    private static void expire(BlockingQueue<String> lines) {
        lines.add(KubeFixtures.json("{'type':'ERROR','object':{'code':410,'message':'too old resource version'}}")
                .toString());
        lines.add(END);
    }

    private static String key(JsonNode object) {
        String namespace = object.at("/metadata/namespace").asText("shop");
        return object.path("kind").asText()
                + '/'
                + (namespace.equals("shop") ? "" : namespace + '/')
                + object.at("/metadata/name").asText();
    }

    private static long parameter(String uri, String name) {
        Matcher value = Pattern.compile(name + "=([0-9]+)").matcher(uri);
        return value.find() ? Long.parseLong(value.group(1)) : 0;
    }

    private static void respond(HttpExchange exchange, int status, String body) throws IOException {
        byte[] bytes = body.getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, bytes.length == 0 ? -1 : bytes.length);
        exchange.getResponseBody().write(bytes);
    }
}
