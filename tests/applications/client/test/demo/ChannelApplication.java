package demo;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpHandlers;
import com.sun.net.httpserver.HttpServer;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.serviceregistry.client.Check;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.Probe;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ViewChange;
import io.serviceregistry.client.ViewListener;
import io.serviceregistry.client.ViewQuery;
import io.serviceregistry.client.grpc.RegistryNameResolverProvider;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Starts an embedded registry, registers it as a gRPC service, and calls it through a {@code registry:///} channel. Then has the registry
 * probe an HTTP server.
 */
public final class ChannelApplication {
    public static void main(String[] args) throws Exception {
        try (EmbeddedRegistry registry = EmbeddedRegistry.start();
                RegistryClient client = RegistryClient.builder().addresses(registry.address()).build()) {
            ClientApplication.exercise(client);
            client.keepRegistered(InstanceSpec.of("self", "1", "grpc://" + registry.address()))
                    .awaitRegistered(ClientApplication.TIMEOUT);
            NameResolverRegistry.getDefaultRegistry().register(RegistryNameResolverProvider.of(client));
            ManagedChannel channel = ManagedChannelBuilder.forTarget("registry:///self").usePlaintext().build();
            int found = DiscoveryServiceGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(ClientApplication.TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                    .discover(DiscoverRequest.newBuilder().setService("self").build())
                    .getInstancesCount();
            channel.shutdownNow();
            ClientApplication.expect(1, found);
            awaitPassingCheck(client);
        }
        System.out.println("PASSED");
    }

    private static void awaitPassingCheck(RegistryClient client) throws Exception {
        HttpServer server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0, "/", HttpHandlers.of(200, Headers.of(), "up"));
        server.start();
        try {
            CompletableFuture<Void> passed = new CompletableFuture<>();
            client.view(ViewQuery.of("probed")).addListener(new ViewListener() {
                @Override
                public void changed(ViewChange change) {
                    if (change.current().healthy().stream().anyMatch(Instance::passing)) {
                        passed.complete(null);
                    }
                }
            });
            client.keepRegistered(InstanceSpec.of("probed", "1", "http://127.0.0.1:" + server.getAddress().getPort())
                    .withChecks(List.of(Check.probed("http", Probe.http("/").withBodyContains("up")))));
            passed.get(ClientApplication.TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        } finally {
            server.stop(0);
        }
    }
}
