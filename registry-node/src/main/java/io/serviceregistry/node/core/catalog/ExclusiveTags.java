package io.serviceregistry.node.core.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import java.util.List;

/**
 * The part of an instance's spec that concerns exclusive tags. The instance holds the claimed tags that are also in {@link
 * InstanceSpec#tags}, so a reader that only selects by tag need not know this type. Both lists are sorted.
 *
 * @param claimed the exclusive tags that the instance claims, whether or not it holds them
 * @param withheld its ordinary tags that are omitted from {@link InstanceSpec#tags}, because its service has a claim on them
 */
public record ExclusiveTags(List<String> claimed, List<String> withheld) implements Fingerprint.Part {
    public static final ExclusiveTags NONE = new ExclusiveTags(List.of(), List.of());

    public ExclusiveTags {
        claimed = claimed.stream().sorted().distinct().toList();
        withheld = withheld.stream().sorted().distinct().toList();
    }

    /** Allocates nothing for an instance that has no such tags. */
    public static ExclusiveTags of(List<String> claimed, List<String> withheld) {
        return claimed.isEmpty() && withheld.isEmpty() ? NONE : new ExclusiveTags(claimed, withheld);
    }

    public boolean isEmpty() {
        return claimed.isEmpty() && withheld.isEmpty();
    }

    @Override
    public void addTo(Fingerprint fingerprint) {
        fingerprint.add(claimed.size());
        claimed.forEach(fingerprint::add);
        fingerprint.add(withheld.size());
        withheld.forEach(fingerprint::add);
    }
}
