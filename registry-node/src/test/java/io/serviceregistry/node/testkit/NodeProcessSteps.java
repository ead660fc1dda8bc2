package io.serviceregistry.node.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.serviceregistry.node.identity.DirectoryVersion;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.RegisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusRequest;
import io.serviceregistry.testkit.NodeProcesses;
import io.serviceregistry.testkit.SystemCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.function.Function;

/** Steps of the tests that start node processes on copied or earlier data directories. */
public final class NodeProcessSteps {
    public static final Duration TIMEOUT = Duration.ofSeconds(90);

    private NodeProcessSteps() {}

    /** Returns the first response to a linearizable lookup that is not a server error. */
    public static String discover(NodeProcesses nodes, String id) {
        HttpClient client = HttpClient.newHttpClient();
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://" + nodes.member(id).http() + "/discover/orders"))
                .build();
        return await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(
                        () -> client.send(request, HttpResponse.BodyHandlers.ofString()),
                        response -> response.statusCode() < 500)
                .body();
    }

    public static long generation(Path data, String id) {
        try (var file = Files.newInputStream(data.resolve("voters.properties"))) {
            Properties voters = new Properties();
            voters.load(file);
            return DirectoryVersion.parse(voters.getProperty("directory." + id, "0,,0,0"))
                    .generation();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public static void awaitRefusal(NodeProcesses nodes, String id, String cause) {
        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.dataDirectory(id).resolve("start.refused"))
                        .content()
                        .contains(cause));
    }

    public static void register(String address) {
        RegisterRequest.Builder request = RegisterRequest.newBuilder();
        request.getInstanceBuilder().getLeaseBuilder().setTtlMillis(600_000);
        request.getInstanceBuilder().getKeyBuilder().setService("orders").setInstanceId("a");
        request.getInstanceBuilder().addEndpointsBuilder().setUri("http://10.0.0.1:80");
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .untilAsserted(() -> call(
                        address,
                        channel ->
                                RegistrationServiceGrpc.newBlockingStub(channel).register(request.build())));
    }

    public static void awaitVoters(NodeProcesses nodes) {
        for (String address : nodes.addresses()) {
            await().atMost(TIMEOUT)
                    .ignoreExceptions()
                    .until(() -> call(
                                    address,
                                    channel -> AdminServiceGrpc.newBlockingStub(channel)
                                            .status(StatusRequest.getDefaultInstance()))
                            .getReady());
        }

        await().atMost(TIMEOUT)
                .untilAsserted(() -> assertThat(nodes.ids())
                        .allSatisfy(id -> assertThat(nodes.dataDirectory(id).resolve("voters.properties"))
                                .content()
                                .containsPattern("first-ready-millis=[1-9]")));
    }

    /** Makes a gRPC call on a new connection. */
    public static <T> T call(String address, Function<ManagedChannel, T> call) {
        ManagedChannel channel = Grpc.newChannelBuilder(address, InsecureChannelCredentials.create())
                .build();
        try {
            return call.apply(channel);
        } finally {
            channel.shutdownNow();
        }
    }

    public static void copy(Path from, Path to) {
        SystemCommand.run(List.of("cp", "-a", from.toString(), to.toString()));
    }

    /** Waits until all nodes are ready, and each has stored the directory versions of all. */
    public static void awaitKnownVersions(NodeProcesses nodes) {
        awaitVoters(nodes);
        for (String owner : nodes.ids()) {
            await().atMost(TIMEOUT)
                    .until(() -> nodes.ids().stream().allMatch(id -> generation(nodes.dataDirectory(owner), id) > 0));
        }
    }
}
