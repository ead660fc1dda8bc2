package io.serviceregistry.cli.recording;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.node.testkit.AuthFixtures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs scripts against one node. A line of a script is an HTTP request such as {@code PUT /v1/kv/a 1}, an RPC such as {@code GetKey {'key':
 * 'a'}}, a command such as {@code registryctl kv get a}, or one of these directives:
 *
 * <dl>
 *   <dt>{@code @as CALLER...}
 *   <dd>Sends each of the following requests once for each caller.
 *   <dt>{@code @do REQUEST}, {@code @repeat COUNT REQUEST}
 *   <dd>Sends a request as the operator, and requires success instead of recording it. {@code $i} counts the repetitions.
 *   <dt>{@code @await PATTERN REQUEST}
 *   <dd>Repeats a read as the operator until its response contains the pattern.
 *   <dt>{@code @status REQUEST}
 *   <dd>Records only the first line of the response, which has its status.
 *   <dt>{@code @keep NAME FIELD}
 *   <dd>Sets {@code $NAME} to a field of the last response, or to a list with that field of each repetition.
 *   <dt>{@code @file NAME TEXT}
 *   <dd>Writes a file into {@code $dir}, with {@code \n} for a line break.
 * </dl>
 *
 * <p>{@code $hash-NAME} is the hash of a caller's token, and {@code $zeros-COUNT} a long value. {@link RecordedNode#places} has the other variables.
 */
final class ScriptRunner {
    static final Path FOLDER = Path.of("src/test/resources/recording");

    private static final Pattern VARIABLE = Pattern.compile("\\$((?:hash|zeros)-\\w+|\\w+)");
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern SUSPENDED =
            Pattern.compile("\"expiry_suspended_reason\":\"[^\"]|Lease expiry is suspended");
    private static final Pattern SUCCESS = Pattern.compile("OK|2\\d\\d|exit 0");

    /** A request, with its variables not yet replaced, and its response. */
    record Exchange(String caller, String request, String response) {}

    private final RecordedNode node;
    private final Map<String, String> variables;

    private List<String> callers = List.of();
    private List<String> lastResponses = List.of();

    ScriptRunner(RecordedNode node, Map<String, String> variables) {
        this.node = node;
        this.variables = new HashMap<>(variables);
    }

    /** Runs a script. The translation returns the requests to record for a request of the script. */
    List<Exchange> run(String script, Function<String, List<String>> translation) throws Exception {
        callers = List.of(RecordedNode.OPERATOR);
        List<Exchange> exchanges = new ArrayList<>();
        for (String line : Files.readAllLines(FOLDER.resolve(script))) {
            String[] words = line.split(" ", 2);
            if (words[0].equals("@status")) {
                for (Exchange each : record(translation.apply(words[1]))) {
                    exchanges.add(new Exchange(
                            each.caller(), each.request(), each.response().split("\n", 2)[0]));
                }
            } else if (line.startsWith("@")) {
                follow(words[0], words[1]);
            } else if (!line.isEmpty() && !line.startsWith("#")) {
                exchanges.addAll(record(translation.apply(line)));
            }
        }
        return exchanges;
    }

    private List<Exchange> record(List<String> requests) throws Exception {
        List<Exchange> exchanges = new ArrayList<>();
        for (String request : requests) {
            for (String caller : callers) {
                String response = sendWhileExpiryRuns(caller, request);
                lastResponses = List.of(response);
                exchanges.add(new Exchange(caller, request, response));
            }
        }
        return exchanges;
    }

    /** Repeats a request for the node's status while it reports that the load on this machine has suspended expiry. */
    private String sendWhileExpiryRuns(String caller, String request) throws Exception {
        String response = send(caller, request);
        return SUSPENDED.matcher(response).find()
                ? await().atMost(TIMEOUT)
                        .until(
                                () -> send(caller, request),
                                again -> !SUSPENDED.matcher(again).find())
                : response;
    }

    private void follow(String directive, String arguments) throws Exception {
        String[] words = arguments.split(" ", 2);
        switch (directive) {
            case "@as" -> callers = List.of(arguments.split(" "));
            case "@do" -> repeat(1, arguments);
            case "@repeat" -> repeat(Integer.parseInt(words[0]), words[1]);
            case "@await" ->
                await().atMost(TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .untilAsserted(() -> assertThat(send(RecordedNode.OPERATOR, words[1]))
                                .containsPattern(words[0]));
            case "@keep" ->
                variables.put(
                        words[0],
                        lastResponses.stream()
                                .map(each -> field(each, words[1]))
                                .collect(joining(",")));
            case "@file" -> write(words[0], words[1]);
            default -> throw new IllegalArgumentException("Unknown directive " + directive);
        }
    }

    private void repeat(int count, String request) throws Exception {
        List<String> responses = new ArrayList<>();
        for (int i = 1; i <= count; i++) {
            variables.put("i", String.valueOf(i));
            String response = send(RecordedNode.OPERATOR, request);
            assertThat(SUCCESS.matcher(response).lookingAt())
                    .as("%s: %s", request, response)
                    .isTrue();
            responses.add(response);
        }
        lastResponses = responses;
    }

    private void write(String name, String text) throws IOException {
        Files.writeString(Path.of(variables.get("dir"), name), expand(text).replace("\\n", "\n") + '\n');
    }

    private String send(String caller, String request) throws Exception {
        String expanded = expand(request);
        if (request.startsWith("registryctl ")) {
            return node.command(caller, expanded.split(" ", 2)[1]);
        }
        return request.matches("[A-Z]+ /.*") ? node.http(caller, expanded) : node.grpc(caller, expanded);
    }

    private String expand(String text) {
        return VARIABLE.matcher(text).replaceAll(variable -> Matcher.quoteReplacement(valueOf(variable.group(1))));
    }

    private String valueOf(String name) {
        if (name.startsWith("zeros-")) {
            return "0".repeat(Integer.parseInt(name.substring("zeros-".length())));
        }
        return name.startsWith("hash-")
                ? AuthFixtures.hash(name.substring("hash-".length()))
                : Objects.requireNonNull(variables.get(name), name);
    }

    /** Returns the first value of a field in a response. */
    static String field(String response, String name) {
        return Pattern.compile('"' + name + "\":\"?([\\w.-]+)")
                .matcher(response)
                .results()
                .findFirst()
                .orElseThrow(() -> new AssertionError("No " + name + " in " + response))
                .group(1);
    }
}
