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
 * A check as its owner defines it.
 *
 * @param target {@code scheme://host:port} of the probe; empty without one
 * @param ttlMillis 0 unless it is a TTL check
 */
record Definition(
        Document.Label label,
        CheckStatus status,
        String output,
        @Nullable Probe probe,
        String target,
        long ttlMillis,
        long removeAfterMillis) {
    /** Consul's documented minimum. A check begins critical, and its service needs time to start. */
    private static final long MIN_REMOVE_AFTER_MILLIS = 60_000;

    /** The registry's longest, a week. */
    private static final long MAX_REMOVE_AFTER_MILLIS = 604_800_000;

    private static final int MAX_OUTPUT_BYTES = 1_024;

    /** One that an agent would run on the host {@code agent}; {@code id} and {@code name} hold unless it has its own. */
    static Definition read(Fields check, String id, String name, String agent, boolean added) {
        if (Stream.of("Script", "Args", "ScriptArgs", "DockerContainerID").anyMatch(check::has)) {
            throw Refusal.invalid("Scripts are disabled on this agent: the registry runs no commands");
        }
        List<String> types = Stream.of(Document.Label.TTL, "http", "tcp", "grpc")
                .filter(check::has)
                .toList();
        if (types.size() != 1) {
            throw Refusal.invalid(
                    "Invalid check: one of TTL, HTTP, TCP and GRPC is expected; other kinds are not served");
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

    /** One of the catalog, which nobody runs. */
    static Definition stated(Fields check) {
        String id = check.text("CheckID", check.text("Name"));
        if (id.isEmpty() || check.text("ServiceID").isEmpty()) {
            throw Refusal.invalid("Invalid check: CheckID and ServiceID are expected; checks of nodes are not served");
        }
        return stated(
                new Document.Label(id, check.text("Name"), check.text("Notes"), "", true),
                status(check.text("Status", "critical")),
                check.text("Output"));
    }

    static Definition stated(Document.Label label, CheckStatus status, String output) {
        return new Definition(label, status, shortened(output), null, "", 0, 0);
    }

    /** Those that an instance has, as they stand. */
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

    /** As in Consul, a check that is defined again stands as it stood. */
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

    /** Consul cuts a long output too: a heartbeat must not fail for its note. */
    static String shortened(String output) {
        ByteBuffer bytes = ByteBuffer.allocate(MAX_OUTPUT_BYTES);
        UTF_8.newEncoder().encode(CharBuffer.wrap(output), bytes, true);
        return new String(bytes.array(), 0, bytes.position(), UTF_8);
    }
}
