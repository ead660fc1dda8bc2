package io.serviceregistry.cli.agent.consul.config;

import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.internal.consul.ConsulCheckTarget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads the kind and the target of a Consul health check. */
final class ConsulCheckKindReader {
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
        check.find("tcp").ifPresent(given -> {
            ConsulCheckTarget address = address(check, "tcp", given);
            kinds.add(new CheckKind.Tcp(target(address), address.tls()));
        });
        check.find("grpc").ifPresent(given -> {
            ConsulCheckTarget address = address(check, "grpc", given);
            kinds.add(new CheckKind.Grpc(target(address), address.path()));
        });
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
        ConsulCheckTarget url = ConsulCheckTarget.findHttp(check)
                .orElseThrow(() -> given.invalid("a URL, such as http://localhost:8080/health"));
        if (check.items("header").stream()
                .anyMatch(item -> item.isText() && !item.text().isEmpty())) {
            throw check.error(
                    "header: text (expected: a map of names to lists)"); // omits the text, which may be a secret
        }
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
        if (url.userInfo() != null) {
            headers.putIfAbsent("Authorization", HttpProbeSpec.basicAuthorization(url.userInfo()));
        }
        check.find("method")
                .filter(method -> !HTTP_TOKEN.matcher(method.text()).matches())
                .ifPresent(method -> {
                    throw method.invalid("an HTTP method, such as GET");
                });
        return new CheckKind.Http(
                target(url),
                new HttpProbeSpec(
                        check.text("method"),
                        url.path(),
                        headers,
                        check.flag("disable_redirects") ? HttpProbeSpec.SUCCESSFUL : List.of(),
                        "",
                        check.text("body")));
    }

    private static ConsulCheckTarget address(ConsulFields check, String field, YamlValue given) {
        return ConsulCheckTarget.findAddress(check, field)
                .orElseThrow(() -> given.invalid("host:port, with a port from 1 to 65535"));
    }

    /** Returns the target of a probe. As in Go, an empty or unspecified host is the local one. */
    private static ProbeTarget target(ConsulCheckTarget given) {
        return new ProbeTarget(
                given.host().matches("|0\\.0\\.0\\.0|::") ? "localhost" : given.host(),
                given.port(),
                given.tls(),
                given.skipVerify(),
                given.serverName());
    }
}
