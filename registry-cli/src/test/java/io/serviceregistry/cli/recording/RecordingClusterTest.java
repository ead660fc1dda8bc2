package io.serviceregistry.cli.recording;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.MethodDescriptor;
import io.serviceregistry.cli.recording.ScriptRunner.Exchange;
import io.serviceregistry.cli.testkit.Operations;
import io.serviceregistry.cli.testkit.RecordingTerminal;
import io.serviceregistry.cli.testkit.RpcCall;
import io.serviceregistry.node.protocol.consul.ConsulPermissionTable;
import io.serviceregistry.proto.v1.ErrorReason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Compares the response to every RPC, HTTP route and command with a recording. Each {@link Form} runs its script on a node of its own, which
 * starts from the state of {@code seed.script}. {@code -Drecording.write=true} rewrites the recordings.
 */
class RecordingClusterTest {
    private static final String DENIED = "guest";

    /** The limits are low, so that a script can reach them. */
    private static final String SECTIONS = """
            kv: {enabled: true, max-size: 8KB, max-keys: 20, max-value-size: 1KB}
            limits: {max-instances-per-service: 6, max-data-size: 64MB}
            storm: {max-hold: 1h}
            federation: {stale-after: 1h}
            consul: {enabled: true}
            eureka: {enabled: true}
            """;

    private static final Map<String, String> UNRECORDED_COMMANDS = Map.of(
            "cluster up", "starts processes",
            "chaos", "starts processes, and injects faults for minutes",
            "kubernetes", "needs a Kubernetes API server, and runs until it is interrupted",
            "kv watch", "runs until it is interrupted");

    private static final Map<String, String> UNRECORDED_REASONS = Map.of(
            "needs a fault, or a race with a deadline",
            "DEADLINE_PASSED INDETERMINATE NO_LEADER NO_QUORUM NOT_FRESH_ENOUGH STOPPING INTERNAL STATE_DIVERGED",
            "needs load, or a second call during a watch",
            "OVERLOADED TOO_MANY_WATCHES WATCH_TOO_SLOW PERMISSION_CHANGED",
            "needs a thousand writes or more",
            "TOO_MANY_REQUESTS_REMEMBERED TOO_MANY_OVERRIDES TOO_MANY_GRANTS TOO_MANY_SESSIONS TOO_MANY_LOCK_WAITERS TOO_MANY_LOCKS",
            "needs a node with another version or configuration",
            "FEATURE_LEVEL_TOO_LOW KV_DISABLED");

    private static final Map<Form, RecordedNode> NODES = new EnumMap<>(Form.class);
    private static final Map<Form, Future<List<Exchange>>> RESULTS = new EnumMap<>(Form.class);

    private static RecordedNode remote;

    /** A way to send the requests of a script. Its recording is in a file of the same name. */
    enum Form {
        GRPC("rpcs.script"),
        REST("rpcs.script"),
        ROUTES("routes.script"),
        TABLE("commands.script"),
        JSON("commands.script");

        private final String script;

        Form(String script) {
            this.script = script;
        }

        private String file() {
            return name().toLowerCase(Locale.ROOT) + ".txt";
        }
    }

    @BeforeAll
    static void runScripts(@TempDir Path folder) throws Exception {
        remote = new RecordedNode("west", folder.resolve("west"), "");
        new ScriptRunner(remote, remote.places).run("remote.script", List::of);
        for (Form form : Form.values()) {
            NODES.put(form, new RecordedNode("east", folder.resolve(form.name()), SECTIONS));
        }
        // The scripts mostly wait, for leases to expire and for fsync, so they run at once.
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Callable<List<Exchange>>> runs = Stream.of(Form.values())
                .<Callable<List<Exchange>>>map(form -> () -> run(form))
                .toList();
        Iterator<Future<List<Exchange>>> results = threads.invokeAll(runs).iterator();
        threads.shutdown();
        NODES.keySet().forEach(form -> RESULTS.put(form, results.next()));
    }

    @AfterAll
    static void stopNodes() {
        NODES.values().forEach(RecordedNode::close);
        remote.close();
    }

    @ParameterizedTest
    @EnumSource
    void everyResponseIsAsRecorded(Form form) throws Exception {
        String text = RESULTS.get(form).get().stream()
                .map(each -> "> " + each.caller() + ": " + each.request() + '\n' + each.response() + '\n')
                .collect(joining("\n"));
        Path recorded = ScriptRunner.FOLDER.resolve(form.file());
        Path actual = Boolean.getBoolean("recording.write")
                ? recorded
                : Files.createDirectories(Path.of("target/recording")).resolve(form.file());
        Files.writeString(actual, text);

        assertThat(actual)
                .as(
                        "responses (compare them with git diff --no-index --word-diff; -Drecording.write=true accepts them)")
                .hasSameTextualContentAs(recorded);
    }

