package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.checks.HttpQuestion;
import io.serviceregistry.checks.Schedule;
import io.serviceregistry.checks.Target;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.grpc.EndpointUri;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Parses and validates the health check definitions of one instance. */
final class CheckReader {
    private static final List<String> KINDS = List.of("http", "tcp", "grpc", "command", "alias", "ttl");
    private static final Schedule DEFAULT = new Schedule(Duration.ofSeconds(10), Duration.ofSeconds(2), 1, 3);
    private static final Duration SHORTEST = Duration.ofMillis(100); // the agent's tick interval
    private static final Duration LONGEST = Duration.ofDays(1);
    private static final int MAX_IN_A_ROW = 100;
    private static final int MAX_ITEMS = 256; // per list of headers, statuses or arguments

    private final InstanceSpec instance;
    private final @Nullable Path folder;
    private final Set<String> names = new HashSet<>();

    /** Creates a reader. Command checks run in {@code folder}, and are rejected if it is null. */
    CheckReader(InstanceSpec instance, @Nullable Path folder) {
        this.instance = instance;
        this.folder = folder;
    }

    CheckDefinition read(Value entry) {
        Section check = new Section(entry);
        List<String> kinds =
                KINDS.stream().filter(kind -> check.find(kind).isPresent()).toList();
        if (kinds.isEmpty()) { // a key without a value, such as "tcp:"
            kinds = KINDS.stream()
                    .filter(kind -> check.findWritten(kind).isPresent())
                    .toList();
        }
        if (kinds.size() != 1) {
            throw entry.wrong("exactly one of " + String.join(", ", KINDS));
        }
        String kind = kinds.get(0);
        Value value = check.required(kind);
        Question question = switch (kind) {
            case "http" -> http(value, check);
            case "tcp" -> tcp(value, check);
            case "grpc" -> grpc(value, check);
            case "command" -> command(value);
            case "alias" -> alias(value);
            default -> new Question.Reported(value.duration(SHORTEST, LONGEST));
        };
        CheckDefinition definition = new CheckDefinition(
                check.find("name").map(this::givenName).orElseGet(() -> freeName(kind)),
                question,
                question instanceof Question.Reported ? DEFAULT : schedule(check),
                check.find("initial").map(Value::status).orElse(CheckStatus.CRITICAL));
        check.refuseOtherKeys();
        return definition;
    }

    private String givenName(Value value) {
        String name = value.name(DefinitionReader.MAX_SHORT_NAME);
        if (!names.add(name)) {
            throw value.wrong("a name that no other check of the instance has");
        }
        return name;
    }

    private String freeName(String kind) {
        String name = kind;
        for (int number = 2; !names.add(name); number++) {
            name = kind + '-' + number;
        }
        return name;
    }

    private static Schedule schedule(Section check) {
        Duration interval = check.find("interval")
                .map(value -> value.duration(SHORTEST, LONGEST))
                .orElse(DEFAULT.interval());
        int failures = check.find("failures")
                .map(value -> value.number(1, MAX_IN_A_ROW))
                .orElse(DEFAULT.failures());
        return new Schedule(
                interval,
                check.find("timeout")
                        .map(value -> value.duration(Duration.ofMillis(10), LONGEST))
                        .orElse(Schedule.defaultTimeout(interval, failures)),
                check.find("successes")
                        .map(value -> value.number(1, MAX_IN_A_ROW))
                        .orElse(DEFAULT.successes()),
                failures);
    }

    private Question http(Value value, Section check) {
        String text = value.literal();
        boolean isPath = text.isEmpty() || text.startsWith("/");
        if (!isPath && !text.matches("(?i)https?://[^@/?#]+([/?#].*)?")) {
            throw value.wrong("a path such as /health, or a URL without user and password, which belong in headers");
        }
        return new Question.Http(
                isPath ? endpoint(value, check) : target(text, value, check),
                new HttpQuestion(
                        check.find("method")
                                .map(method -> method(method, check))
                                .orElse(""),
                        text.replaceAll("^\\w+://[^/?#]*|#.*", ""),
                        check.find("headers").map(CheckReader::headers).orElse(Map.of()),
                        check.find("statuses").map(list -> list.list(MAX_ITEMS)).orElse(List.of()).stream()
                                .map(status -> status.number(200, 599))
                                .toList(),
                        check.find("body-contains").map(Value::text).orElse("")));
    }

