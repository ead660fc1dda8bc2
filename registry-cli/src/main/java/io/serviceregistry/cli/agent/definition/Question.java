package io.serviceregistry.cli.agent.definition;

import io.serviceregistry.checks.Finding;
import io.serviceregistry.checks.HttpQuestion;
import io.serviceregistry.checks.Target;
import io.serviceregistry.client.InstanceKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** What a check asks, and whom. Values: after a reload, an equal check runs on undisturbed. */
public sealed interface Question {
    /** Whether a port accepts. */
    record Tcp(Target target) implements Question {}

    /** What a server answers. */
    record Http(Target target, HttpQuestion request) implements Question {}

    /** The health protocol of gRPC; an empty service is the whole server. */
    record Grpc(Target target, String service) implements Question {}

    /** How a program ends. */
    record Command(List<String> words, Path folder) implements Question {}

    /** How another instance is; with an empty id, the best of its service. */
    record Alias(InstanceKey other) implements Question {}

    /** A result that is part of the definition, such as that of a container's HEALTHCHECK. */
    record Known(Finding result) implements Question {}

    /** Nothing is asked: the service reports, at least so often. */
    record Reported(Duration ttl) implements Question {}
}
