package io.serviceregistry.node.api.validation;

import io.serviceregistry.node.api.error.FieldValidationException;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reduces instance fields to values that pass {@link InstanceValidator}, for protocols that allow more. Their servers keep the remaining data
 * in the instance's origin document.
 */
public final class InstanceSanitizer {
    private InstanceSanitizer() {}

    /** Returns the valid metadata entries that fit within the limits of an instance, taken in key order. */
    public static SortedMap<String, String> metadata(SortedMap<String, String> all) {
        SortedMap<String, String> fitting = new TreeMap<>();
        int free = InstanceValidator.MAX_METADATA_BYTES;
        for (Map.Entry<String, String> entry : all.entrySet()) {
            int bytes = entry.getKey().length() + FieldValidator.bytes(entry.getValue());
            if (fitting.size() < InstanceValidator.MAX_METADATA
                    && bytes <= free
                    && isValid(() ->
                            FieldValidator.visible("key", entry.getKey(), InstanceValidator.MAX_METADATA_KEY_BYTES))) {
                fitting.put(entry.getKey(), entry.getValue());
                free -= bytes;
            }
        }
        return fitting;
    }

    /** Returns the valid, distinct tags up to the limit of an instance, sorted. */
    public static List<String> tags(Stream<String> all) {
        return all.distinct()
                .filter(tag -> isValid(() -> FieldValidator.visible("tag", tag, InstanceValidator.MAX_TAG_BYTES)))
                .limit(InstanceValidator.MAX_TAGS)
                .sorted()
                .toList();
    }

    /** Returns the zone name if it is valid, otherwise an empty string. */
    public static String zone(String zone) {
        return isValid(() -> FieldValidator.optionalName("zone", zone, InstanceValidator.MAX_SHORT_NAME_BYTES))
                ? zone
                : "";
    }

    /** Clamps a weight to the valid range. */
    public static int weight(long weight) {
        return (int) Math.max(1, Math.min(weight, InstanceValidator.MAX_WEIGHT));
    }

    private static boolean isValid(Runnable rule) {
        try {
            rule.run();
            return true;
        } catch (FieldValidationException e) {
            return false;
        }
    }
}
