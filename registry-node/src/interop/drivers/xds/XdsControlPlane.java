package interop;

import com.google.protobuf.Any;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.grpc.Grpc;
import io.grpc.InsecureServerCredentials;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.cluster.v3.Cluster;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.endpoint.v3.ClusterLoadAssignment;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.listener.v3.ApiListener;
import io.grpc.xds.shaded.io.envoyproxy.envoy.config.listener.v3.Listener;
import io.grpc.xds.shaded.io.envoyproxy.envoy.extensions.filters.http.router.v3.Router;
import io.grpc.xds.shaded.io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpConnectionManager;
import io.grpc.xds.shaded.io.envoyproxy.envoy.extensions.filters.network.http_connection_manager.v3.HttpFilter;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.AggregatedDiscoveryServiceGrpc.AggregatedDiscoveryServiceImplBase;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DiscoveryRequest;
import io.grpc.xds.shaded.io.envoyproxy.envoy.service.discovery.v3.DiscoveryResponse;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashSet;
import java.util.Scanner;
import java.util.Set;

/**
 * An xDS server that shares no code with the registry, to show what a gRPC client does by its own design. It listens on the port in its
 * argument, and serves one service with one endpoint. Each line {@code HOST PORT} on standard input replaces that endpoint.
 */
public final class XdsControlPlane extends AggregatedDiscoveryServiceImplBase {
    private static final String ROUTE = "route_config { virtual_hosts { domains: '*' routes { match { prefix: '' } route { cluster: 'c' } } } }";
    private static final String CLUSTER = "name: 'c' type: EDS eds_cluster_config { eds_config { ads {} } }";
    private static final String ENDPOINT = """
            cluster_name: 'c'
            endpoints {
              locality {} load_balancing_weight { value: 1 }
              lb_endpoints { endpoint { address { socket_address { address: '%s' port_value: %d } } } }
            }""";

    private final Set<StreamObserver<DiscoveryResponse>> subscribers = new HashSet<>();
    private Message endpoint = ClusterLoadAssignment.newBuilder().setClusterName("c").build();
    private int version;

    public static void main(String[] args) throws IOException {
        XdsControlPlane server = new XdsControlPlane();
        Grpc.newServerBuilderForPort(Integer.parseInt(args[0]), InsecureServerCredentials.create())
                .addService(server)
                .build()
                .start();
        for (Scanner input = new Scanner(System.in); input.hasNext(); ) {
            server.replaceEndpoint(input.next(), input.nextInt());
        }
    }

    @Override
    public StreamObserver<DiscoveryRequest> streamAggregatedResources(StreamObserver<DiscoveryResponse> responses) {
        // With a handler, a response to a client that has left is dropped instead of throwing an exception.
        ((ServerCallStreamObserver<?>) responses).setOnCancelHandler(() -> {});
        return new StreamObserver<>() {
            @Override
            public void onNext(DiscoveryRequest request) {
                if (request.getResponseNonce().isEmpty()) {
                    subscribe(request, responses);
                }
            }

            @Override
            public void onError(Throwable error) {}

            @Override
            public void onCompleted() {}
        };
    }

    private synchronized void replaceEndpoint(String host, int port) {
        endpoint = parse(ENDPOINT.formatted(host, port), ClusterLoadAssignment.newBuilder()).build();
        subscribers.forEach(subscriber -> send(endpoint, subscriber));
    }

    private synchronized void subscribe(DiscoveryRequest request, StreamObserver<DiscoveryResponse> responses) {
        if (request.getTypeUrl().endsWith(".Listener")) {
            Message manager = parse(ROUTE, HttpConnectionManager.newBuilder())
                    .addHttpFilters(HttpFilter.newBuilder().setName("router").setTypedConfig(Any.pack(Router.getDefaultInstance())))
                    .build();
            ApiListener.Builder api = ApiListener.newBuilder().setApiListener(Any.pack(manager));
            send(Listener.newBuilder().setName(request.getResourceNames(0)).setApiListener(api).build(), responses);
        } else if (request.getTypeUrl().endsWith(".Cluster")) {
            send(parse(CLUSTER, Cluster.newBuilder()).build(), responses);
        } else {
            subscribers.add(responses);
            send(endpoint, responses);
        }
    }

    private void send(Message resource, StreamObserver<DiscoveryResponse> responses) {
        Any packed = Any.pack(resource);
        String next = Integer.toString(++version);
        responses.onNext(DiscoveryResponse.newBuilder()
                .setTypeUrl(packed.getTypeUrl())
                .setVersionInfo(next)
                .setNonce(next)
                .addResources(packed)
                .build());
    }

    private static <B extends Message.Builder> B parse(String text, B builder) {
        try {
            TextFormat.merge(text, builder);
            return builder;
        } catch (TextFormat.ParseException e) {
            throw new UncheckedIOException(e);
        }
    }
}
