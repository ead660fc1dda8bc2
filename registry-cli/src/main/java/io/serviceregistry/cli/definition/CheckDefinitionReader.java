package io.serviceregistry.cli.definition;

import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.checks.ProbeTarget;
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
final class CheckDefinitionReader {
    private static final List<String> KINDS = List.of("http", "tcp", "grpc", "command", "alias", "ttl");
    private static final ProbeSchedule DEFAULT = new ProbeSchedule(Duration.ofSeconds(10), Duration.ofSeconds(2), 1, 3);
    private static final Duration MIN_DURATION = Duration.ofMillis(100); // the agent's tick interval
    private static final Duration MAX_DURATION = Duration.ofDays(1);
    private static final int MAX_THRESHOLD = 100;
    private static final int MAX_ITEMS = 256; // per list of headers, statuses or arguments

    private final InstanceSpec instance;
    private final @Nullable Path folder;
    private final Set<String> names = new HashSet<>();

    /** Creates a reader. Command checks run in {@code folder}, and are rejected if it is null. */
    CheckDefinitionReader(InstanceSpec instance, @Nullable Path folder) {
        this.instance = instance;
        this.folder = folder;
    }

    CheckDefinition read(YamlValue entry) {
        YamlMapping check = new YamlMapping(entry);
        List<String> kinds =
                KINDS.stream().filter(kind -> check.find(kind).isPresent()).toList();
        if (kinds.isEmpty()) { // a key without a value, such as "tcp:"
            kinds = KINDS.stream()
                    .filter(kind -> check.findIncludingNull(kind).isPresent())
                    .toList();
        }
        if (kinds.size() != 1) {
            throw entry.invalid("exactly one of " + String.join(", ", KINDS));
        }
        String kind = kinds.get(0);
        YamlValue value = check.required(kind);
        CheckKind checkKind = switch (kind) {
            case "http" -> http(value, check);
            case "tcp" -> tcp(value, check);
            case "grpc" -> grpc(value, check);
            case "command" -> command(value);
            case "alias" -> alias(value);
            default -> new CheckKind.Ttl(value.duration(MIN_DURATION, MAX_DURATION));
        };
        CheckDefinition definition = new CheckDefinition(
                check.find("name").map(this::givenName).orElseGet(() -> unusedName(kind)),
                checkKind,
                checkKind instanceof CheckKind.Ttl ? DEFAULT : schedule(check),
                check.find("initial").map(YamlValue::status).orElse(CheckStatus.CRITICAL),
                DefinedTags.read(check));
        check.rejectUnknownKeys();
        return definition;
    }

    private String givenName(YamlValue value) {
        String name = value.name(DefinitionReader.MAX_SHORT_NAME);
        if (!names.add(name)) {
            throw value.invalid("a name that no other check of the instance has");
        }
        return name;
    }

    private String unusedName(String kind) {
        String name = kind;
        for (int number = 2; !names.add(name); number++) {
            name = kind + '-' + number;
        }
        return name;
    }

    private static ProbeSchedule schedule(YamlMapping check) {
        Duration interval = check.find("interval")
                .map(value -> value.duration(MIN_DURATION, MAX_DURATION))
                .orElse(DEFAULT.interval());
        int failures = check.find("failures")
                .map(value -> value.number(1, MAX_THRESHOLD))
                .orElse(DEFAULT.failures());
        return new ProbeSchedule(
                interval,
                check.find("timeout")
                        .map(value -> value.duration(Duration.ofMillis(10), MAX_DURATION))
                        .orElse(ProbeSchedule.defaultTimeout(interval, failures)),
                check.find("successes")
                        .map(value -> value.number(1, MAX_THRESHOLD))
                        .orElse(DEFAULT.successes()),
                failures);
    }

    private CheckKind http(YamlValue value, YamlMapping check) {
        String text = value.literal();
        boolean isPath = text.isEmpty() || text.startsWith("/");
        if (!isPath && !text.matches("(?i)https?://[^@/?#]+([/?#].*)?")) {
            throw value.invalid("a path such as /health, or a URL without user and password, which belong in headers");
        }
        return new CheckKind.Http(
                isPath ? endpoint(value, check) : target(text, value, check),
                new HttpProbeSpec(
                        check.find("method")
                                .map(method -> method(method, check))
                                .orElse(""),
                        text.replaceAll("^\\w+://[^/?#]*|#.*", ""),
                        check.find("headers")
                                .map(CheckDefinitionReader::headers)
                                .orElse(Map.of()),
                        check.find("statuses").map(list -> list.list(MAX_ITEMS)).orElse(List.of()).stream()
                                .map(status -> status.number(200, 599))
                                .toList(),
                        check.find("body-contains").map(YamlValue::text).orElse("")));
    }

