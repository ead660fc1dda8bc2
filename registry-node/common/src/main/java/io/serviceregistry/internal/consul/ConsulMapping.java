package io.serviceregistry.internal.consul;

import io.serviceregistry.internal.InstanceSanitizer;
import io.serviceregistry.internal.ProbeSyntax;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Derives the fields of an instance from those of a Consul service, for the nodes' Consul API and for the export from Consul. Names, tags
 * and metadata follow the rules that Eureka shares: see {@code EscapedServiceNames} and {@link InstanceSanitizer}.
 */
public final class ConsulMapping {
    /** The weight of an instance with Consul's default weight, 1. */
    private static final int WEIGHT_UNIT = 100;

    private static final Pattern UNSAFE_IN_ID = Pattern.compile("[^!-~]+|%");

    private ConsulMapping() {}

    /** Returns a service id or a node name as it appears in the id of an instance. */
    public static String idPart(String text) {
        return percentEncode(UNSAFE_IN_ID, text);
    }

    /** Returns the host at which clients reach a service. */
    public static String host(String address, String nodeAddress) {
        return address.isEmpty()
                ? nodeAddress
                : ConsulServiceAddress.of(address).host();
    }

    /**
     * Returns the URI of the primary endpoint, inferring the scheme, for which Consul has no field. A service without a port gets the
     * scheme's default port, so that other protocols still see its host.
     *
     * @param checkTargets the {@linkplain ConsulProbe#target targets} of the service's checks
     */
    public static String endpoint(
            String address, int port, Map<String, String> meta, String nodeAddress, Stream<String> checkTargets) {
        ConsulServiceAddress given = ConsulServiceAddress.of(address);
        String defaultScheme = Boolean.parseBoolean(meta.get("secure")) ? "https" : "http";
        String scheme = given.scheme().isEmpty() ? defaultScheme : given.scheme();
        int defaultPort = scheme.equals("https") ? 443 : 80;
        int chosen = given.port() == 0 ? port : given.port();
        String at = ConsulServiceAddress.uri("", host(address, nodeAddress), chosen == 0 ? defaultPort : chosen);
        return checkTargets
                .map(ProbeSyntax::withoutServerName)
                .filter(target -> target.startsWith("grpc") && target.endsWith(at))
                .findFirst()
                .orElse(scheme + at);
    }

    /** Returns the zone that a service or its node names, which may not be {@linkplain InstanceSanitizer#zone valid}. */
    public static String zone(Map<String, String> meta, String ofLocality, Map<String, String> nodeMeta) {
        return meta.getOrDefault("zone", ofLocality.isEmpty() ? nodeMeta.getOrDefault("zone", "") : ofLocality);
    }

    public static int weight(long passing) {
        return InstanceSanitizer.weight(passing * WEIGHT_UNIT);
    }

    /** Returns the name of a check in the registry, whose check names allow fewer characters than Consul's check ids. */
    public static String checkName(String type, int position) {
        return (type.isEmpty() ? "check" : type) + (position == 0 ? "" : "-" + (position + 1));
    }

    /** Percent-encodes the matches of a pattern. */
    static String percentEncode(Pattern unsafe, String text) {
        return unsafe.matcher(text)
                .replaceAll(found ->
                        URLEncoder.encode(found.group(), StandardCharsets.UTF_8).replace("+", "%20"));
    }
}
