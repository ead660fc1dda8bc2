package io.serviceregistry.cli.agent.consul.config;

import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.YamlValue;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the kind and the target of a Consul health check. */
final class ConsulCheckKindReader {
    private static final String HOST = "(?:\\[([^\\]]+)]|([^:/?#@\\[\\]\\s]*))";
    private static final Pattern URL =
            Pattern.compile("(?is)(https?)://(?:([^/?#]*)@)?" + HOST + "(?::([0-9]{0,5}))?([/?][^#]*)?(?:#.*)?");
    private static final Pattern ADDRESS = Pattern.compile(HOST + ":([0-9]{1,5})(?:/(.*))?");
    private static final Pattern HTTP_TOKEN = Pattern.compile("[\\w!#$%&'*+.^`|~-]+");

    private ConsulCheckKindReader() {}

    static CheckKind read(ConsulFields check) {
        if (check.has("script")) {
            throw check.error("Invalid check: script was removed in Consul 1.1 (expected: args, a list)");
        }
        if (check.has("docker_container_id")) {
            throw check.error("Invalid check: Docker checks are not supported (expected: args that run docker exec)");
        }
        for (String kind : List.of("udp", "h2ping", "os_service")) {
            if (check.has(kind)) {
                throw check.error("Invalid check: " + kind + " checks are not supported (expected: a script check)");
            }
        }
        List<CheckKind> kinds = new ArrayList<>();
        check.find("http").ifPresent(url -> kinds.add(http(check, url)));
        check.find("tcp").ifPresent(address -> kinds.add(new CheckKind.Tcp(target(check, address, false))));
        check.find("grpc")
                .ifPresent(address -> kinds.add(new CheckKind.Grpc(
                        target(check, address, check.flag("grpc_use_tls")),
                        address.text().strip().replaceFirst("^[^/]*/?", ""))));
        if (check.has("args") || check.has("script_args")) {
            kinds.add(new CheckKind.Command(
                    check.items("args", "script_args").stream()
                            .map(YamlValue::text)
                            .toList(),
                    Path.of("").toAbsolutePath()));
        }
        if (check.has("alias_node") || check.has("alias_service")) {
            kinds.add(new CheckKind.ConsulAlias(check.text("alias_node"), check.text("alias_service")));
        }
        if (check.millis("ttl") != 0) {
            kinds.add(new CheckKind.Ttl(Duration.ofMillis(check.millis("ttl"))));
        }
        if (kinds.size() != 1) {
            check.rejectUnread(
                    "id",
                    "check_id",
                    "name",
                    "notes",
                    "service_id",
                    "interval",
                    "timeout",
                    "status",
                    "method",
                    "header",
                    "deregister_critical_service_after");
            throw check.error("Invalid check (expected: exactly one of ttl, http, tcp, grpc, args, or an alias)");
        }
        return kinds.get(0);
    }

    private static CheckKind http(ConsulFields check, YamlValue given) {
        Matcher url = URL.matcher(given.text().strip());
        if (!url.matches()) {
            throw given.invalid("a URL, such as http://localhost:8080/health");
        }
        boolean tls = url.group(1).equalsIgnoreCase("https");
        String port = Objects.requireNonNullElse(url.group(5), "");
        String defaultPort = tls ? "443" : "80";
        Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        check.object("header").entries().forEach((name, values) -> {
            String value = values.list(100).stream().map(YamlValue::text).collect(Collectors.joining(", "));
            if (!HTTP_TOKEN.matcher(name).matches()
                    || value.chars().anyMatch(c -> c != '\t' && Character.isISOControl(c))) {
                throw new DefinitionException(
                        values.location(), "header: an invalid name, or a value with a control character");
            }
            headers.put(name, value);
        });
        if (url.group(2) != null) {
            headers.putIfAbsent("Authorization", HttpProbeSpec.basicAuthorization(url.group(2)));
        }
        check.find("method")
                .filter(method -> !HTTP_TOKEN.matcher(method.text()).matches())
                .ifPresent(method -> {
                    throw method.invalid("an HTTP method, such as GET");
                });
        return new CheckKind.Http(
                target(
                        check,
                        given,
                        url.group(3) == null ? url.group(4) : url.group(3),
                        port.isEmpty() ? defaultPort : port,
                        tls),
                new HttpProbeSpec(
                        check.text("method"),
                        Objects.requireNonNullElse(url.group(6), ""),
                        headers,
                        check.flag("disable_redirects") ? HttpProbeSpec.SUCCESSFUL : List.of(),
                        "",
                        check.text("body")));
    }

    private static ProbeTarget target(ConsulFields check, YamlValue given, boolean tls) {
        Matcher address = ADDRESS.matcher(given.text().strip());
        if (!address.matches()) {
            throw given.invalid("host:port");
        }
        return target(
                check, given, address.group(1) == null ? address.group(2) : address.group(1), address.group(3), tls);
    }

    /** Returns the target of a probe. As in Go, an empty or unspecified host is the local one. */
    private static ProbeTarget target(ConsulFields check, YamlValue given, String host, String port, boolean tls) {
        int number = Integer.parseInt(port);
        if (number < 1 || number > 65_535) {
            throw given.invalid("a port from 1 to 65535");
        }
        return new ProbeTarget(
                host.matches("|0\\.0\\.0\\.0|::") ? "localhost" : host,
                number,
                tls,
                check.flag("tls_skip_verify"),
                check.text("tls_server_name"));
    }
}
