package io.serviceregistry.cli.apply.backup;

import io.serviceregistry.cli.apply.BulkWrites;
import io.serviceregistry.cli.apply.ChangePlanner;
import io.serviceregistry.cli.apply.GrantResource;
import io.serviceregistry.cli.apply.InstanceImporter;
import io.serviceregistry.cli.apply.LiveResourceReader;
import io.serviceregistry.cli.apply.ManagedResource;
import io.serviceregistry.cli.apply.PlannedChange;
import io.serviceregistry.cli.apply.PlannedChange.Action;
import io.serviceregistry.cli.apply.ProtocolInstanceResource;
import io.serviceregistry.cli.apply.ResourceId;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.time.CliClock;
import io.serviceregistry.client.ErrorReason;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.internal.admin.Rules;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Compares the selected entries of a backup with the cluster. Writes nothing. Not thread-safe. */
public final class ImportPlanner {

    private final InstanceImporter importer;
    private final LiveResourceReader live;
    private final CliClock clock;
    private final boolean overwrite;
    private final boolean withTtl;
    private @Nullable RuntimeException failure;

    /**
     * @param overwrite true to replace resources that differ
     * @param withTtl true to import or replace Consul and Eureka instances that have a TTL
     */
    public ImportPlanner(
            RegistryClient client, LiveResourceReader live, CliClock clock, boolean overwrite, boolean withTtl) {
        this.importer = new InstanceImporter(client);
        this.live = live;
        this.clock = clock;
        this.overwrite = overwrite;
        this.withTtl = withTtl;
    }

    public List<PlannedChange> plan(BackupSelection selection) {
        List<BackupEntry> entries = selection.entries();
        ChangePlanner stored = new ChangePlanner(live.current(entries.stream()
                .filter(entry -> entry.exclusion().isEmpty())
                .map(BackupEntry::resource)
                .filter(resource -> !(resource instanceof ProtocolInstanceResource))
                .toList()));
        List<PlannedChange> plan = new ArrayList<>();
        Set<ResourceId> nodes = new TreeSet<>();
        for (BackupEntry entry : entries) {
            PlannedChange change = planEntry(stored, selection, entry);
            plan.add(change);
            if (change.action() != Action.SKIP && entry.resource() instanceof ProtocolInstanceResource service) {
                service.findConsulNode().ifPresent(nodes::add);
            }
        }
        nodes.forEach(id -> selection.findUnselectedNode(id).ifPresent(node -> plan.add(planNode(node))));
        return plan;
    }

    /** Throws if the plan skips an instance that another caller or a newer node could import. Call it after the rest has been written. */
    public void requireComplete() {
        if (failure != null) {
            throw failure;
        }
    }

    private PlannedChange planEntry(ChangePlanner stored, BackupSelection selection, BackupEntry entry) {
        if (!entry.exclusion().isEmpty()) {
            return skip(entry.resource(), entry.exclusion());
        }
        if (!(entry.resource() instanceof ProtocolInstanceResource desired)) {
            return restore(stored, entry.resource());
        }
        PlannedChange leased = skip(desired, "it or its node has a TTL: --with-ttl imports it");
        if (!withTtl && (desired.hasTtl() || selection.isOnNodeWithTtl(desired))) {
            return leased;
        }
        PlannedChange change = preview(desired);
        return !withTtl
                        && change.action().isWrite()
                        && change.current() instanceof ProtocolInstanceResource current
                        && current.hasTtl()
                ? leased
                : change;
    }

    /** Plans the node of a selected service. An existing node is kept, because its address and health apply to other services too. */
    private PlannedChange planNode(BackupEntry node) {
        PlannedChange change = preview((ProtocolInstanceResource) node.resource());
        return change.current() == null || change.action() == Action.UNCHANGED
                ? change
                : decide(
                        change,
                        Action.SKIP,
                        "this Consul node has changed: to replace it, import it by name with --overwrite");
    }

    private PlannedChange preview(ProtocolInstanceResource desired) {
        if (!live.permissions().allows(desired.requiredPermissions())) {
            String reason = "it needs the rule " + Rules.format(desired.requiredPermissions());
            failure = new CliException(
                    CliExitCode.REFUSED, "PERMISSION_DENIED", "skipped " + desired.id() + ": " + reason);
            return skip(desired, reason);
        }
        try {
            Optional<ManagedResource> current =
                    BulkWrites.throttled(clock, () -> importer.preview(desired)).map(ManagedResource.class::cast);
            return restore(new ChangePlanner(current.stream().toList()), desired);
        } catch (RegistryException e) {
            if (e.reason() != ErrorReason.INVALID_FIELD) {
                throw e;
            }
            return skip(desired, String.valueOf(e.getMessage()));
        }
    }

    /** Plans a resource, including the differences that its fields do not show: a lost owner, and the secret of a token. */
    private PlannedChange restore(ChangePlanner stored, ManagedResource desired) {
        PlannedChange change = stored.restore(desired, overwrite);
        ManagedResource current = change.current();
        if (current == null || (change.action() != Action.UNCHANGED && change.action() != Action.VERIFY)) {
            return change;
        }
        if (desired.isOwned() && !current.isOwned()) {
            return overwrite
                    ? decide(change, Action.UPDATE, "restores its owner")
                    : decide(change, Action.SKIP, "it has lost its owner: --overwrite restores it");
        }
        return desired instanceof GrantResource grant && !grant.tokenHash().isEmpty()
                ? decide(change, Action.VERIFY, "a dry run cannot compare the secret")
                : change;
    }

    private static PlannedChange decide(PlannedChange change, Action action, String reason) {
        return new PlannedChange(action, change.resource(), change.current(), reason);
    }

    private static PlannedChange skip(ManagedResource resource, String reason) {
        return new PlannedChange(Action.SKIP, resource, null, reason);
    }
}
