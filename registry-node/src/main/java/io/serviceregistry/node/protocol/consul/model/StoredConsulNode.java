package io.serviceregistry.node.protocol.consul.model;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.core.common.RevisionAndTime;
import io.serviceregistry.node.protocol.common.ConsulOriginFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A Consul node that exists independently of its services. It is stored as an instance in the {@linkplain ConsulOriginFields#nodeNamespace
 * node namespace}, so its checks use the same leases, probes and timers as those of a service. The heartbeats of an agent renew a TTL check
 * with the id {@code serfHealth}. Immutable.
 *
 * <p>A node is stored only if it has an agent, a check or maintenance mode, or was registered in the catalog. Any other node is derived
 * from its services, and disappears with the last one.
 *
 * @param record the instance that stores the node
 * @param checks the node's checks, including {@code serfHealth} and maintenance mode
 * @param state what the node's services must record
 */
public record StoredConsulNode(
        ConsulInstance record, List<ConsulInstance.CheckState> checks, ConsulInstanceData.SyncedState state) {

    public static final String SERF_HEALTH = "serfHealth";

    private static final ConsulInstanceData.CheckLabel SERF_LABEL =
            new ConsulInstanceData.CheckLabel(SERF_HEALTH, "Serf Health Status", "", "", false);

    /** The {@code serfHealth} check of a node whose agent is alive, or that is not monitored by an agent. */
    static final ConsulInstance.CheckState ALIVE =
            new ConsulInstance.CheckState(SERF_LABEL, CheckStatus.PASSING, "Agent alive and reachable", true);

    private static final ConsulInstance.CheckState FAILED =
            new ConsulInstance.CheckState(SERF_LABEL, CheckStatus.CRITICAL, "Agent not live or unreachable", true);

    private static final ConsulInstanceData.Service SERVICE =
            new ConsulInstanceData.Service("node", "", 0, List.of(), 1, 1, false, Map.of());

    /** Maximum length of a check id that is copied to the services of a node. */
    private static final int MAX_CAUSE_CHARS = 64;

    public static StoredConsulNode of(InstanceView view) {
        ConsulInstance record = ConsulInstance.of(view);
        List<ConsulInstance.CheckState> checks = new ArrayList<>();
        if (!record.document().node().external()
                && record.document().checks().stream()
                        .noneMatch(label -> label.id().equals(SERF_HEALTH))) {
            checks.add(ALIVE);
        }
        record.serviceChecks().forEach(check -> checks.add(asNodeCheck(check)));
        ConsulInstance.CheckState worst = checks.stream()
                .max(Comparator.comparing(ConsulInstance.CheckState::status))
                .orElse(ALIVE);
        // The labels contain heartbeat counts, which must not change the digest.
        List<?> results = checks.stream()
                .map(check -> List.of(
                        check.label().id(),
                        check.label().name(),
                        check.label().notes(),
                        check.label().definition(),
                        check.status(),
                        check.output()))
                .toList();
        ConsulInstanceData.Node node = record.document().node();
        Fingerprint digest = new Fingerprint(0)
                .add(results.toString())
                .add(List.of(node.address(), node.id(), node.meta(), node.taggedAddresses())
                        .toString())
                .add(node.external())
                .add(record.document().checks().stream().anyMatch(StoredConsulNode::isHeartbeat));
        String cause = worst.label().id();
        return new StoredConsulNode(
                record,
                List.copyOf(checks),
                new ConsulInstanceData.SyncedState(
                        Long.toHexString(digest.value()),
                        worst.status(),
                        cause.length() <= MAX_CAUSE_CHARS ? cause : "(long ID)",
                        checks.contains(FAILED)));
    }

    /** Returns the record that a node without checks would have if it were stored. */
    public static ConsulInstance unstored(String namespace, ConsulInstanceData.Node node) {
        InstanceSpec spec = registration(node)
                .toDraft(ConsulOriginFields.nodeNamespace(namespace), false)
                .build();
        Instance record = Instance.registered(spec, 0, new RevisionAndTime(0, 0), ChangeReason.REGISTERED);
        return of(new InstanceView(record, null, false)).listing();
    }

    /** Returns the registration that stores a node without checks. */
    public static ConsulRegistration registration(ConsulInstanceData.Node node) {
        return new ConsulRegistration(
                node.asGuest(false).withSynced(null),
                ConsulOriginFields.NODE_SERVICE,
                SERVICE,
                Map.of(),
                List.of(),
                ConsulInstanceData.Maintenance.NONE);
    }

    /** Returns the check that an agent's heartbeats renew. The node is removed after it has been failing for the longest possible delay. */
    public static ConsulCheckDefinition heartbeatCheck(long ttlMillis) {
        return new ConsulCheckDefinition(
                new ConsulInstanceData.CheckLabel(
                        SERF_HEALTH, SERF_LABEL.name(), "", ConsulInstanceData.CheckLabel.TTL, false),
                CheckStatus.PASSING,
                "",
                null,
                "",
                ttlMillis,
                ConsulCheckDefinition.MAX_REMOVE_AFTER_MILLIS);
    }

    /** Returns the node data that a service must store if it is on the given node, which is null if the node is not stored. */
    public static ConsulInstanceData.Node applyTo(
            ConsulInstanceData.Node ofService, @Nullable StoredConsulNode stored) {
        if (stored == null) {
            return ofService.withSynced(null);
        }
        ConsulInstanceData.Node synced = ofService.withSynced(stored.state);
        if (!stored.isDefined()) {
            return synced;
        }
        // The permission for a node must not suffice to redirect the traffic of other callers' services.
        boolean keepAddress = ofService.guest() && !ofService.address().isEmpty();
        return synced.withAddress(
                        keepAddress ? ofService.address() : stored.data().address())
                .withMeta(stored.data().meta());
    }

    public ConsulInstanceData.Node data() {
        return record.document().node();
    }

    /** Returns the reason for the node's maintenance mode, or an empty string if it is not in maintenance. */
    public String maintenanceReason() {
        return record.maintenance().ofService();
    }

    public boolean hasAgent() {
        return record.document().checks().stream().anyMatch(StoredConsulNode::isHeartbeat);
    }

    /** Returns true if an agent with another node id holds a valid lease on this node. An empty id matches every agent. */
    public boolean hasOtherAgentThan(String id) {
        return hasAgent()
                && !record.view().instance().expired()
                && !id.isEmpty()
                && !data().id().isEmpty()
                && !id.equalsIgnoreCase(data().id());
    }

    /** Returns true if renewing the lease is all that a heartbeat with these fields and this TTL has to do. */
    public boolean canRenew(ConsulInstanceData.Node fields, long ttlMillis) {
        return data().equals(fields)
                && record.spec().ttlMillis() == ttlMillis
                && record.document().checks().stream()
                        .filter(StoredConsulNode::isHeartbeat)
                        .flatMap(label -> record.findCheck(label).stream())
                        .anyMatch(check -> check.status() == CheckStatus.PASSING);
    }

    /** Returns true if an agent or {@code catalog/register} has set the node's fields, which then apply to all of its services. */
    public boolean isDefined() {
        return data().external() || hasAgent();
    }

    /** Returns the record as an instance without service checks, whose node checks are those of this node. */
    public ConsulInstance listing() {
        return new ConsulInstance(record.view(), record.document(), this);
    }

    private static boolean isHeartbeat(ConsulInstanceData.CheckLabel label) {
        return label.id().equals(SERF_HEALTH) && label.type().equals(ConsulInstanceData.CheckLabel.TTL);
    }

    private static ConsulInstance.CheckState asNodeCheck(ConsulInstance.CheckState check) {
        if (isHeartbeat(check.label())) {
            return check.status() == CheckStatus.PASSING ? ALIVE : FAILED;
        }
        return check.label().type().equals(ConsulInstance.MAINTENANCE)
                ? ConsulInstance.nodeMaintenanceCheck(check.label().notes())
                : new ConsulInstance.CheckState(check.label(), check.status(), check.output(), true);
    }
}
