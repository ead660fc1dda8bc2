package io.serviceregistry.node.dns;

import io.serviceregistry.node.consul.Weights;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.service.EndpointUri;
import java.util.Optional;

/** The host, port and weight of an instance in an SRV record. */
record Target(Host host, int port, int weight) {
    static final int MAX_WEIGHT = 0xFFFF;

    /** Returns the target for the endpoint named "ip", where the Eureka API stores the IP address, or else for the first endpoint. */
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

    /** Returns this target with a scaled weight. A positive weight never becomes 0, which would take it out of a proxy's rotation. */
    Target scaled(double scale) {
        return weight == 0 || scale == 1 ? this : new Target(host, port, (int) Math.max(1, Math.round(weight * scale)));
    }
}
