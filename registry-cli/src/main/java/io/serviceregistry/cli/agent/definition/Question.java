package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.HttpQuestion;
import io.serviceregistry.checks.Target;
import io.serviceregistry.client.InstanceKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The kind of a health check and its target. Compared by value, so an unchanged check keeps running after a reload. */
public sealed interface Question {
    /** A check that a TCP port accepts connections. */
    record Tcp(Target target) implements Question {}

    /** A check of the response to an HTTP request. */
    record Http(Target target, HttpQuestion request) implements Question {}

    /** A check that uses the gRPC health protocol. An empty service name means the whole server. */
    record Grpc(Target target, String service) implements Question {}

    /** A check of the exit code of a command. */
    record Command(List<String> words, Path folder) implements Question {}

    /** A check that mirrors the health of another instance or, if the id is empty, of the healthiest instance of a service. */
    record Alias(InstanceKey other) implements Question {}

    /** A check whose result is part of the definition, such as the result of a container's HEALTHCHECK. */
    record Known(Finding result) implements Question {}

    /** A TTL check: the agent sends no probes, and the service must report its own status at least once per {@code ttl}. */
    record Reported(Duration ttl) implements Question {}
}
