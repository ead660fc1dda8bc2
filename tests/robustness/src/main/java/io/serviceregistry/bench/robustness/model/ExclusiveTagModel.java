package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.InstanceRecord;
import io.serviceregistry.proto.log.v1.InstanceSpec;
import io.serviceregistry.proto.v1.ChangeReason;
import io.serviceregistry.proto.v1.EffectiveStatus;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Models exclusive tags. Evaluates each service that a command has touched from scratch. */
record ExclusiveTagModel(ModelState state, ModelChangeCollector changes, ReadModel reads) {
    static final int LEVEL = 14;

    static boolean isUsedBy(InstanceSpec spec) {
        return spec.getExclusiveTagsCount() + spec.getWithheldTagsCount() > 0;
    }

    /** Returns the ordinary tags and the claims of an instance. */
    static SortedSet<String> requested(InstanceSpec spec) {
        SortedSet<String> tags = new TreeSet<>(spec.getTagsList());
        tags.addAll(spec.getWithheldTagsList());
        tags.addAll(spec.getExclusiveTagsList());
        return tags;
    }

    /** Returns a spec that holds no tag, and of which none is withheld. */
    static InstanceSpec declared(InstanceSpec spec) {
        SortedSet<String> tags = requested(spec);
        spec.getExclusiveTagsList().forEach(tags::remove);
        return spec.toBuilder().clearTags().addAllTags(tags).clearWithheldTags().build();
    }

    void afterCommand() {
        changes.touchedServices().forEach(service -> {
            if (state.members(service).values().stream().anyMatch(instance -> isUsedBy(instance.getSpec()))) {
                assign(List.copyOf(state.members(service).values()));
            }
        });
    }

    private void assign(List<InstanceRecord> members) {
        Set<String> claimed = new HashSet<>();
        members.forEach(instance -> claimed.addAll(instance.getSpec().getExclusiveTagsList()));
        Map<String, InstanceRecord> holders = new HashMap<>();
        for (String tag : claimed) {
            members.stream()
                    .filter(instance ->
                            instance.getSpec().getExclusiveTagsList().contains(tag))
                    .filter(instance -> reads.withoutLease(instance).getStatus() == EffectiveStatus.EFFECTIVE_STATUS_UP)
                    .min(Comparator.comparing((InstanceRecord instance) -> !heldBefore(instance, tag))
                            .thenComparingLong(InstanceRecord::getLeaseId))
                    .ifPresent(holder -> holders.put(tag, holder));
        }
        for (InstanceRecord instance : members) {
            InstanceSpec.Builder spec =
                    instance.getSpec().toBuilder().clearTags().clearWithheldTags();
            for (String tag : requested(instance.getSpec())) {
                if (spec.getExclusiveTagsList().contains(tag)) {
                    if (instance.equals(holders.get(tag))) {
                        spec.addTags(tag);
                    }
                } else if (Stream.of(tag.toLowerCase(Locale.ROOT).split(",", -1))
                        .anyMatch(claimed::contains)) {
                    spec.addWithheldTags(tag);
                } else {
                    spec.addTags(tag);
                }
            }
            if (!spec.build().equals(instance.getSpec())) {
                changes.modify(
                        instance.toBuilder().setSpec(spec),
                        instance.getModifiedRevision() == changes.revisionAfter()
                                ? ChangeReason.forNumber(instance.getReason())
                                : ChangeReason.CHANGE_REASON_UPDATED);
            }
        }
    }

    private boolean heldBefore(InstanceRecord instance, String tag) {
        return changes.before(ModelInstanceKey.of(instance))
                .filter(before -> before.getSpec().getExclusiveTagsList().contains(tag)
                        && before.getSpec().getTagsList().contains(tag))
                .isPresent();
    }
}
