package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.api.validation.DerivedMetadata;
import io.serviceregistry.node.api.validation.ParsedEndpoint;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.HealthCheck;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A registry instance as the Consul API presents it, regardless of the protocol through which it was registered.
 *
 * @param storedNode the instance's Consul node, or null if the node is not stored or the instance does not {@linkplain #followsNode follow} it
 */
public record ConsulInstance(
        InstanceView view,
        ConsulInstanceData document,
        @Nullable StoredConsulNode storedNode) {

    /** Orders instances by how far they are trusted to describe their Consul node, the most trusted last. */
    public static final Comparator<ConsulInstance> BY_TRUST = Comparator.comparing(ConsulInstance::isConsulRegistered)
            .thenComparing(listing -> !listing.isGuest())
            .thenComparing(listing ->
                    listing.isNodeRecord() == (listing.storedNode != null && listing.storedNode.isDefined()));

    public static final String SERVICE_MAINTENANCE = "_service_maintenance:";
    public static final String NODE_MAINTENANCE = "_node_maintenance";
    public static final String MAINTENANCE = "maintenance";
    public static final String TTL_EXPIRED = "TTL expired";
    private static final String UNMONITORED = "The agent does not know this service, or may not report its checks";

    /** A health check with its current status and output. {@code ofNode} is true if it belongs to the node and not to a service. */
    public record CheckState(ConsulInstanceData.CheckLabel label, CheckStatus status, String output, boolean ofNode) {

        CheckState(ConsulInstanceData.CheckLabel label, CheckStatus status, String output) {
            this(label, status, output, false);
        }
    }

    /** Returns an instance without its stored node. */
    public static ConsulInstance of(InstanceView view) {
        return new ConsulInstance(view, ConsulInstanceData.of(view.instance().spec()), null);
    }

    public InstanceSpec spec() {
        return view.instance().spec();
    }

    public InstanceKey key() {
        return spec().key();
    }

    public long leaseId() {
        return view.instance().leaseId();
    }

    /** Returns the service name as Consul clients see it, without the registry's escapes. */
    public String name() {
        return ConsulServiceNames.toConsul(key().service().service());
    }

    public String node() {
        return document.node().name();
    }

    public String id() {
        return document.service().id();
    }

    /** Returns the tags as they were registered, without those that the registry withholds. */
    public List<String> tags() {
        List<String> registered = document.service().tags();
        List<String> withheld = spec().exclusive().withheld();
        return withheld.isEmpty()
                ? registered
                : registered.stream().filter(tag -> !withheld.contains(tag)).toList();
    }

    public boolean isConsulRegistered() {
        return spec().origin().protocol().equals(ConsulInstanceData.PROTOCOL);
    }

    public boolean isGuest() {
        return document.node().guest();
    }

    /** Returns true if the state of the Consul node applies to this instance. It does not if another protocol or the bridge manages it. */
    public boolean followsNode() {
        return isConsulRegistered() && !document.copied();
    }

    /** Returns true if this instance is not a service, but stores its node. */
    public boolean isNodeRecord() {
        return storedNode != null && storedNode.record().key().equals(key());
    }

    /** Returns the fields of the Consul node. The address is always the one on which the instance's endpoint is based. */
    public ConsulInstanceData.Node nodeData() {
        return storedNode != null && storedNode.isDefined()
                ? storedNode.data().withAddress(document.node().address())
                : document.node();
    }

    /** Throws if the bridge copied this instance from Consul, because the bridge would revert any change. */
    public void requireNotCopied() {
        if (document.copied()) {
            throw ConsulApiException.invalid(
                    "The service " + MessageEscaper.quote(id()) + " is registered in Consul: change it there");
        }
    }

    /** Returns the metadata as it was registered, including the entries that did not fit into the instance's metadata. */
    SortedMap<String, String> registeredMeta() {
        SortedMap<String, String> meta = new TreeMap<>(document.extraMeta());
        meta.putAll(spec().metadata());
        return meta;
    }

    /** Returns the {@code Meta} field, with the {@code zone} and {@code secure} entries from which Spring reads the zone and scheme. */
    public SortedMap<String, String> meta() {
        SortedMap<String, String> meta = registeredMeta();
        if (!isConsulRegistered()) {
            // Consul allows no dots in keys, and Spring Boot Admin accepts hyphens instead.
            DerivedMetadata.forEach(spec(), (key, value) -> meta.putIfAbsent(key.replace('.', '-'), value));
        }
        if (!spec().zone().isEmpty()) {
            meta.putIfAbsent("zone", spec().zone());
        }
        if (!spec().endpoints().isEmpty()
                && ParsedEndpoint.of(spec().endpoints().get(0).uri()).scheme().equals("https")) {
            meta.putIfAbsent("secure", "true");
        }
        return meta;
    }

    /**
     * Returns the maintenance reasons. The instance's status decides whether it is in maintenance, because another protocol may have
     * changed the status after the reasons were stored.
     */
    public ConsulInstanceData.Maintenance maintenance() {
        if (!isMaintenance(spec().status())) {
            return ConsulInstanceData.Maintenance.NONE;
        }
        return document.maintenance().equals(ConsulInstanceData.Maintenance.NONE)
                ? new ConsulInstanceData.Maintenance(statusName(spec().status()), "")
                : document.maintenance();
    }

    /** Returns the registry check for a Consul check, or empty if it was removed through another protocol. */
    public Optional<HealthCheck> findCheck(ConsulInstanceData.CheckLabel label) {
        int position = document.checks().indexOf(label);
        return spec().checks().stream()
                .filter(check -> position >= 0 && check.name().equals(label.key(position)))
                .findAny();
    }

    /** Returns the checks of the node and then those of the service. Their worst status matches the status in the other protocols. */
    public List<CheckState> checks() {
        List<CheckState> checks = new ArrayList<>(storedNode == null ? List.of() : storedNode.checks());
        if (!isNodeRecord()) {
            addDerivedNodeChecks(checks);
        }
        checks.sort(Comparator.comparing(check -> check.label().id()));
        if (!isNodeRecord()) {
            checks.addAll(serviceChecks());
        }
        return checks;
    }

    /** Adds the node checks that follow from this service, unless the stored node has them. */
    private void addDerivedNodeChecks(List<CheckState> checks) {
        if (!document.copied() && !document.node().external() && !hasCheck(checks, StoredConsulNode.SERF_HEALTH)) {
            checks.add(StoredConsulNode.ALIVE);
        }
        String reason = maintenance().ofNode();
        if (!reason.isEmpty() && !hasCheck(checks, NODE_MAINTENANCE)) {
            // Clients apply a node check to all services of the node, so a registrant without the permission for the
            // node gets a service check instead.
            checks.add(
                    isGuest()
                            ? maintenanceCheck(NODE_MAINTENANCE + ':' + id(), "Node Maintenance Mode", reason, false)
                            : nodeMaintenanceCheck(reason));
        }
    }

    /** Returns the checks of the service. An instance of another protocol has at least one, without which fabio would not route to it. */
    List<CheckState> serviceChecks() {
        List<CheckState> checks = new ArrayList<>();
        for (ConsulInstanceData.CheckLabel label : document.checks()) {
            findCheck(label).ifPresent(check -> checks.add(checkState(label, check)));
        }
        CheckState overall = overallCheck(checks.isEmpty() ? "service:" + id() : "service:" + id() + ":status");
        if (!isConsulRegistered() || overall.status().compareTo(worst(checks)) > 0) {
            checks.add(overall);
        }
        StatusOverride override = view.override();
        String reason = override == null ? maintenance().ofService() : override.reason();
        if (override != null || !reason.isEmpty()) {
            checks.add(maintenanceCheck(SERVICE_MAINTENANCE + id(), "Service Maintenance Mode", reason, false));
        }
        return checks;
    }

    public CheckStatus status() {
        return worst(checks());
    }

    CheckState checkState(ConsulInstanceData.CheckLabel label, HealthCheck check) {
        return label.type().equals(ConsulInstanceData.CheckLabel.TTL) && !label.hasTimer() && isExpired()
                ? expired(label)
                : new CheckState(label, check.status(), check.output());
    }

    /**
     * Returns a number that changes whenever the timer of a TTL check restarts, and only then: the revision before the restart, or the
     * negated id of the lease with which the check was first registered.
     */
    public long timerStart(ConsulInstanceData.CheckLabel label) {
        return label.beats() == 0 ? -leaseId() : label.beats();
    }

    long nextTimerStart() {
        return view.instance().modifiedRevision();
    }

    /**
     * Returns the update that sets the result of a TTL check with its own timer and restarts the timer. The update is conditional on the
     * instance's current revision.
     */
    public UpdateInstance checkUpdate(ConsulInstanceData.CheckLabel label, CheckStatus status, String output) {
        String name = label.key(document.checks().indexOf(label));
        List<HealthCheck> checks = spec().checks().stream()
                .map(check ->
                        check.name().equals(name) ? check.withResult(status, output, HealthCheck.NO_TIMESTAMP) : check)
                .toList();
        return new UpdateInstance(
                key(),
                leaseId(),
                view.instance().modifiedRevision(),
                null,
                null,
                checks,
                UpdateInstance.KEEP_WEIGHT,
                document.withTimerStart(label, nextTimerStart()).toOrigin());
    }

    /** Returns true if the service has a good result that only a client's report can end: that of a check, or of having no check. */
    public boolean reliesOnReports() {
        return NodeHealthCheck.ownChecks(spec()).isEmpty()
                ? spec().status() == DeclaredInstanceStatus.UP
                : spec().checks().stream().anyMatch(ConsulInstance::isReportedAsGood);
    }

    /** Returns the update that ends the results on which the service {@linkplain #reliesOnReports() relies}. */
    public UpdateInstance unmonitored() {
        return new UpdateInstance(
                key(),
                leaseId(),
                view.instance().modifiedRevision(),
                NodeHealthCheck.ownChecks(spec()).isEmpty() ? DeclaredInstanceStatus.DOWN : null,
                null,
                spec().checks().stream()
                        .map(check -> isReportedAsGood(check)
                                ? check.withResult(CheckStatus.CRITICAL, UNMONITORED, HealthCheck.NO_TIMESTAMP)
                                : check)
                        .toList(),
                UpdateInstance.KEEP_WEIGHT);
    }

    private static boolean isReportedAsGood(HealthCheck check) {
        return check.probe() == null
                && check.status() != CheckStatus.CRITICAL
                && !check.name().equals(NodeHealthCheck.NAME);
    }

    public static String statusName(Enum<?> status) {
        return status.name().toLowerCase(Locale.ROOT);
    }

    private CheckState overallCheck(String checkId) {
        ConsulInstanceData.CheckLabel label = new ConsulInstanceData.CheckLabel(
                checkId,
                "Service '" + name() + "' check",
                "",
                spec().ttlMillis() == InstanceSpec.NO_TTL ? "" : ConsulInstanceData.CheckLabel.TTL,
                false);
        if (isExpired()) {
            return expired(label);
        }
        if (spec().status() != DeclaredInstanceStatus.UP && !isMaintenance(spec().status())) {
            return new CheckState(label, CheckStatus.CRITICAL, statusName(spec().status()));
        }
        return (followsNode() ? NodeHealthCheck.ownChecks(spec()) : spec().checks())
                .stream()
                        .max(Comparator.comparing(HealthCheck::status))
                        .map(check -> checkState(label, check))
                        .orElse(new CheckState(label, CheckStatus.PASSING, ""));
    }

    private boolean isExpired() {
        return view.instance().expired() && !view.preserved();
    }

    private static boolean isMaintenance(DeclaredInstanceStatus status) {
        return status == DeclaredInstanceStatus.OUT_OF_SERVICE || status == DeclaredInstanceStatus.DRAINING;
    }

    private static CheckState expired(ConsulInstanceData.CheckLabel label) {
        return new CheckState(label, CheckStatus.CRITICAL, TTL_EXPIRED);
    }

    static CheckState nodeMaintenanceCheck(String reason) {
        return maintenanceCheck(NODE_MAINTENANCE, "Node Maintenance Mode", reason, true);
    }

    private static CheckState maintenanceCheck(String id, String name, String reason, boolean ofNode) {
        return new CheckState(
                new ConsulInstanceData.CheckLabel(id, name, reason, MAINTENANCE, false),
                CheckStatus.CRITICAL,
                "",
                ofNode);
    }

    private static boolean hasCheck(List<CheckState> checks, String id) {
        return checks.stream().anyMatch(check -> check.label().id().equals(id));
    }

    private static CheckStatus worst(List<CheckState> checks) {
        return checks.stream()
                .map(CheckState::status)
                .max(Comparator.naturalOrder())
                .orElse(CheckStatus.PASSING);
    }
}
