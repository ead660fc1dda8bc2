package io.serviceregistry.node.core.catalog.state;

import io.serviceregistry.node.core.catalog.ChangeReason;
import io.serviceregistry.node.core.catalog.EffectiveStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.InstanceChange;
import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.kernel.ApplyContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives each exclusive tag of a service to one claimant whose status is UP, and withholds it from all other instances. Runs at the end of
 * every command, so a tag changes hands in the revision of the cause, and no state has two holders or one that is not UP.
 *
 * <p>The result is stored in the tags of the instances. A service is scanned only if a tag loses its holder, or gets its first claim or
 * loses its last one.
 */
final class ExclusiveTagHandler {
    /** The number of instances that claim a tag, and the id of the one that holds it. */
    private record Claims(int count, @Nullable String holderId) {
        static final Claims NONE = new Claims(0, null);
    }

    private final ApplyContext context;
    private final InstanceCatalog catalog;
    private final ChangeCollector changes;

    /** The claims of each service that has any, by tag, as of the end of the last command. Derived from the instances. */
    private final SortedMap<ServiceKey, SortedMap<String, Claims>> claims = new TreeMap<>();

    ExclusiveTagHandler(ApplyContext context, InstanceCatalog catalog, ChangeCollector changes) {
        this.context = context;
        this.catalog = catalog;
        this.changes = changes;
        catalog.services()
                .values()
                .forEach(service -> service.instances().values().forEach(this::load));
    }

    /** Returns the changes of a command, completed with those of the instances that gain or lose a tag because of them. */
    List<InstanceChange> withHandovers(List<InstanceChange> collected) {
        if (!concernsAnyClaim(collected)) {
            return collected;
        }
        SortedMap<ServiceKey, List<InstanceChange>> byService = new TreeMap<>();
        collected.stream()
                .filter(this::concernsClaim)
                .forEach(change -> byService
                        .computeIfAbsent(change.key().service(), first -> new ArrayList<>())
                        .add(change));
        collected.forEach(changes::add);
        byService.forEach(this::reassign);
        return changes.drain();
    }

    private void load(Instance instance) {
        for (String tag : instance.spec().exclusive().claimed()) {
            SortedMap<String, Claims> tags = tagsOf(instance.key().service());
            Claims others = tags.getOrDefault(tag, Claims.NONE);
            boolean holds = instance.spec().tags().contains(tag);
            tags.put(tag, new Claims(others.count() + 1, holds ? instance.key().instanceId() : others.holderId()));
        }
    }

    /** Uses a loop, because it runs for every command. */
    private boolean concernsAnyClaim(List<InstanceChange> collected) {
        for (int i = 0; i < collected.size(); i++) {
            if (concernsClaim(collected.get(i))) {
                return true;
            }
        }
        return false;
    }

    private boolean concernsClaim(InstanceChange change) {
        return claims.containsKey(change.key().service())
                || !claimsOf(change.after()).isEmpty();
    }

    private void reassign(ServiceKey key, List<InstanceChange> changed) {
        Service service = catalog.find(key);
        if (service == null) {
            claims.remove(key);
            return;
        }
        SortedMap<String, Integer> addedClaims = new TreeMap<>();
        SortedSet<String> affectedIds = new TreeSet<>();
        for (InstanceChange change : changed) {
            claimsOf(change.before()).forEach(tag -> addedClaims.merge(tag, -1, Integer::sum));
            claimsOf(change.after()).forEach(tag -> addedClaims.merge(tag, 1, Integer::sum));
            affectedIds.add(change.key().instanceId());
        }
        SortedMap<String, Claims> tags = tagsOf(key);
        boolean affectsAll = false;
        for (Map.Entry<String, Integer> added : addedClaims.entrySet()) {
            String tag = added.getKey();
            Claims before = tags.getOrDefault(tag, Claims.NONE);
            Claims after = new Claims(
                    before.count() + added.getValue(), findHolder(service, tag, before.holderId(), affectedIds));
            tags.compute(tag, (same, previous) -> after.count() == 0 ? null : after);
            affectsAll |= before.count() == 0 || after.count() == 0;
            if (after.holderId() != null) {
                affectedIds.add(after.holderId());
            }
        }
        (affectsAll ? service.instances().values().stream() : instances(service, affectedIds))
                .forEach(instance -> assign(instance, tags));
        if (tags.isEmpty()) {
            claims.remove(key);
        }
    }

    /** Returns the id of the previous holder if it is still eligible, or else of the eligible claimant with the oldest lease. */
    private @Nullable String findHolder(
            Service service, String tag, @Nullable String holderId, SortedSet<String> affectedIds) {
        if (holderId != null && isEligible(service.instances().get(holderId), tag)) {
            return holderId;
        }
        // If the tag had no holder, only an instance that has changed can be eligible.
        return (holderId == null ? instances(service, affectedIds) : service.instances().values().stream())
                .filter(instance -> isEligible(instance, tag))
                .min(Comparator.comparingLong(Instance::leaseId))
                .map(instance -> instance.key().instanceId())
                .orElse(null);
    }

    private boolean isEligible(@Nullable Instance instance, String tag) {
        return instance != null
                && instance.spec().exclusive().claimed().contains(tag)
                && changes.view(instance).status() == EffectiveStatus.UP;
    }

    private void assign(Instance instance, SortedMap<String, Claims> tags) {
        String id = instance.key().instanceId();
        Instance assigned = instance.withAssignedTags(
                claim -> id.equals(tags.getOrDefault(claim, Claims.NONE).holderId()),
                tag -> readings(tag).anyMatch(tags::containsKey));
        if (!assigned.spec().tags().equals(instance.spec().tags())) {
            // An instance that this command has already changed keeps its reason, such as the expiry of its lease.
            ChangeReason reason = instance.modifiedRevision() == context.stamp().revision()
                    ? instance.reason()
                    : ChangeReason.UPDATED;
            changes.touch(instance.key(), reason);
            catalog.put(assigned.touched(context.stamp(), reason));
        }
    }

    /** Returns the tags that a reader may take an ordinary tag for. DNS ignores case, and Eureka and Prometheus join tags with commas. */
    private static Stream<String> readings(String tag) {
        return Arrays.stream(tag.toLowerCase(Locale.ROOT).split(",", -1));
    }

    private SortedMap<String, Claims> tagsOf(ServiceKey service) {
        return claims.computeIfAbsent(service, first -> new TreeMap<>());
    }

    private static Stream<Instance> instances(Service service, SortedSet<String> ids) {
        return ids.stream().flatMap(id -> Stream.ofNullable(service.instances().get(id)));
    }

    private static List<String> claimsOf(@Nullable InstanceView view) {
        return view == null ? List.of() : view.instance().spec().exclusive().claimed();
    }
}
