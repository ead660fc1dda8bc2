package io.serviceregistry.cli.definition;

import io.serviceregistry.checks.HttpProbeSpec;
import io.serviceregistry.checks.ProbeResult;
import io.serviceregistry.checks.ProbeTarget;
import io.serviceregistry.client.InstanceKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The kind of a health check and its target. Compared by value, so an unchanged check keeps running after a reload. */
public sealed interface CheckKind {
    /** A check that a TCP port accepts connections and, if {@code handshake} is true, completes a TLS handshake. */
    record Tcp(ProbeTarget target, boolean handshake) implements CheckKind {
        public Tcp(ProbeTarget target) {
            this(target, false);
        }
    }

    /** A check of the response to an HTTP request. */
    record Http(ProbeTarget target, HttpProbeSpec request) implements CheckKind {}

    /** A check that uses the gRPC health protocol. An empty service name means the whole server. */
    record Grpc(ProbeTarget target, String service) implements CheckKind {}

    /** A check of the exit code of a command. */
    record Command(List<String> arguments, Path folder) implements CheckKind {}

    /** A check that mirrors the health of another instance or, if the id is empty, of the healthiest instance of a service. */
    record Alias(InstanceKey aliased) implements CheckKind {}

    /** A check that mirrors the health of a Consul service or, if the id is empty, of a Consul node. An empty node is the agent's own. */
    record ConsulAlias(String node, String serviceId) implements CheckKind {}

    /** A check whose result is part of the definition, such as the result of a container's HEALTHCHECK. */
    record FixedResult(ProbeResult result) implements CheckKind {}

    /** A TTL check: the agent sends no probes, and the service must report its own status at least once per {@code ttl}. */
    record Ttl(Duration ttl) implements CheckKind {}
}
