package io.serviceregistry.cli.command.effect;

import static io.serviceregistry.cli.agent.TestProcesses.eventually;
import static java.util.stream.Collectors.toSet;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.util.JsonFormat;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.Operations;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.testkit.RpcCall;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.boot.NodeInspector;
import io.serviceregistry.node.core.state.StateImage;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import picocli.CommandLine;

/** One real node with every API, and the means to call it as an operator: by commands in this JVM, over HTTP and over gRPC. */
final class TargetNode implements AutoCloseable {
    private static final String TOKEN = AuthFixtures.token("root");

    /** The outcome of a call, as its caller sees it. */
    record Result(boolean succeeded, String text) {}

    final Path folder;
    final NodeInspector inspector;
    final ManagedChannel channel;

    private final String address;
    private final String url;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    TargetNode(Path folder) throws Exception {
        this.folder = folder;
        List<Integer> ports = FreePorts.find(4);
        address = "127.0.0.1:" + ports.get(0);
        url = "http://127.0.0.1:" + ports.get(3);
        Files.writeString(folder.resolve("operators"), "root " + AuthFixtures.hash("root"));
        String yaml = """
                cluster:
                  id: targets
                  members: [{id: n1, grpc: "%s", peer: "127.0.0.1:%d", raft: "127.0.0.1:%d", http: "127.0.0.1:%d"}]
                node: {id: n1, data-dir: "%5$s/data"}
                auth: {operators: "%5$s/operators", mode: closed}
                kv: {enabled: true}
                consul: {enabled: true}
                eureka: {enabled: true}
                """.formatted(address, ports.get(1), ports.get(2), ports.get(3), folder);
        inspector = new NodeInspector(Node.start(NodeConfigs.disposable(yaml), new RecordingFaultHandler()));
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + TOKEN);
        channel = ManagedChannelBuilder.forTarget(address)
                .usePlaintext()
                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                .build();
        eventually()
                .untilAsserted(
                        () -> assertThat(http("PUT /v1/kv/ready").succeeded()).isTrue());
    }

    @Override
    public void close() {
        channel.shutdownNow();
        assertThat(inspector.node().stop()).isEmpty();
    }

    /** Sends a method, a path and an optional body, which is JSON with single quotes. */
    Result http(String request) throws IOException, InterruptedException {
        String[] parts = (request + ' ').split(" +", 3);
        HttpResponse<String> response = http.send(
                HttpRequest.newBuilder(URI.create(url + parts[1]))
                        .header("Authorization", "Bearer " + TOKEN)
                        .header("Content-Type", "application/json")
                        .method(
                                parts[0],
                                HttpRequest.BodyPublishers.ofString(
                                        parts[2].strip().replace('\'', '"')))
                        .build(),
                HttpResponse.BodyHandlers.ofString());
        return new Result(response.statusCode() < 300, response.statusCode() + " " + response.body());
    }

    /** Sends a call. A streaming method must respond with one message. */
    Result grpc(RpcCall call) throws IOException {
        try {
            return new Result(
                    true, JsonFormat.printer().print(call.overGrpc(channel).next()));
        } catch (StatusRuntimeException e) {
            return new Result(false, e.getStatus().toString());
        }
    }

    /** Runs a command, in which ~ stands for the folder. Two spaces enclose an empty argument. */
    Result command(Map<String, String> variables, String line) {
        RecordingTerminal printed = new RecordingTerminal();
        int exitCode = execute(variables, printed, line);
        return new Result(exitCode == 0, exitCode + " " + printed.out() + printed.err());
    }

    int execute(Map<String, String> variables, RecordingTerminal printed, String line) {
        String[] arguments = line.replace("~", folder.toString()).split(" ", -1);
        return commandLine(variables, printed, arguments).execute(arguments);
    }

    /** Returns every command that has no subcommands. */
    List<CommandLine> commands() {
        return Operations.commandsOf(commandLine(Map.of(), new RecordingTerminal()));
    }

    /** Returns one line for each object that callers can change, once all acknowledged writes are visible. */
    Set<String> objects() throws IOException, InterruptedException {
        assertThat(http("GET /v1/namespaces").succeeded()).isTrue();
        StateImage state = inspector.state();
        Stream<?> instances =
                state.services().values().stream().flatMap(service -> service.instances().values().stream());
        Stream<?> others = Stream.<Collection<?>>of(
                        state.overrides().values(),
                        state.weightOverrides().values(),
                        state.preserved().values(),
                        state.access().grants().values(),
                        state.locks().sessions().values(),
                        state.locks().claims().values(),
                        state.keys().entries().values(),
                        state.federation().remotes().stream()
                                .map(remote -> List.of(remote, remote.homeNamespaces(), remote.priority()))
                                .toList(),
                        state.quotas().quotas().values())
                .flatMap(Collection::stream);
        return Stream.of(instances, others, state.leases().values().stream())
                .flatMap(each -> each.map(Object::toString))
                .collect(toSet());
    }

    private CommandLine commandLine(Map<String, String> variables, RecordingTerminal printed, String... arguments) {
        Map<String, String> environment = new HashMap<>(variables);
        environment.putAll(
                Map.of("REGISTRY_ADDRESSES", address, "REGISTRY_TOKEN", TOKEN, "XDG_STATE_HOME", folder + "/state"));
        return RegistryCtl.commandLine(
                new ProcessContext(environment, null, "registryctl", folder, printed.terminal(), new SystemCliClock()),
                arguments);
    }
}