    private static String method(YamlValue method, YamlMapping check) {
        if (method.keyword().equals("head")
                && !check.find("body-contains").map(YamlValue::text).orElse("").isEmpty()) {
            throw method.invalid("a method whose response has a body, because body-contains is set");
        }
        return method.name(DefinitionReader.MAX_SHORT_NAME);
    }

    private static Map<String, String> headers(YamlValue pairs) {
        Map<String, String> headers = new HashMap<>();
        for (YamlValue header : pairs.pairs(MAX_ITEMS)) {
            // If the ": " is missing, YAML makes the value part of the name. Redact it, because it may be a secret.
            String written = header.key().strip().replaceFirst("(?s)([:=\\s]).+", "$1<value>");
            String name = YamlValue.of(header.location(), pairs.key(), written).name(DefinitionReader.MAX_NAME);
            String value = header.literal();
            if (!value.matches("[ -~]*")) { // the error omits the value, which may be a secret
                throw new DefinitionException(header.location(), name + ": its value (expected: one line of ASCII)");
            }
            headers.put(name, value);
        }
        return headers;
    }

    private CheckKind tcp(YamlValue value, YamlMapping check) {
        String text = value.literal();
        if (!text.isEmpty() && text.indexOf(':') <= 0) {
            throw value.invalid("host and port, such as 127.0.0.1:9000, or nothing after tcp: for the endpoint");
        }
        return new CheckKind.Tcp(
                text.isEmpty()
                        ? endpoint(value, check)
                        : target(text.contains("://") ? text : "tcp://" + text, value, check));
    }

    private CheckKind grpc(YamlValue value, YamlMapping check) {
        if (value.text().contains(":")) {
            throw value.invalid("the name of a service, or nothing; an address belongs in endpoint");
        }
        return new CheckKind.Grpc(endpoint(value, check), value.literal());
    }

    private ProbeTarget endpoint(YamlValue kind, YamlMapping check) {
        YamlValue chosen = check.find("endpoint").orElse(YamlValue.of(kind.location(), "endpoint", ""));
        String text = chosen.literal();
        if (text.contains("://")) {
            return target(text, chosen, check);
        }
        return instance.endpoints().stream()
                .filter(endpoint -> text.isEmpty() || endpoint.name().equals(text))
                .findFirst()
                .map(endpoint -> target(endpoint.uri(), chosen, check))
                .orElseThrow(() -> chosen.invalid("an endpoint that the instance has, or a URI"));
    }

    static ProbeTarget target(String text, YamlValue origin, YamlMapping check) {
        EndpointUri uri = EndpointUri.read(text).orElseThrow(() -> origin.invalid("an address with host and port"));
        return new ProbeTarget(
                uri.host(),
                uri.port(),
                Set.of("https", "grpcs", "wss").contains(uri.scheme()),
                check.find("skip-verify").map(YamlValue::flag).orElse(false));
    }

    private CheckKind command(YamlValue value) {
        if (folder == null) {
            throw new DefinitionException( // omits the command, which may contain a password
                    value.location(),
                    "command: not allowed (expected: another kind of check: only the agent's files can have commands)");
        }
        List<String> words =
                value.list(MAX_ITEMS).stream().map(YamlValue::rawText).toList();
        if (value.isNull() || words.isEmpty() || words.get(0).isBlank()) {
            throw value.invalid("a program with its arguments, or a line for the shell");
        }
        return new CheckKind.Command(value.isList() ? words : List.of("/bin/sh", "-c", value.text()), folder);
    }

    private CheckKind alias(YamlValue value) {
        if (value.isText()) {
            throw value.invalid("{service: NAME}, optionally with id and namespace");
        }
        YamlMapping alias = new YamlMapping(value);
        InstanceKey other = new InstanceKey(
                alias.find("namespace")
                        .map(name -> name.name(DefinitionReader.MAX_NAME))
                        .orElse(instance.key().namespace()),
                alias.required("service").name(DefinitionReader.MAX_NAME),
                alias.find("id")
                        .map(id -> id.printableAscii(DefinitionReader.MAX_NAME))
                        .orElse(""));
        alias.rejectUnknownKeys();
        InstanceKey own = instance.key();
        if (other.equals(own) || other.equals(new InstanceKey(own.namespace(), own.service(), ""))) {
            throw value.invalid("another instance or service: an alias of itself never passes");
        }
        return new CheckKind.Alias(other);
    }
}
