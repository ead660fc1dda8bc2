package io.serviceregistry.node.consul;

import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.model.Check;
import io.serviceregistry.node.core.model.CheckStatus;
import io.serviceregistry.node.core.model.InstanceKey;
import io.serviceregistry.node.core.model.InstanceSpec;
import io.serviceregistry.node.core.model.InstanceView;
import io.serviceregistry.node.core.model.Status;
import io.serviceregistry.node.core.model.StatusOverride;
import io.serviceregistry.node.service.EndpointUri;
import io.serviceregistry.node.service.InstanceUpdate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A registry instance as the Consul API presents it, regardless of the protocol through which it was registered. */
record Listing(InstanceView view, Document document) {
    static final String SERVICE_MAINTENANCE = "_service_maintenance:";
    static final String NODE_MAINTENANCE = "_node_maintenance";
    static final String MAINTENANCE = "maintenance";
    static final String TTL_EXPIRED = "TTL expired";

    /** A health check with its current status and output. */
    record Shown(Document.Label label, CheckStatus status, String output) {}

    static Listing of(InstanceView view) {
        return new Listing(view, Document.of(view.instance().spec()));
    }

    InstanceSpec spec() {
        return view.instance().spec();
    }

    InstanceKey key() {
        return spec().key();
    }

    long leaseId() {
        return view.instance().leaseId();
    }

    /** Returns the service name as Consul clients see it, without the registry's escapes. */
    String name() {
        return ServiceNames.toConsul(key().service().service());
    }

    String node() {
        return document.node().name();
    }

    String id() {
        return document.service().id();
    }

    boolean isOfThisDoor() {
        return spec().origin().door().equals(Document.DOOR);
    }

    boolean isGuest() {
        return document.node().guest();
    }

    /** Throws if the bridge copied this instance from Consul, because the bridge would revert any change. */
    void requireOriginal() {
        if (document.copied()) {
            throw Refusal.invalid("The service " + Quoted.of(id()) + " is registered in Consul: change it there");
        }
    }

    /** Returns the metadata as it was registered, including the entries that did not fit into the instance's metadata. */
    SortedMap<String, String> registeredMeta() {
        SortedMap<String, String> meta = new TreeMap<>(document.extraMeta());
        meta.putAll(spec().metadata());
        return meta;
    }

    /** Returns the {@code Meta} field, with the {@code zone} and {@code secure} entries from which Spring reads the zone and scheme. */
    SortedMap<String, String> meta() {
        SortedMap<String, String> meta = registeredMeta();
        if (!spec().zone().isEmpty()) {
            meta.putIfAbsent("zone", spec().zone());
        }
        if (!spec().endpoints().isEmpty()
                && EndpointUri.of(spec().endpoints().get(0).uri()).scheme().equals("https")) {
            meta.putIfAbsent("secure", "true");
        }
        return meta;
    }

    /**
     * Returns the maintenance reasons. The instance's status decides whether it is in maintenance, because another protocol may have
     * changed the status after the reasons were stored.
     */
    Document.Maintenance maintenance() {
        if (!isAway(spec().status())) {
            return Document.Maintenance.NONE;
        }
        return document.maintenance().equals(Document.Maintenance.NONE)
                ? new Document.Maintenance(word(spec().status()), "")
                : document.maintenance();
    }

    /** Returns the registry check for a Consul check, or empty if it was removed through another protocol. */
    Optional<Check> findCheck(Document.Label label) {
        int position = document.checks().indexOf(label);
        return spec().checks().stream()
                .filter(check -> position >= 0 && check.name().equals(label.key(position)))
                .findAny();
    }

    /**
     * Returns the checks to present to Consul clients. There is at least one, as fabio requires, and their worst status matches the
     * instance's status in the other protocols.
     */
    List<Shown> checks() {
        List<Shown> checks = new ArrayList<>();
        for (Document.Label label : document.checks()) {
            findCheck(label).ifPresent(check -> checks.add(shown(label, check)));
        }
        Shown whole = whole(checks.isEmpty() ? "service:" + id() : "service:" + id() + ":status");
        if (checks.isEmpty() || whole.status().compareTo(worst(checks)) > 0) {
            checks.add(whole);
        }
        StatusOverride override = view.override();
        String reason = override == null ? maintenance().ofService() : override.reason();
        if (override != null || !reason.isEmpty()) {
            checks.add(away(SERVICE_MAINTENANCE + id(), "Service Maintenance Mode", reason));
        }
        if (!maintenance().ofNode().isEmpty()) {
            // Clients apply a node check to all services of the node, so a registrant without the permission for the
            // node gets a service check instead.
            checks.add(away(
                    isGuest() ? NODE_MAINTENANCE + ':' + id() : NODE_MAINTENANCE,
                    "Node Maintenance Mode",
                    maintenance().ofNode()));
        }
        return checks;
    }

    CheckStatus status() {
        return worst(checks());
    }

    Shown shown(Document.Label label, Check check) {
        return label.type().equals(Document.Label.TTL) && !label.hasTimer() && isExpired()
                ? expired(label)
                : new Shown(label, check.status(), check.output());
    }

    /**
     * Returns the update that sets the result of a TTL check with its own timer and restarts the timer. The update is conditional on the
     * instance's current revision.
     */
    InstanceUpdate reported(Document.Label label, CheckStatus status, String output) {
        String name = label.key(document.checks().indexOf(label));
        List<Check> checks = spec().checks().stream()
                .map(check -> check.name().equals(name) ? check.reported(status, output, Check.UNDATED) : check)
                .toList();
        return new InstanceUpdate(
                key(),
                leaseId(),
                view.instance().modifiedRevision(),
                null,
                null,
                checks,
                null,
                document.afterBeat(label).toOrigin());
    }

    static String word(Enum<?> status) {
        return status.name().toLowerCase(Locale.ROOT);
    }

    private Shown whole(String checkId) {
        Document.Label label = new Document.Label(
                checkId,
                "Service '" + name() + "' check",
                "",
                spec().ttlMillis() == InstanceSpec.NO_TTL ? "" : Document.Label.TTL,
                false);
        if (isExpired()) {
            return expired(label);
        }
        if (spec().status() != Status.UP && !isAway(spec().status())) {
            return new Shown(label, CheckStatus.CRITICAL, word(spec().status()));
        }
        return spec().checks().stream()
                .max(Comparator.comparing(Check::status))
                .map(check -> shown(label, check))
                .orElse(new Shown(label, CheckStatus.PASSING, ""));
    }

    private boolean isExpired() {
        return view.instance().lapsed() && !view.held();
    }

    private static boolean isAway(Status status) {
        return status == Status.OUT_OF_SERVICE || status == Status.DRAINING;
    }

    private static Shown expired(Document.Label label) {
        return new Shown(label, CheckStatus.CRITICAL, TTL_EXPIRED);
    }

    private static Shown away(String id, String name, String reason) {
        return new Shown(new Document.Label(id, name, reason, MAINTENANCE, false), CheckStatus.CRITICAL, "");
    }

    private static CheckStatus worst(List<Shown> checks) {
        return checks.stream().map(Shown::status).max(Comparator.naturalOrder()).orElse(CheckStatus.PASSING);
    }
}
