package io.serviceregistry.internal.consul;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The HTTP headers of the Consul API on which nodes and agents must agree. */
public final class ConsulHeaders {
    /** The {@code Via} header of every request that an agent sends to a node. */
    public static final String AGENT_VIA = "1.1 registry-agent";

    /** Marks the error of a node that is stopping, not ready or without a leader. The request may be sent to another node. */
    public static final String NOT_SERVING = "X-Registry-Not-Serving";

    public static final String NAMESPACE = "X-Consul-Namespace";

    private static final String PARTITION = "X-Consul-Partition";
    private static final Set<String> DEFAULT_SCOPE = Set.of("", "default");

    private static final Pattern NAMESPACE_NAME = Pattern.compile("(?!_consul\\.)[A-Za-z0-9._-]{1,247}");

    private ConsulHeaders() {}

    /**
     * Returns the error for a request that selects a partition other than {@code default}, or a sameness group. Ignoring
     * the selection would read or change the data of another scope.
     */
    public static Optional<String> findUnsupportedScope(
            Function<String, List<String>> parameters, Function<String, List<String>> headers) {
        if (hasOther(parameters.apply("partition"))) {
            return unsupported("?partition");
        }
        if (hasOther(headers.apply(PARTITION))) {
            return unsupported(PARTITION);
        }
        return parameters.apply("sameness-group").stream().allMatch(String::isEmpty)
                ? Optional.empty()
                : unsupported("?sameness-group");
    }

    /**
     * Returns the first namespace that is not empty. In Consul's order of precedence, these are the field of the body, the parameter
     * {@code ns} and the header. The result is empty for {@code default}, which stands for the namespace that a node is configured with.
     */
    public static String selectNamespace(Stream<String> byPrecedence) {
        return byPrecedence
                .filter(name -> !name.isEmpty())
                .findFirst()
                .filter(name -> !name.equals("default"))
                .orElse("");
    }

    /**
     * Returns the error for a selected namespace that the Consul API cannot serve. The limit leaves room for the namespace of its nodes.
     */
    public static Optional<String> findInvalidNamespace(String namespace) {
        return namespace.isEmpty() || NAMESPACE_NAME.matcher(namespace).matches()
                ? Optional.empty()
                : Optional.of(
                        "Invalid namespace (expected: one name of 1 to 247 of A-Z a-z 0-9 . _ - that does not start with _consul.)");
    }

    private static boolean hasOther(List<String> scopes) {
        return !DEFAULT_SCOPE.containsAll(scopes);
    }

    private static Optional<String> unsupported(String name) {
        return Optional.of(name + " is not supported by this registry: omit it");
    }
}
