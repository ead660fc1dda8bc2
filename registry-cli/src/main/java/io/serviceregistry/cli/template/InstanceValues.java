package io.serviceregistry.cli.template;

import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.grpc.EndpointUri;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a template sees of instances. Every text of a registrant becomes one word that has no meaning to the syntax of any configuration.
 * That happens here and not in the library's escaper, which a third brace would switch off.
 */
final class InstanceValues {
    static final String NAMES =
            "id, address, host, port, scheme, ip, weight, weight256, zone, tags, tag.NAME, meta.KEY, endpoint.NAME";

    /** In the place of a character that is not plain, and of a text that is empty: a missing word would shift those after it. */
    static final String BLANK = "_";

    /** As the longest host name. nginx refuses a whole configuration for one word of 4 KB. */
    private static final int MAX_WORD = 255;

    private static final int MAX_HAPROXY_WEIGHT = 256;
    private static final Pattern NAME = Pattern.compile(NAMES.replace(", ", "|").replaceAll("\\.[A-Z]+", "[.].+"));
    private static final Pattern NOT_PLAIN = Pattern.compile("[^A-Za-z0-9._-]");
    private static final String OCTET = "(25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");

    /** The registry has checked the groups. A scope is left out: it names an interface of another machine. */
    private static final Pattern IPV6 = Pattern.compile("[0-9a-f:]*:([0-9a-f]*|" + IPV4 + ')');

    private InstanceValues() {}

    static boolean has(String name) {
        return NAME.matcher(name).matches();
    }

    /** Of those that have an address; {@code names} are those that the template uses. */
    static List<Map<String, @Nullable Object>> of(List<InstanceSpec> instances, Set<String> names) {
        int heaviest = instances.stream().mapToInt(InstanceSpec::weight).reduce(MAX_HAPROXY_WEIGHT, Math::max);
        List<Map<String, @Nullable Object>> all = new ArrayList<>();
        for (InstanceSpec spec : instances) {
            spec.endpoints().stream()
                    .findFirst()
                    .flatMap(InstanceValues::endpoint)
                    .ifPresent(first -> {
                        Map<String, @Nullable Object> values = new HashMap<>();
                        names.forEach(name -> values.put(name, value(spec, name, heaviest)));
                        first.forEach(values::put);
                        all.add(values);
                    });
        }
        return all;
    }

    private static @Nullable Object value(InstanceSpec spec, String name, int heaviest) {
        String[] parts = name.split("\\.", 2);
        return switch (parts[0]) {
            case "id" -> word(spec.key().instanceId());
            case "zone" -> wordIfAny(spec.zone());
            case "weight" -> spec.weight();
            case "weight256" -> Math.max(1, (long) spec.weight() * MAX_HAPROXY_WEIGHT / heaviest);
            case "tags" ->
                spec.tags().stream().sorted().map(InstanceValues::word).toList();
            case "tag" -> spec.tags().contains(parts[1]);
            case "meta" -> wordIfAny(spec.metadata().getOrDefault(parts[1], ""));
            case "endpoint" ->
                spec.endpoints().stream()
                        .filter(endpoint -> endpoint.name().equals(parts[1]))
                        .findFirst()
                        .flatMap(InstanceValues::endpoint)
                        .orElse(null);
            default -> null;
        };
    }

    private static Optional<Map<String, Object>> endpoint(Endpoint endpoint) {
        return EndpointUri.read(endpoint.uri())
                .filter(uri ->
                        IPV6.matcher(uri.host()).matches() || word(uri.host()).equals(uri.host()))
                .map(uri -> {
                    boolean six = uri.host().contains(":");
                    return Map.of(
                            "address", (six ? '[' + uri.host() + ']' : uri.host()) + ':' + uri.port(),
                            "host", uri.host(),
                            "port", uri.port(),
                            "scheme", word(uri.scheme()),
                            "ip", six || IPV4.matcher(uri.host()).matches());
                });
    }

    private static @Nullable String wordIfAny(String text) {
        return text.isEmpty() ? null : word(text);
    }

    private static String word(String text) {
        return text.equals("..")
                ? BLANK
                : NOT_PLAIN
                        .matcher(text.substring(0, Math.min(text.length(), MAX_WORD)))
                        .replaceAll(BLANK);
    }
}
