package io.serviceregistry.client.grpc;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.client.ViewQuery;
import java.net.URI;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A parsed gRPC channel target: {@code registry:///service} or {@code registry:///namespace/service}, with an optional choice of cluster. */
record RegistryTarget(String namespace, String service, ClusterChoice cluster) {

    static final String SCHEME = "registry";

    private static final String FORM = "(expected: registry:///service or registry:///namespace/service,"
            + " optionally followed by ?cluster=NAME, ?failover or ?failover&min-healthy=N)";
    private static final Pattern CLUSTER_QUERY =
            Pattern.compile("cluster=([A-Za-z0-9._-]+)|failover(?:&min-healthy=([1-9][0-9]{0,4}|100000))?");

    /**
     * @throws IllegalArgumentException if the URI is not a valid {@code registry:} target
     */
    static RegistryTarget parse(URI target) {
        String path = target.getPath();
        boolean plain = target.getFragment() == null;
        boolean anywhere =
                target.getAuthority() == null || target.getAuthority().isEmpty();
        if (path == null || !plain || !anywhere || !path.startsWith("/")) {
            throw new IllegalArgumentException("target: " + target + ' ' + FORM);
        }
        String[] names = path.substring(1).split("/", -1);
        if (names.length > 2 || List.of(names).contains("")) {
            throw new IllegalArgumentException("target: " + target + ' ' + FORM);
        }
        ClusterChoice cluster = cluster(target);
        return names.length == 1
                ? new RegistryTarget("", names[0], cluster)
                : new RegistryTarget(names[0], names[1], cluster);
    }

    ViewQuery query() {
        return ViewQuery.of(service).inNamespace(namespace);
    }

    private static ClusterChoice cluster(URI target) {
        if (target.getQuery() == null) {
            return ClusterChoice.DEFAULT;
        }
        Matcher query = CLUSTER_QUERY.matcher(target.getQuery());
        if (!query.matches()) {
            throw new IllegalArgumentException("target: " + target + ' ' + FORM);
        }
        return query.group(1) != null
                ? ClusterChoice.named(query.group(1))
                : ClusterChoice.failover(query.group(2) == null ? 1 : Integer.parseInt(query.group(2)));
    }
}
