package io.serviceregistry.node.protocol.eureka.model;

import io.serviceregistry.node.core.catalog.InstanceView;
import io.serviceregistry.node.core.catalog.StatusOverride;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.common.WeightUnit;
import java.util.Map;

/**
 * A registration that may repeat what its client has read. Reads show overrides and scaled weights, which must not become the instance's
 * own values: they would outlast the canary or the drain.
 *
 * @param existing the stored instance, which must be {@linkplain EurekaListEntry#isListable listable}
 */
public record EurekaWriteBack(CatalogView catalog, InstanceView existing, EurekaInstance given) {
    private static final String WEIGHT = "weight";

    /** Repeats a weight that the registry has computed. Clients cache their reads, so that weight may be outdated when it comes back. */
    private static final String LISTED_WEIGHT = "registry-listed-weight";

    /** Returns an instance without a weight that a read has computed, and without its mark. */
    public static EurekaInstance unmarked(EurekaInstance instance) {
        Map<String, String> metadata = instance.metadata();
        String listed = metadata.remove(LISTED_WEIGHT);
        metadata.remove(WEIGHT, listed);
        return listed == null ? instance : instance.withMetadata(metadata);
    }

    /** Returns the registration with the stored values in place of those that only repeat a read. */
    public EurekaInstance restored() {
        EurekaInstance own = EurekaMapper.instance(existing.instance());
        EurekaInstance restored = unmarked(given);
        if (repeatsWeight(own)) {
            Map<String, String> metadata = restored.metadata();
            metadata.compute(WEIGHT, (key, listed) -> own.metadata().get(WEIGHT));
            restored = restored.withMetadata(metadata);
        }
        StatusOverride override = existing.override();
        if (override != null
                && given.override() == EurekaStatus.of(override.status().effective())) {
            boolean repeatsStatus = given.status() == EurekaListEntry.statusOf(existing);
            restored = restored.withStatus(repeatsStatus ? own.status() : given.status(), own.override());
        }
        return restored;
    }

    /** Returns true if the registration has a weight that the registry has computed. */
    public boolean repeatsWeight() {
        return repeatsWeight(EurekaMapper.instance(existing.instance()));
    }

    /** Returns true if the registration equals a read of an instance of another protocol, whose timestamp is a revision. */
    public boolean repeatsForeignInstance() {
        EurekaInstance read = EurekaMapper.instance(existing.instance())
                .withStatus(given.status(), given.override())
                .withDirtyMillis(given.dirtyMillis())
                .registeredAt(given.renewedMillis());
        return given.dirtyMillis() > 0
                && given.dirtyMillis() <= existing.instance().modifiedRevision()
                && given.status() == EurekaListEntry.statusOf(existing)
                && read.json()
                        .equals(restored()
                                .withStatus(given.status(), given.override())
                                .json());
    }

    static EurekaInstance withListedWeight(EurekaInstance instance, int weight) {
        String text = Integer.toString(weight);
        return instance.plusMetadata(Map.of(WEIGHT, text, LISTED_WEIGHT, text));
    }

    private boolean repeatsWeight(EurekaInstance own) {
        Map<String, String> metadata = given.metadata();
        String weight = metadata.get(WEIGHT);
        if (weight == null) {
            return false;
        }
        if (metadata.containsKey(LISTED_WEIGHT)) {
            return weight.equals(metadata.get(LISTED_WEIGHT));
        }
        // The service is scanned only for a changed weight, so that ordinary registrations take constant time.
        return given.weight() != own.weight() && given.weight() == listedWeight();
    }

    private int listedWeight() {
        int unit =
                WeightUnit.largest(catalog.instancesOf(existing.instance().key().service()).stream()
                        .mapToInt(EurekaListEntry::weightMisfits));
        return WeightUnit.convert(existing.instance().spec().weight(), unit);
    }
}
