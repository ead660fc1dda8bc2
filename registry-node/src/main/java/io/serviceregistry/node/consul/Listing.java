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

/** An instance of any door, as Consul's clients see it. */
record Listing(InstanceView view, Document document) {
    static final String SERVICE_MAINTENANCE = "_service_maintenance:";
    static final String NODE_MAINTENANCE = "_node_maintenance";
    static final String MAINTENANCE = "maintenance";
    static final String TTL_EXPIRED = "TTL expired";

    /** A check and how it stands. */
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

    /** The name of the service as Consul's clients write it. */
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

    /** The bridge would undo a change of its copy. */
    void requireOriginal() {
        if (document.copied()) {
            throw Refusal.invalid("The service " + Quoted.of(id()) + " is registered in Consul: change it there");
        }
    }

    /** The metadata of the instance, with the entries that did not fit into it. */
    SortedMap<String, String> registeredMeta() {
        SortedMap<String, String> meta = new TreeMap<>(document.extraMeta());
        meta.putAll(spec().metadata());
        return meta;
    }

    /** Spring reads the zone and the scheme from here. */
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

    /** The status decides: another door may have changed it since the reasons were given. */
    Document.Maintenance maintenance() {
        if (!isAway(spec().status())) {
            return Document.Maintenance.NONE;
        }
        return document.maintenance().equals(Document.Maintenance.NONE)
                ? new Document.Maintenance(word(spec().status()), "")
                : document.maintenance();
    }

    /** The check behind a label, unless another door has taken it away. */
    Optional<Check> findCheck(Document.Label label) {
        int position = document.checks().indexOf(label);
        return spec().checks().stream()
                .filter(check -> position >= 0 && check.name().equals(label.key(position)))
                .findAny();
    }

    /** At least one, as fabio demands. The worst of them says what every other door says of the instance. */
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
            // Clients apply a check of the node to all its services, so a guest's is one of its own service.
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

    /** Returns the update that sets the result of a check with a timer and restarts the timer, unless the instance has changed. */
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
