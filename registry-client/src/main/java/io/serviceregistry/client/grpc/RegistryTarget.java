package io.serviceregistry.client.grpc;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ViewQuery;
import java.net.URI;
import java.util.List;

/** A parsed gRPC channel target: {@code registry:///service} or {@code registry:///namespace/service}. */
record RegistryTarget(String namespace, String service) {

    static final String SCHEME = "registry";

    private static final String FORM = "(expected: registry:///service or registry:///namespace/service)";

    /**
     * @throws IllegalArgumentException if the URI is not a valid {@code registry:} target
     */
    static RegistryTarget parse(URI target) {
        String path = target.getPath();
        boolean plain = target.getQuery() == null && target.getFragment() == null;
        boolean anywhere =
                target.getAuthority() == null || target.getAuthority().isEmpty();
        if (path == null || !plain || !anywhere || !path.startsWith("/")) {
            throw new IllegalArgumentException("target: " + target + ' ' + FORM);
        }
        String[] names = path.substring(1).split("/", -1);
        if (names.length > 2 || List.of(names).contains("")) {
            throw new IllegalArgumentException("target: " + target + ' ' + FORM);
        }
        return names.length == 1
                ? new RegistryTarget(InstanceKey.DEFAULT_NAMESPACE, names[0])
                : new RegistryTarget(names[0], names[1]);
    }

    ViewQuery query() {
        return ViewQuery.of(service).inNamespace(namespace);
    }
}