    @Test
    void everyRpcIsRecorded() throws Exception {
        for (String caller : List.of(RecordedNode.OPERATOR, DENIED)) {
            List<String> requests = requestsOf(caller, Form.GRPC);

            assertThat(NODES.get(Form.GRPC).methods)
                    .map(MethodDescriptor::getName)
                    .isNotEmpty()
                    .filteredOn(name -> requests.stream().noneMatch(request -> request.startsWith(name + ' ')))
                    .as("RPCs that rpcs.script does not call as %s", caller)
                    .isEmpty();
        }
    }

    @Test
    void everyRouteIsRecorded() throws Exception {
        RecordedNode node = NODES.get(Form.ROUTES);
        for (String caller : List.of(RecordedNode.OPERATOR, DENIED)) {
            List<String> requests = requestsOf(caller, Form.REST, Form.ROUTES);

            assertThat(Stream.concat(node.inspector.httpRoutes().stream(), node.inspector.consulOperations().stream()))
                    .filteredOn(route -> !ConsulPermissionTable.ROUTES.contains(route))
                    .map(route -> route.startsWith("/") ? "GET " + route : route)
                    // One handler serves all files of the web UI.
                    .map(route -> route.replaceFirst(" /ui/.+", " /ui/index.html"))
                    .isNotEmpty()
                    .filteredOn(route ->
                            requests.stream().noneMatch(request -> request.matches(Operations.patternOf(route))))
                    .as("routes that no script calls as %s", caller)
                    .isEmpty();
        }
    }

    @Test
    void everyCommandIsRecorded() throws Exception {
        List<String> lines = requestsOf(RecordedNode.OPERATOR, Form.TABLE);

        assertThat(Operations.commandsOf(NODES.get(Form.TABLE).program(DENIED, new RecordingTerminal())))
                .map(Operations::nameOf)
                .filteredOn(name -> lines.stream().noneMatch(line -> line.matches("registryctl " + name + "( .*)?")))
                .as("commands that commands.script does not run")
                .containsExactlyInAnyOrderElementsOf(UNRECORDED_COMMANDS.keySet());
    }

    @Test
    void everyErrorReasonIsRecorded() throws Exception {
        String responses =
                RESULTS.get(Form.GRPC).get().stream().map(Exchange::response).collect(joining());

        assertThat(ErrorReason.getDescriptor().getValues())
                .filteredOn(reason -> reason.getNumber() != 0)
                .map(reason -> reason.getName().replace("ERROR_REASON_", ""))
                .filteredOn(reason -> !responses.contains("\"reason\":\"" + reason + '"'))
                .as("error reasons that rpcs.script does not cause")
                .containsExactlyInAnyOrder(
                        String.join(" ", UNRECORDED_REASONS.values()).split(" "));
    }

    private static List<Exchange> run(Form form) throws Exception {
        RecordedNode node = NODES.get(form);
        Map<String, String> places = new HashMap<>(node.places);
        places.put("west", remote.places.get("grpc"));
        ScriptRunner runner = new ScriptRunner(node, places);
        runner.run("seed.script", List::of);
        Normalizer normalizer = new Normalizer(
                places,
                Map.of(
                        "east",
                        Long.valueOf(statusOf(node, "founding_id")),
                        "west",
                        Long.valueOf(statusOf(remote, "founding_id"))),
                statusOf(node, "version"));
        return runner.run(form.script, request -> translate(form, request)).stream()
                .map(each -> new Exchange(each.caller(), each.request(), normalizer.normalize(each.response())))
                .toList();
    }

    private static List<String> translate(Form form, String request) {
        try {
            return switch (form) {
                case REST ->
                    RpcCall.parse(remote.methods, request).findRestRequest().stream()
                            .toList();
                case JSON -> List.of(request.replaceFirst(" ", " -o json "));
                case GRPC, ROUTES, TABLE -> List.of(request);
            };
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String statusOf(RecordedNode node, String field) throws Exception {
        return ScriptRunner.field(node.grpc(RecordedNode.OPERATOR, "Status {}"), field);
    }

    private static List<String> requestsOf(String caller, Form... forms) throws Exception {
        List<String> requests = new ArrayList<>();
        for (Form form : forms) {
            RESULTS.get(form).get().stream()
                    .filter(each -> each.caller().equals(caller))
                    .forEach(each -> requests.add(each.request()));
        }
        return requests;
    }
}
