package io.serviceregistry.cli.agent.consul.config;

import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.cli.definition.CheckKind;
import io.serviceregistry.cli.definition.DefinitionException;
import io.serviceregistry.cli.definition.YamlValue;
import io.serviceregistry.client.CheckStatus;
import io.serviceregistry.internal.consul.ConsulCheckTarget;
import io.serviceregistry.internal.consul.ConsulCheckTiming;
import java.time.Duration;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * A Consul health check of the agent, as a file or a request defines it.
 *
 * @param serviceId the service of the check, or empty for a check of the node
 * @param schedule the interval and timeout; its own thresholds are 1, because {@code thresholds} apply instead
 * @param deregisterAfter how long the check may be critical before its service is deregistered; zero for no limit
 * @param token the token of the definition, or empty
 * @param json the fields of the definition, from which it can be read again
 */
public record AgentCheckDefinition(
        String id,
        String name,
        String notes,
        String serviceId,
        CheckKind kind,
        ProbeSchedule schedule,
        Thresholds thresholds,
        CheckStatus initial,
        Duration deregisterAfter,
        String token,
        String json) {
    /** The numbers of consecutive results after which a check becomes passing, warning and critical. */
    public record Thresholds(int successes, int failuresBeforeWarning, int failuresBeforeCritical) {}

    /** Reads a check that is defined outside a service, or throws a {@link DefinitionException}. */
    public static AgentCheckDefinition read(ConsulFields check) {
        String name = check.text("name");
        if (name.isEmpty() && check.find("id", "check_id").isEmpty()) {
            throw check.error("Missing check name");
        }
        return read(check, name, name, check.text("service_id"));
    }

    /** Reads a check of the given service, or of the node if {@code serviceId} is empty. */
    public static AgentCheckDefinition read(
            ConsulFields check, String defaultId, String defaultName, String serviceId) {
        CheckKind kind = ConsulCheckKindReader.read(check);
        if (check.millis("interval") == 0
                && !(kind instanceof CheckKind.Ttl || kind instanceof CheckKind.ConsulAlias)) {
            throw check.error("Invalid check: Interval must be > 0 for Script, HTTP, TCP or gRPC checks");
        }
        ConsulCheckTiming timing = ConsulCheckTiming.read(check, kind instanceof CheckKind.Command);
        int beforeWarning = check.number("failures_before_warning", 0);
        AgentCheckDefinition definition = new AgentCheckDefinition(
                check.find("id", "check_id").map(YamlValue::text).orElse(defaultId),
                check.text("name", defaultName),
                check.text("notes"),
                serviceId,
                kind,
                new ProbeSchedule(
                        Duration.ofMillis(timing.intervalMillis()), Duration.ofMillis(timing.timeoutMillis()), 1, 1),
                new Thresholds(
                        timing.successes(), beforeWarning == 0 ? timing.failures() : beforeWarning, timing.failures()),
                check.find("status").map(YamlValue::status).orElse(CheckStatus.CRITICAL),
                Duration.ofMillis(ConsulCheckTiming.deregisterAfterMillis(check)),
                check.text("token"),
                check.toJson());
        check.rejectUnread(Stream.concat(ConsulCheckTarget.OPTIONS.stream(), Stream.of("service_id"))
                .toArray(String[]::new));
        return definition;
    }

    public boolean isScript() {
        return kind instanceof CheckKind.Command;
    }

    /** Returns the {@code Type} that Consul reports for this check. */
    public String type() {
        if (kind instanceof CheckKind.ConsulAlias) {
            return "alias";
        }
        return isScript() ? "script" : kind.getClass().getSimpleName().toLowerCase(Locale.ROOT);
    }

    /** Returns a description that omits the token and the headers. */
    @Override
    public String toString() {
        return "check " + id;
    }
}
