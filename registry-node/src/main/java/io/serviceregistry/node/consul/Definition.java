package io.serviceregistry.node.consul;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.Endpoint;
import io.serviceregistry.node.core.model.Probe;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The definition and current result of a Consul health check.
 *
 * @param target {@code scheme://host:port} of the probe; empty if the check has no probe
 * @param ttlMillis the TTL of a TTL check; otherwise 0
 */
record Definition(
        Document.Label label,
        CheckStatus status,
        String output,
        @Nullable Probe probe,
        String target,
        long ttlMillis,
        long removeAfterMillis) {
    /**
     * Consul's documented minimum of {@code DeregisterCriticalServiceAfter}. A check starts as critical, and its service needs time to
     * start.
     */
    private static final long MIN_REMOVE_AFTER_MILLIS = 60_000;

    /** The registry's maximum removal delay, one week. */
    private static final long MAX_REMOVE_AFTER_MILLIS = 604_800_000;

    private static final int MAX_OUTPUT_BYTES = 1_024;

    /** Parses a check that a Consul agent on the host {@code agent} would run. {@code id} and {@code name} are defaults. */
    static Definition read(Fields check, String id, String name, String agent, boolean added) {
        if (Stream.of("Script", "Args", "ScriptArgs", "DockerContainerID").anyMatch(check::has)) {
            throw Refusal.invalid("Scripts are disabled on this agent: the registry runs no commands");
        }
        List<String> types = Stream.of(Document.Label.TTL, "http", "tcp", "grpc")
                .filter(check::has)
                .toList();
        if (types.size() != 1) {
            throw Refusal.invalid(
                    "Invalid check: one of TTL, HTTP, TCP and GRPC is expected; other kinds are not supported");
        }
        String type = types.get(0);
        Probed probed = type.equals(Document.Label.TTL) ? null : Probed.read(type, check, agent);
        if (probed == null && check.millis("TTL") == 0) {
            throw Refusal.invalid("Invalid check: TTL must be > 0 for TTL checks");
        }
        long removeAfter = Math.min(MAX_REMOVE_AFTER_MILLIS, check.millis("DeregisterCriticalServiceAfter"));
        Definition definition = new Definition(
                new Document.Label(
                        check.text("CheckID", check.text("ID", id)),
                        check.text("Name", name),
                        check.text("Notes"),
                        type,
                        added),
                status(check.text("Status", "critical")),
                "",
                probed == null ? null : probed.probe(),
                probed == null ? "" : probed.target(),
                check.millis("TTL"),
                removeAfter == 0 ? 0 : Math.max(MIN_REMOVE_AFTER_MILLIS, removeAfter));
        check.requireAllRead(
                "Timeout",
                "TLSSkipVerify",
                "GRPCUseTLS",
                "Shell",
                "OutputMaxSize",
                "DisableRedirects",
                "Token",
                "ServiceID");
        Registration.requireFitForAPath("ID", definition.label.id());
        return definition;
    }

    /** Parses a check of {@code catalog/register}, which only records a status and is never run. */
    static Definition stated(Fields check) {
        String id = check.text("CheckID", check.text("Name"));
        if (id.isEmpty() || check.text("ServiceID").isEmpty()) {
            throw Refusal.invalid("Invalid check: CheckID and ServiceID are expected; node checks are not supported");
        }
        return stated(
                new Document.Label(id, check.text("Name"), check.text("Notes"), "", true),
                status(check.text("Status", "critical")),
                check.text("Output"));
    }

    static Definition stated(Document.Label label, CheckStatus status, String output) {
        return new Definition(label, status, shortened(output), null, "", 0, 0);
    }

    /** Returns the checks of a registered instance with their current results. */
    static List<Definition> of(Listing listing) {
        return listing.document().checks().stream()
                .flatMap(label -> listing.findCheck(label).map(check -> of(listing, label, check)).stream())
                .toList();
    }

    private static Definition of(Listing listing, Document.Label label, Check check) {
        Listing.Shown shown = listing.shown(label, check);
        Probe probe = check.probe();
        String target = listing.spec().endpoints().stream()
                .filter(each -> probe != null && each.name().equals(probe.endpoint()))
                .findFirst()
                .map(Endpoint::uri)
                .orElse("");
        return new Definition(
                label,
                shown.status(),
                shown.output(),
                probe,
                target,
                label.type().equals(Document.Label.TTL) && !label.hasTimer()
                        ? listing.spec().ttlMillis()
                        : label.ttlMillis(),
                check.removeAfterMillis());
    }

    /**
     * Returns this check with the status and output of the previous check of the same id and target, if any. As in Consul, redefining a
     * check keeps its result.
     */
    Definition after(List<Definition> former) {
        return former.stream()
                .filter(old ->
                        !label.type().isEmpty() && old.label.id().equals(label.id()) && old.target.equals(target))
                .findAny()
                .map(old -> new Definition(label, old.status, old.output, probe, target, ttlMillis, removeAfterMillis))
                .orElse(this);
    }

    Check toCheck(String name, String endpoint) {
        Probe aimed = probe == null
                ? null
                : new Probe(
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
        return new Check(name, status, output, aimed, removeAfterMillis, 0);
    }

    static CheckStatus status(String word) {
        return Stream.of(CheckStatus.values())
                .filter(status -> Listing.word(status).equals(word))
                .findAny()
                .orElseThrow(() -> Refusal.invalid(
                        "Invalid check status: " + Quoted.of(word) + " (expected: passing, warning or critical)"));
    }

    /** Truncates a check's output to the size limit, as Consul does, so that a long note does not fail a heartbeat. */
    static String shortened(String output) {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_OUTPUT_BYTES);
        UTF_8.newEncoder().encode(CharBuffer.wrap(output), bytes, true);
        return new String(bytes.array(), 0, bytes.position(), UTF_8);
    }
}
