package io.serviceregistry.cli.apply;

import io.serviceregistry.cli.apply.PlannedChange.Action;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/** Compares desired resources with the stored ones, and decides which may be written. Performs no I/O. */
public final class ChangePlanner {

    private final Map<ResourceId, ManagedResource> stored = new TreeMap<>();

    public ChangePlanner(Collection<ManagedResource> resources) {
        resources.forEach(resource -> stored.put(resource.id(), resource));
    }

    /** Plans a resource of a configuration file. A resource that the set does not own is changed only if {@code adopt} is true. */
    public PlannedChange apply(ManagedResource desired, ApplySet set, boolean adopt) {
        PlannedChange change = compare(desired, Action.CONFLICT);
        ManagedResource current = change.current();
        if (current == null || change.action() == Action.CONFLICT) {
            return change;
        }
        if (current.isOwnedBy(set)) {
            return PruneGuard.recordRemovedHash(change);
        }
        if (adopt) {
            return desired.isOwned() ? new PlannedChange(Action.UPDATE, desired, current, "adopted") : change;
        }
        if (!current.isOwned() && change.action() == Action.UNCHANGED) {
            return change;
        }
        return new PlannedChange(
                Action.CONFLICT,
                desired,
                current,
                (current.isOwned() ? "another set owns it" : "this set does not own it") + ": --adopt overwrites it");
    }

    /** Plans the deletion of the resources that the set owns and no longer defines. */
    public List<PlannedChange> prune(ApplySet set, Set<ResourceId> defined) {
        return stored.values().stream()
                .filter(resource -> resource.isOwnedBy(set) && !defined.contains(resource.id()))
                .map(resource -> new PlannedChange(
                        resource.findExclusion().isEmpty() ? Action.DELETE : Action.SKIP,
                        resource,
                        resource,
                        resource.findExclusion().orElse("")))
                .toList();
    }

    /** Plans a resource of a backup. An existing resource is changed only if {@code overwrite} is true. */
    public PlannedChange restore(ManagedResource desired, boolean overwrite) {
        PlannedChange change = compare(desired, Action.SKIP);
        if (overwrite) {
            ManagedResource current = change.current();
            boolean adopted =
                    current != null && current.isOwned() && !current.ownerMark().equals(desired.ownerMark());
            return adopted && change.action() != Action.UNCHANGED
                    ? new PlannedChange(
                            Action.SKIP,
                            desired,
                            current,
                            "a set has adopted it since the backup: change it with apply")
                    : change;
        }
        return switch (change.action()) {
            case UPDATE ->
                new PlannedChange(
                        Action.SKIP, desired, change.current(), "it differs from the backup: --overwrite replaces it");
            case VERIFY -> new PlannedChange(Action.UNCHANGED, desired, change.current(), "");
            default -> change;
        };
    }

    private PlannedChange compare(ManagedResource desired, Action ifBlocked) {
        ManagedResource current = stored.get(desired.id());
        Optional<String> blocked = Optional.ofNullable(current)
                .flatMap(ManagedResource::findExclusion)
                .or(desired::findExclusion)
                .or(() -> desired.findObstacle(current));
        if (blocked.isPresent()) {
            return new PlannedChange(ifBlocked, desired, current, blocked.get());
        }
        if (current == null || !current.fields().equals(desired.fields())) {
            return new PlannedChange(current == null ? Action.CREATE : Action.UPDATE, desired, current, "");
        }
        return desired.hasSecrets()
                ? new PlannedChange(Action.VERIFY, desired, current, "a dry run cannot compare header values")
                : new PlannedChange(Action.UNCHANGED, desired, current, "");
    }
}
