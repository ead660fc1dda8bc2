package io.serviceregistry.node.protocol.dns.wire;

import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import io.serviceregistry.node.protocol.common.WeightUnit;
import java.util.Optional;

/** The host, port and weight of an instance in an SRV record. */
public record SrvTarget(DnsHost host, int port, int weight) {
    public static final int MAX_WEIGHT = 0xFFFF;

    /** Returns the target for the endpoint named "ip", where the Eureka API stores the IP address, or else for the first endpoint. */
    public static Optional<SrvTarget> of(InstanceSpec spec) {
        if (spec.endpoints().isEmpty()) {
            return Optional.empty();
        }
        Endpoint endpoint = spec.endpoints().stream()
                .filter(each -> each.name().equals("ip"))
                .findFirst()
                .orElse(spec.endpoints().get(0));
        ParsedEndpoint uri = ParsedEndpoint.of(endpoint.uri());
        return DnsHost.of(uri.host())
                .map(host -> new SrvTarget(host, uri.port(), ConsulOriginFields.effectiveWeight(spec)));
    }

    /** Returns this target with its weight in a {@link WeightUnit}. */
    public SrvTarget inUnit(int unit) {
        return unit == 1 ? this : new SrvTarget(host, port, WeightUnit.convert(weight, unit));
    }

    /** Returns this target with a scaled weight. A positive weight never becomes 0, which would take it out of a proxy's rotation. */
    public SrvTarget scaled(double scale) {
        return weight == 0 || scale == 1
                ? this
                : new SrvTarget(host, port, (int) Math.max(1, Math.round(weight * scale)));
    }
}
