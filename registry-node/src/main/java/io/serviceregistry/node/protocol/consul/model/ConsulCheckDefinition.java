package io.serviceregistry.node.protocol.consul.model;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.internal.ProbeSyntax;
import io.serviceregistry.internal.consul.ConsulCheckTarget;
import io.serviceregistry.internal.consul.ConsulCheckTiming;
import io.serviceregistry.internal.consul.ConsulProbe;
import io.serviceregistry.internal.consul.ConsulServiceDefinition;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.ProbeSpec;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definition and current result of a Consul health check.
 *
 * @param target the endpoint of the probe; empty if the check has no probe
 * @param ttlMillis the TTL of a TTL check; otherwise 0
 */
public record ConsulCheckDefinition(
        ConsulInstanceData.CheckLabel label,
        CheckStatus status,
        String output,
        @Nullable ProbeSpec probe,
        String target,
        long ttlMillis,
        long removeAfterMillis) {
    /** The registry's maximum removal delay, one week. */
    static final long MAX_REMOVE_AFTER_MILLIS = 604_800_000;

    private static final int MAX_OUTPUT_BYTES = 1_024;

    /** Parses a check that a Consul agent on the host {@code agent} would run. {@code id} and {@code name} are defaults. */
    public static ConsulCheckDefinition read(
            ConsulJsonObject check, String id, String name, String agent, boolean added) {
        for (String field : List.of("Script", "Args", "ScriptArgs", "DockerContainerID")) {
            if (check.has(field)) {
                throw ConsulApiException.invalid(
                        "Scripts are disabled on this agent: the registry runs no commands. Replace " + field
                                + " with TTL, HTTP, TCP or GRPC");
            }
        }
        List<String> types = Stream.of(ConsulInstanceData.CheckLabel.TTL, "http", "tcp", "grpc")
                .filter(kind ->
                        kind.equals(ConsulInstanceData.CheckLabel.TTL) ? check.millis("TTL") != 0 : check.has(kind))
                .toList();
        if (types.isEmpty() && check.has("TTL")) {
            throw ConsulApiException.invalid("Invalid check: TTL must be > 0 for TTL checks");
        }
        if (types.size() != 1) {
            throw ConsulApiException.invalid(
                    "Invalid check: one of TTL, HTTP, TCP and GRPC is expected; other kinds are not supported");
        }
        String type = types.get(0);
        ConsulProbe probed =
                type.equals(ConsulInstanceData.CheckLabel.TTL) ? null : ConsulProbe.read(type, check, agent);
        if (probed != null && !isValid(probed)) {
            throw ConsulProbe.invalidTarget(type, check);
        }
        long removeAfter = Math.min(MAX_REMOVE_AFTER_MILLIS, ConsulCheckTiming.deregisterAfterMillis(check));
        ConsulCheckDefinition definition = new ConsulCheckDefinition(
                new ConsulInstanceData.CheckLabel(
                        check.text("CheckID", check.text("ID", id)),
                        check.text("Name", name),
                        check.text("Notes"),
                        type,
                        added),
                status(check.text("Status", "critical")),
                "",
                probed == null ? null : toSpec(probed),
                probed == null ? "" : probed.target(),
                check.millis("TTL"),
                removeAfter);
        check.requireAllRead(Stream.concat(ConsulCheckTarget.OPTIONS.stream(), Stream.of("Token", "ServiceID"))
                .toArray(String[]::new));
        String idField =
                Stream.of("CheckID", "ID").filter(check::has).findFirst().orElse("Name");
        ConsulServiceDefinition.requirePathSafe(check, idField, definition.label.id());
        return definition;
    }

    private static boolean isValid(ConsulProbe probe) {
        String server = ProbeSyntax.withoutServerName(probe.target());
        return ParsedEndpoint.isValid(server)
                && ParsedEndpoint.of(server).host().equalsIgnoreCase(probe.host());
    }

    private static ProbeSpec toSpec(ConsulProbe probe) {
        return new ProbeSpec(
                ProbeSpec.Kind.valueOf(probe.type().toUpperCase(Locale.ROOT)),
                "",
                probe.path(),
                probe.method(),
                probe.headers(),
                probe.statuses(),
                "",
                probe.skipVerify(),
                probe.intervalMillis(),
                probe.timeoutMillis(),
                probe.successes(),
                probe.failures());
    }

    /** Parses a check of {@code catalog/register}, which only records a status and is never run. */
    public static ConsulCheckDefinition passive(ConsulJsonObject check) {
        String id = check.text("CheckID", check.text("Name"));
        if (id.isEmpty()) {
            throw ConsulApiException.invalid("Invalid check: set CheckID or Name");
        }
        String given = check.json("Definition");
        String definition =
                given.isEmpty() ? "" : CatalogCheckSecrets.hide(given).toString();
        return passive(
                new ConsulInstanceData.CheckLabel(
                        id, check.text("Name"), check.text("Notes"), "", true, 0, 0, definition),
                status(check.text("Status", "critical")),
                check.output());
    }

    public static ConsulCheckDefinition passive(
            ConsulInstanceData.CheckLabel label, CheckStatus status, String output) {
        return new ConsulCheckDefinition(label, status, truncate(output), null, "", 0, 0);
    }

    /** Returns the checks of a registered instance with their current results. */
    public static List<ConsulCheckDefinition> of(ConsulInstance listing) {
        return listing.document().checks().stream()
                .flatMap(label -> listing.findCheck(label).map(check -> of(listing, label, check)).stream())
                .toList();
    }

    private static ConsulCheckDefinition of(
            ConsulInstance listing, ConsulInstanceData.CheckLabel label, HealthCheck check) {
        ConsulInstance.CheckState result = listing.checkState(label, check);
        ProbeSpec probe = check.probe() == null ? null : check.probe().unconfined();
        String target = listing.spec().endpoints().stream()
                .filter(each -> probe != null && each.name().equals(probe.endpoint()))
                .findFirst()
                .map(Endpoint::uri)
                .orElse("");
        return new ConsulCheckDefinition(
                label.withTimer(0, 0),
                result.status(),
                result.output(),
                probe,
                target,
                label.type().equals(ConsulInstanceData.CheckLabel.TTL) && !label.hasTimer()
                        ? listing.spec().ttlMillis()
                        : label.ttlMillis(),
                check.removeAfterMillis());
    }

    /**
     * Returns this check with the status and output of the previous check of the same id and target, if any. As in Consul, redefining a
     * check keeps its result.
     */
    ConsulCheckDefinition withStatusFrom(List<ConsulCheckDefinition> previous) {
        return previous.stream()
                .filter(old ->
                        !label.type().isEmpty() && old.label.id().equals(label.id()) && old.target.equals(target))
                .findAny()
                .map(old -> new ConsulCheckDefinition(
                        label, old.status, old.output, probe, target, ttlMillis, removeAfterMillis))
                .orElse(this);
    }

    /** Returns this check without {@code DeregisterCriticalServiceAfter}, which Consul ignores for the checks of a node. */
    public ConsulCheckDefinition withoutRemoval() {
        return new ConsulCheckDefinition(label, status, output, probe, target, ttlMillis, 0);
    }

    ConsulCheckDefinition withTimerStart(long start) {
        return new ConsulCheckDefinition(
                label.withTimer(0, start), status, output, probe, target, ttlMillis, removeAfterMillis);
    }

    HealthCheck toCheck(String name, String endpoint) {
        ProbeSpec withEndpoint = probe == null
                ? null
                : new ProbeSpec(
                        probe.kind(),
                        endpoint,
                        probe.path(),
                        probe.method(),
                        probe.headers(),
                        probe.statuses(),
                        probe.bodyContains(),
                        probe.skipVerify(),
                        probe.intervalMillis(),
                        probe.timeoutMillis(),
                        probe.successes(),
                        probe.failures());
        return new HealthCheck(name, status, output, withEndpoint, removeAfterMillis, 0);
    }

    public static CheckStatus status(String statusName) {
        return Stream.of(CheckStatus.values())
                .filter(status -> ConsulInstance.statusName(status).equals(statusName))
                .findAny()
                .orElseThrow(() -> ConsulApiException.invalid("Invalid check status: "
                        + MessageEscaper.quote(statusName) + " (expected: passing, warning or critical)"));
    }

    /** Truncates a check's output to the size limit, as Consul does, so that a long note does not fail a heartbeat. */
    public static String truncate(String output) {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_OUTPUT_BYTES);
        UTF_8.newEncoder().encode(CharBuffer.wrap(output), bytes, true);
        return new String(bytes.array(), 0, bytes.position(), UTF_8);
    }
}
