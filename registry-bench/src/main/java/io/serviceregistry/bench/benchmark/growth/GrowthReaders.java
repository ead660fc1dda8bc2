package io.serviceregistry.bench.benchmark.growth;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.MethodDescriptor;
import io.grpc.stub.ClientCalls;
import io.serviceregistry.bench.benchmark.dns.DnsLoadGenerator;
import io.serviceregistry.bench.benchmark.watch.ByteArrayMarshaller;
import io.serviceregistry.bench.benchmark.watch.ChangeArrivals;
import io.serviceregistry.bench.benchmark.watch.SimulatedXdsClient;
import io.serviceregistry.bench.benchmark.watch.WatchFanOutLoad;
import io.serviceregistry.bench.load.HttpClientConnection;
import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.WatchRequest;
import io.serviceregistry.testkit.Unchecked;
import java.net.DatagramSocket;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/**
 * The ways to read a service from one node. They do not parse responses, because they share the machine with the node. Not thread-safe.
 *
 * @param other a service that is changed but never read
 */
record GrowthReaders(HttpClientConnection http, DatagramSocket dns, ChangingService other) {
    private static final String REST = "/v1/namespaces/default/services/%s/instances";
    private static final String CONSUL = "/v1/health/service/%s?passing";
    private static final String EUREKA = "/eureka/apps/%s";
    private static final Map<String, String> GZIP = Map.of("accept-encoding", "gzip");
    private static final MethodDescriptor<DiscoverRequest, byte[]> DISCOVER =
            DiscoveryServiceGrpc.getDiscoverMethod().toBuilder(
                            DiscoveryServiceGrpc.getDiscoverMethod().getRequestMarshaller(), new ByteArrayMarshaller())
                    .build();

    interface Reader {
        /** Returns an operation that blocks for one change and one read, and returns the bytes read. Streams end with the channel. */
        LongSupplier open(ChangingService service, Channel channel);
    }

    /** Returns the readers by name, in the order of the report. */
    Map<String, Reader> all() {
        Map<String, Reader> all = new LinkedHashMap<>();
        all.put("no read", (service, channel) -> afterChange(service, () -> 0));
        all.put("watch", GrowthReaders::watch);
        all.put("gRPC, limit 10", grpc(DiscoverRequest.newBuilder().setLimit(10)));
        all.put("gRPC selector, one match", grpc(DiscoverRequest.newBuilder().setSelector("metadata.shard=s0")));
        all.put("REST 304, no change", (service, channel) -> notModified(service));
        all.put("/discover, limit 1", http("/discover/%s?limit=1&order=weighted", Map.of()));
        all.put(
                "DNS SRV",
                (service, channel) ->
                        afterChange(service, () -> Unchecked.get(() -> DnsLoadGenerator.resolve(dns, service.name()))));
        all.put("Consul filter, one match", http(CONSUL + "&filter=Service.Meta.shard%%3D%%3Ds0", Map.of()));
        all.put("Eureka, one instance", http(EUREKA + "/i-0", GZIP));
        all.put("gRPC", grpc(DiscoverRequest.newBuilder()));
        all.put("REST", http(REST, Map.of()));
        all.put("Consul blocking query", (service, channel) -> blockingQuery(service));
        all.put("Eureka application", http(EUREKA, GZIP));
        all.put(
                "Eureka, another service changed",
                (service, channel) -> afterChange(
                        other, () -> get(EUREKA, service, GZIP).join().body().length));
        all.put("xDS", GrowthReaders::xds);
        return all;
    }

    private static Reader grpc(DiscoverRequest.Builder request) {
        return (service, channel) -> afterChange(
                service,
                () -> ClientCalls.blockingUnaryCall(
                                channel,
                                DISCOVER,
                                CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES),
                                request.setService(service.name()).build())
                        .length);
    }

    private Reader http(String path, Map<String, String> headers) {
        return (service, channel) ->
                afterChange(service, () -> get(path, service, headers).join().body().length);
    }

    private LongSupplier notModified(ChangingService service) {
        String tag = get(REST, service, Map.of()).join().headers().get("etag");
        return () -> get(REST, service, Map.of("if-none-match", tag)).join().body().length;
    }

    private LongSupplier blockingQuery(ChangingService service) {
        AtomicLong index = new AtomicLong();
        return () -> {
            CompletableFuture<Response> waiting = get(CONSUL + "&index=" + index, service, Map.of());
            service.change();
            Response response = waiting.join();
            index.set(Long.parseLong(response.headers().get("x-consul-index")));
            return response.body().length;
        };
    }

    private CompletableFuture<Response> get(String path, ChangingService service, Map<String, String> headers) {
        return http.send(new Request("GET", path.formatted(service.name()), "", headers));
    }

    private static LongSupplier watch(ChangingService service, Channel channel) {
        WatchRequest request =
                WatchRequest.newBuilder().addServices(service.name()).build();
        return pushed(service, new WatchFanOutLoad(List.of(channel), request, 1).arrivals());
    }

    private static LongSupplier xds(ChangingService service, Channel channel) {
        ChangeArrivals arrivals = new ChangeArrivals(1);
        SimulatedXdsClient.start(0, channel, service.name(), arrivals);
        arrivals.awaitSynced();
        return pushed(service, arrivals);
    }

    private static LongSupplier pushed(ChangingService service, ChangeArrivals arrivals) {
        return () -> {
            long before = arrivals.bytes();
            arrivals.change(service::change);
            return arrivals.bytes() - before;
        };
    }

    private static LongSupplier afterChange(ChangingService service, LongSupplier read) {
        return () -> {
            service.change();
            return read.getAsLong();
        };
    }
}
