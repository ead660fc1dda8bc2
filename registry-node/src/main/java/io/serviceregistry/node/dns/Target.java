package io.serviceregistry.node.dns;

import io.serviceregistry.node.consul.Weights;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.service.EndpointUri;
import java.util.Optional;

/** What an SRV record says of an instance. */
record Target(Host host, int port, int weight) {
    static final int MAX_WEIGHT = 0xFFFF;

    /** By its first endpoint; or by the one named "ip", where the Eureka door puts the address of a host name. */
    static Optional<Target> of(InstanceSpec spec) {
        if (spec.endpoints().isEmpty()) {
            return Optional.empty();
        }
        Endpoint endpoint = spec.endpoints().stream()
                .filter(each -> each.name().equals("ip"))
                .findFirst()
                .orElse(spec.endpoints().get(0));
        EndpointUri uri = EndpointUri.of(endpoint.uri());
        return Host.of(uri.host()).map(host -> new Target(host, uri.port(), Weights.inForce(spec)));
    }

    /** Only 0 becomes 0, which takes an instance out of a proxy's turn. */
    Target scaled(double scale) {
        return weight == 0 || scale == 1 ? this : new Target(host, port, (int) Math.max(1, Math.round(weight * scale)));
    }
}
