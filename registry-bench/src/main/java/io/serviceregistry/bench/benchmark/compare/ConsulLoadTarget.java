package io.serviceregistry.bench.benchmark.compare;

import io.netty.channel.EventLoopGroup;
import io.serviceregistry.bench.load.BenchmarkInstanceData;
import io.serviceregistry.bench.load.DaemonThreadFactories;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.bench.load.InstanceNameGenerator;
import io.serviceregistry.bench.load.LoadTarget;
import io.serviceregistry.bench.load.LoadTarget.ReadMode;
import io.serviceregistry.bench.load.SimulatedLoadClient;
import io.serviceregistry.bench.load.SimulatedLoadClient.Completion;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/**
 * Generates load on Consul's HTTP API. Registrations use the catalog endpoint, which responds after the Raft commit; Consul's agent
 * endpoint succeeds even if the write has reached no server. Each caller has one HTTP/1.1 connection, without compression.
 *
 * <p>Callers with the same index share a connection, so only one load may run at a time. Sharing keeps the number of connections below
 * Consul's default limit per client address.
 */
final class ConsulLoadTarget implements LoadTarget {
    private static final int HOSTS = 1_000;
    private static final String INSTANCE_MARKER = "\"Service\":{";

    private final EventLoopGroup loops =
            DaemonThreadFactories.eventLoops(Runtime.getRuntime().availableProcessors());
    private final Map<Integer, HttpClientConnection> connections = new ConcurrentHashMap<>();
    private final List<Integer> ports;
    private final long seed;

    ConsulLoadTarget(List<Integer> ports, long seed) {
        this.ports = ports;
        this.seed = seed;
    }

    /** Returns true if every server responds to a consistent read. */
    boolean isReady() {
        return IntStream.range(0, ports.size())
                .allMatch(server -> connection(server)
                        .send(lookup("none", ReadMode.LINEARIZABLE))
                        .handle((response, failure) -> failure == null)
                        .join());
    }

    /** Returns a registering caller that reports 0 as each lease id, because Consul catalog entries have no leases. */
    @Override
    public SimulatedLoadClient registerCaller(int index, InstanceNameGenerator names, LongConsumer leases) {
        HttpClientConnection connection = connection(index);
        return completion -> send(connection, registration(names.next()), completion, response -> {
            leases.accept(0);
            completion.onSuccess(1);
        });
    }

    /** Returns a catalog registration. The Consul node is derived from the name alone, so a repeated name replaces the instance. */
    private static Request registration(InstanceNameGenerator.Name name) {
        String id = name.service() + '-' + name.id();
        int host = Math.floorMod(id.hashCode(), HOSTS);
        return new Request(
                "PUT",
                "/v1/catalog/register",
                "{\"Node\":\"host-" + host + "\",\"Address\":\"" + BenchmarkInstanceData.address(host)
                        + "\",\"Service\":{\"ID\":\"" + id
                        + "\",\"Service\":\"" + name.service() + "\",\"Address\":\""
                        + BenchmarkInstanceData.address(name.number())
                        + "\",\"Port\":8080,\"Meta\":{\"version\":\"1.27.3\",\"commit\":\"0f3c9a1e\",\"zone\":\"eu-west-1a\"}}}");
    }

    @Override
    public RenewalStream renewalStream(int index) {
        throw new UnsupportedOperationException("Consul's catalog has no leases");
    }

    @Override
    public SimulatedLoadClient lookupCaller(int index, InstanceNameGenerator names, int services, ReadMode freshness) {
        HttpClientConnection connection = connection(index);
        List<Request> requests = IntStream.range(0, services)
                .mapToObj(service -> lookup(names.service(service), freshness))
                .toList();
        SplittableRandom order = new SplittableRandom(seed + index);
        return call -> send(
                connection,
                requests.get(order.nextInt(services)),
                call,
                response -> call.onLookup(countInstances(response.text())));
    }

    private static Request lookup(String service, ReadMode freshness) {
        String query = freshness == ReadMode.LOCAL ? "?stale" : "?consistent";
        return new Request("GET", "/v1/health/service/" + service + query, "");
    }

    /**
     * Counts the instances in a response by substring search. Parsing the JSON would cost the load generator more CPU than the response
     * costs the server.
     */
    private static int countInstances(String json) {
        int count = 0;
        for (int at = json.indexOf(INSTANCE_MARKER); at >= 0; at = json.indexOf(INSTANCE_MARKER, at + 1)) {
            count++;
        }
        return count;
    }

    private HttpClientConnection connection(int index) {
        return connections.computeIfAbsent(
                index, unused -> new HttpClientConnection(loops.next(), ports.get(index % ports.size()), false));
    }

    private static void send(
            HttpClientConnection connection, Request request, Completion completion, Consumer<Response> onResponse) {
        var unused = connection.send(request).whenComplete((response, failure) -> {
            if (failure == null) {
                onResponse.accept(response);
            } else {
                completion.onFailure(failure.toString());
            }
        });
    }

    @Override
    public void close() {
        var unused = loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
}