    private static String method(Value method, Section check) {
        if (method.word().equals("head")
                && !check.find("body-contains").map(Value::text).orElse("").isEmpty()) {
            throw method.wrong("a method whose response has a body, because body-contains is set");
        }
        return method.name(DefinitionReader.MAX_SHORT_NAME);
    }

    private static Map<String, String> headers(Value pairs) {
        Map<String, String> headers = new HashMap<>();
        for (Value header : pairs.pairs(MAX_ITEMS)) {
            // If the ": " is missing, YAML makes the value part of the name. Redact it, because it may be a secret.
            String written = header.key().strip().replaceFirst("(?s)([:=\\s]).+", "$1<value>");
            String name = Value.of(header.place(), pairs.key(), written).name(DefinitionReader.MAX_NAME);
            String value = header.literal();
            if (!value.matches("[ -~]*")) { // the error omits the value, which may be a secret
                throw new DefinitionException(header.place(), name + ": its value (expected: one line of ASCII)");
            }
            headers.put(name, value);
        }
        return headers;
    }

    private Question tcp(Value value, Section check) {
        String text = value.literal();
        if (!text.isEmpty() && text.indexOf(':') <= 0) {
            throw value.wrong("host and port, such as 127.0.0.1:9000, or nothing after tcp: for the endpoint");
        }
        return new Question.Tcp(
                text.isEmpty()
                        ? endpoint(value, check)
                        : target(text.contains("://") ? text : "tcp://" + text, value, check));
    }

    private Question grpc(Value value, Section check) {
        if (value.text().contains(":")) {
            throw value.wrong("the name of a service, or nothing; an address belongs in endpoint");
        }
        return new Question.Grpc(endpoint(value, check), value.literal());
    }

    private Target endpoint(Value kind, Section check) {
        Value chosen = check.find("endpoint").orElse(Value.of(kind.place(), "endpoint", ""));
        String text = chosen.literal();
        if (text.contains("://")) {
            return target(text, chosen, check);
        }
        return instance.endpoints().stream()
                .filter(endpoint -> text.isEmpty() || endpoint.name().equals(text))
                .findFirst()
                .map(endpoint -> target(endpoint.uri(), chosen, check))
                .orElseThrow(() -> chosen.wrong("an endpoint that the instance has, or a URI"));
    }

    private static Target target(String text, Value origin, Section check) {
        EndpointUri uri = EndpointUri.read(text).orElseThrow(() -> origin.wrong("an address with host and port"));
        return new Target(
                uri.host(),
                uri.port(),
                Set.of("https", "grpcs", "wss").contains(uri.scheme()),
                check.find("skip-verify").map(Value::flag).orElse(false));
    }

    private Question command(Value value) {
        if (folder == null) {
            throw new DefinitionException( // omits the command, which may contain a password
                    value.place(),
                    "command: not allowed (expected: another kind of check: only the agent's files can have commands)");
        }
        List<String> words = value.list(MAX_ITEMS).stream().map(Value::typed).toList();
        if (value.isNothing() || words.isEmpty() || words.get(0).isBlank()) {
            throw value.wrong("a program with its arguments, or a line for the shell");
        }
        return new Question.Command(value.isList() ? words : List.of("/bin/sh", "-c", value.text()), folder);
    }

    private Question alias(Value value) {
        if (value.isText()) {
            throw value.wrong("{service: NAME}, optionally with id and namespace");
        }
        Section alias = new Section(value);
        InstanceKey other = new InstanceKey(
                alias.find("namespace")
                        .map(name -> name.name(DefinitionReader.MAX_NAME))
                        .orElse(instance.key().namespace()),
                alias.required("service").name(DefinitionReader.MAX_NAME),
                alias.find("id")
                        .map(id -> id.visible(DefinitionReader.MAX_NAME))
                        .orElse(""));
        alias.refuseOtherKeys();
        InstanceKey own = instance.key();
        if (other.equals(own) || other.equals(new InstanceKey(own.namespace(), own.service(), ""))) {
            throw value.wrong("another instance or service: an alias of itself never passes");
        }
        return new Question.Alias(other);
    }
}
