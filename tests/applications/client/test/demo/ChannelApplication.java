package demo;

import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.NameResolverRegistry;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.grpc.RegistryNameResolverProvider;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.proto.v1.DiscoverRequest;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import java.util.concurrent.TimeUnit;

/** Starts an embedded registry, registers it as a gRPC service, and calls it through a {@code registry:///} channel. */
public final class ChannelApplication {
    public static void main(String[] args) {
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
        }
        System.out.println("PASSED");
    }
}
