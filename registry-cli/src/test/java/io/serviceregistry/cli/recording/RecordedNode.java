package io.serviceregistry.cli.recording;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.DynamicMessage;
import com.google.protobuf.util.JsonFormat;
import com.google.rpc.ErrorDetailsProto;
import com.google.rpc.Status;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import io.serviceregistry.cli.command.RegistryCtl;
import io.serviceregistry.cli.command.common.InstallationPaths;
import io.serviceregistry.cli.command.common.ProcessContext;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.testkit.RpcCall;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.node.boot.Node;
import io.serviceregistry.node.boot.NodeInspector;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.NodeConfigs;
import io.serviceregistry.node.testkit.RecordingFaultHandler;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import picocli.CommandLine;

/**
 * One real node with every API. It is called only through the wire schema, HTTP and the command line, and each call returns all that its
 * caller sees as text. A caller is the name of a token, or {@code anonymous}.
 */
final class RecordedNode implements AutoCloseable {
    static final String OPERATOR = "root";

    private static final String ANONYMOUS = "anonymous";
    private static final List<String> ADDRESSES = List.of("grpc", "peer", "raft", "http", "free1", "free2", "free3");
    private static final Set<String> TRANSPORT_HEADERS = Set.of("date", "content-length", "transfer-encoding");

    /** The messages after which a watch has nothing to send until the state changes. */
    private static final Pattern END_OF_WATCH = Pattern.compile("\\{\"(synced|changes)\":");

    private static final JsonFormat.Printer JSON = JsonFormat.printer()
            .usingTypeRegistry(JsonFormat.TypeRegistry.newBuilder()
                    .add(ErrorDetailsProto.getDescriptor().getMessageTypes())
                    .build())
            .alwaysPrintFieldsWithNoPresence()
            .preservingProtoFieldNames()
            .sortingMapKeys()
            .omittingInsignificantWhitespace();

    private static final JsonMapper SORTING_JSON =
            JsonMapper.builder().enable(JsonNodeFeature.WRITE_PROPERTIES_SORTED).build();

    final NodeInspector inspector;
    final List<MethodDescriptor> methods;

    /** The node's folder and addresses, by the names that scripts and recordings use. No server listens on the "free" addresses. */
    final Map<String, String> places = new LinkedHashMap<>();

    private final Path folder;
    private final ManagedChannel channel;
    private final HttpClient http =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    /** Starts a cluster of one node, with further sections of configuration. */
    RecordedNode(String cluster, Path folder, String sections) throws Exception {
        this.folder = Files.createDirectories(folder);
        places.put("dir", folder.toString());
        Iterator<Integer> ports = FreePorts.find(ADDRESSES.size()).iterator();
        ADDRESSES.forEach(name -> places.put(name, "127.0.0.1:" + ports.next()));
        Files.writeString(folder.resolve("operators"), OPERATOR + ' ' + AuthFixtures.hash(OPERATOR));
        String yaml = """
                cluster:
                  id: %s
                  members: [{id: n1, grpc: "$grpc", peer: "$peer", raft: "$raft", http: "$http"}]
                node: {id: n1, data-dir: "$dir/data"}
                auth: {operators: "$dir/operators"}
                disk: {slow-after: 1m, failed-after: 1h}
                stop: {handoff: 0ms, drain: 0ms}
                """.formatted(cluster) + sections;
        for (Map.Entry<String, String> place : places.entrySet()) {
            yaml = yaml.replace('$' + place.getKey(), place.getValue());
        }
        Files.writeString(folder.resolve("node.yaml"), yaml);
        inspector = new NodeInspector(Node.start(NodeConfigs.disposable(yaml), new RecordingFaultHandler()));
        channel = ManagedChannelBuilder.forTarget(places.get("grpc"))
                .usePlaintext()
                .build();
        await().atMost(Duration.ofMinutes(1)).until(inspector.node()::isReady);
        methods = RpcCall.methodsOf(
                ClientInterceptors.intercept(channel, AuthFixtures.bearerInterceptor(token(OPERATOR))));
    }

    @Override
    public void close() {
        channel.shutdownNow();
        assertThat(inspector.node().stop()).isEmpty();
    }

