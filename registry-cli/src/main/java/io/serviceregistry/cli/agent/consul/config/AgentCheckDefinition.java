package io.serviceregistry.cli.agent.consul.config;

import io.serviceregistry.checks.ProbeSchedule;
import io.serviceregistry.cli.agent.definition.CheckKind;
import io.serviceregistry.cli.agent.definition.DefinitionException;
import io.serviceregistry.cli.agent.definition.YamlValue;
import io.serviceregistry.client.CheckStatus;
import java.time.Duration;
import java.util.Locale;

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
    // Consul's minimums and defaults.
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final Duration MIN_DEREGISTER_AFTER = Duration.ofMinutes(1);
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration DEFAULT_SCRIPT_TIMEOUT = Duration.ofSeconds(30);

    /** The numbers of consecutive results after which a check becomes passing, warning and critical. */
    public record Thresholds(int successes, int failuresBeforeWarning, int failuresBeforeCritical) {}

    /** Reads a check that is defined outside a service, or throws a {@link DefinitionException}. */
    public static AgentCheckDefinition read(ConsulFields check) {
        String name = check.text("name");
        if (name.isEmpty() && check.text("id", "check_id").isEmpty()) {
            throw check.error("Missing check name");
        }
        return read(check, name, name, check.text("service_id"));
    }

    /** Reads a check of the given service, or of the node if {@code serviceId} is empty. */
    public static AgentCheckDefinition read(
            ConsulFields check, String defaultId, String defaultName, String serviceId) {
        CheckKind kind = ConsulCheckKindReader.read(check);
        Duration interval = check.duration("interval");
        if (interval.isZero() && !(kind instanceof CheckKind.Ttl || kind instanceof CheckKind.ConsulAlias)) {
            throw check.error("Invalid check: Interval must be > 0 for Script, HTTP, TCP or gRPC checks");
        }
        Duration timeout = check.duration("timeout");
        if (timeout.isZero()) {
            timeout = kind instanceof CheckKind.Command ? DEFAULT_SCRIPT_TIMEOUT : DEFAULT_TIMEOUT;
        }
        int failures = check.number("failures_before_critical", 0);
        int beforeWarning = check.number("failures_before_warning", 0);
        Duration deregisterAfter = check.duration("deregister_critical_service_after");
        AgentCheckDefinition definition = new AgentCheckDefinition(
                check.find("id", "check_id").map(YamlValue::text).orElse(defaultId),
                check.find("name").map(YamlValue::text).orElse(defaultName),
                check.text("notes"),
                serviceId,
                kind,
                new ProbeSchedule(atLeast(MIN_INTERVAL, interval), timeout, 1, 1),
                new Thresholds(
                        check.number("success_before_passing", 0),
                        beforeWarning == 0 ? failures : beforeWarning,
                        failures),
                check.find("status").map(YamlValue::status).orElse(CheckStatus.CRITICAL),
                deregisterAfter.isZero() ? Duration.ZERO : atLeast(MIN_DEREGISTER_AFTER, deregisterAfter),
                check.text("token"),
                check.toJson());
        // As in Consul, the options of another kind of check have no effect.
        check.rejectUnread(
                "service_id",
                "shell",
                "output_max_size",
                "method",
                "header",
                "body",
                "disable_redirects",
                "tls_skip_verify",
                "tls_server_name",
                "grpc_use_tls");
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

    private static Duration atLeast(Duration min, Duration duration) {
        return duration.compareTo(min) < 0 ? min : duration;
    }

    /** Returns a description that omits the token and the headers. */
    @Override
    public String toString() {
        return "check " + id;
    }
}