    /** Returns the status of an RPC, and a line for each message or for the details of the error. */
    String grpc(String caller, String request) throws Exception {
        try (Context.CancellableContext context = Context.current().withCancellation()) {
            return context.call(() -> readMessages(RpcCall.parse(methods, request)
                    .overGrpc(ClientInterceptors.intercept(channel, AuthFixtures.bearerInterceptor(token(caller))))));
        } catch (StatusRuntimeException e) {
            Status status = StatusProto.fromStatusAndTrailers(e.getStatus(), e.getTrailers());
            return e.getStatus().getCode() + "\n" + JSON.print(status);
        }
    }

    /** Sends a method, a path and an optional body, which is JSON with single quotes. Returns a line of status and headers, and the body. */
    String http(String caller, String request) throws IOException, InterruptedException {
        String[] parts = (request + ' ').split(" +", 3);
        HttpRequest.Builder builder = HttpRequest.newBuilder(URI.create("http://" + places.get("http") + parts[1]))
                .header("Content-Type", "application/json")
                .header("Accept", parts[1].startsWith("/eureka/apps/") ? "application/json" : "*/*")
                .method(
                        parts[0],
                        HttpRequest.BodyPublishers.ofString(parts[2].strip().replace('\'', '"')));
        if (!caller.equals(ANONYMOUS)) {
            builder.header("Authorization", "Bearer " + token(caller));
        }
        HttpResponse<InputStream> response = http.send(builder.build(), HttpResponse.BodyHandlers.ofInputStream());
        String headers = response.headers().map().entrySet().stream()
                .filter(header -> !TRANSPORT_HEADERS.contains(header.getKey()))
                .map(header -> " | " + header.getKey() + ": " + String.join(", ", header.getValue()))
                .collect(joining());
        try (InputStream body = response.body()) {
            String text =
                    headers.contains("text/event-stream") ? readEvents(body) : new String(body.readAllBytes(), UTF_8);
            return response.statusCode()
                    + headers
                    + '\n'
                    + (text.matches("(?s)\\[?\\{\".*") ? withSortedKeys(text) : text);
        }
    }

    /** Runs a command in this JVM. Returns its exit code, its standard output, and each line of its standard error after a {@code !}. */
    String command(String caller, String line) {
        RecordingTerminal printed = new RecordingTerminal();
        String[] arguments = line.split(" ");
        int exitCode = program(caller, printed, arguments).execute(arguments);
        return "exit " + exitCode + '\n' + printed.out()
                + printed.err().lines().map(each -> "! " + each + '\n').collect(joining());
    }

    CommandLine program(String caller, RecordingTerminal printed, String... arguments) {
        Map<String, String> environment =
                new HashMap<>(Map.of("REGISTRY_ADDRESSES", places.get("grpc"), "XDG_STATE_HOME", folder + "/state"));
        if (!caller.equals(ANONYMOUS)) {
            environment.put("REGISTRY_TOKEN", token(caller));
        }
        var installation = new InstallationPaths(folder.resolve("lib"), folder.resolve(".local-cluster"));
        return RegistryCtl.commandLine(
                new ProcessContext(
                        environment, installation, "registryctl", folder, printed.terminal(), new SystemCliClock()),
                arguments);
    }

    private static String readMessages(Iterator<DynamicMessage> messages) throws IOException {
        StringBuilder text = new StringBuilder("OK\n");
        while (!END_OF_WATCH.matcher(text).find() && messages.hasNext()) {
            text.append(JSON.print(messages.next())).append('\n');
        }
        return text.toString();
    }

    private static String readEvents(InputStream body) throws IOException {
        BufferedReader lines = new BufferedReader(new InputStreamReader(body, UTF_8));
        StringBuilder text = new StringBuilder();
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            if (line.isEmpty() && END_OF_WATCH.matcher(text).find()) {
                break;
            }
            text.append(line).append('\n');
        }
        return text.toString();
    }

    /** The node writes some objects in the order of a hash map, which differs between JVMs. */
    private static String withSortedKeys(String json) throws IOException {
        return SORTING_JSON.writeValueAsString(SORTING_JSON.readTree(json));
    }

    private static String token(String caller) {
        return caller.equals(ANONYMOUS) ? "" : AuthFixtures.token(caller);
    }
}
