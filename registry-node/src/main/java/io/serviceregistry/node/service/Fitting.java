package io.serviceregistry.node.service;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Reduces instance fields to values that pass {@link InstanceRules}, for protocols that allow more. Their servers keep the remaining data
 * in the instance's origin document.
 */
public final class Fitting {
    private Fitting() {}

    /** Returns the valid metadata entries that fit within the limits of an instance, taken in key order. */
    public static SortedMap<String, String> metadata(SortedMap<String, String> all) {
        SortedMap<String, String> fitting = new TreeMap<>();
        int free = InstanceRules.MAX_METADATA_BYTES;
        for (Map.Entry<String, String> entry : all.entrySet()) {
            int bytes = entry.getKey().length() + FieldRules.bytes(entry.getValue());
            if (fitting.size() < InstanceRules.MAX_METADATA
                    && bytes <= free
                    && holds(() -> FieldRules.visible("key", entry.getKey(), InstanceRules.MAX_METADATA_KEY_BYTES))) {
                fitting.put(entry.getKey(), entry.getValue());
                free -= bytes;
            }
        }
        return fitting;
    }

    /** Returns the valid, distinct tags up to the limit of an instance, sorted. */
    public static List<String> tags(Stream<String> all) {
        return all.distinct()
                .filter(tag -> holds(() -> FieldRules.visible("tag", tag, InstanceRules.MAX_TAG_BYTES)))
                .limit(InstanceRules.MAX_TAGS)
                .sorted()
                .toList();
    }

    /** Returns the zone name if it is valid, otherwise an empty string. */
    public static String zone(String zone) {
        return holds(() -> FieldRules.optionalName("zone", zone, InstanceRules.MAX_SHORT_NAME_BYTES)) ? zone : "";
    }

    /** Clamps a weight to the valid range. */
    public static long weight(long weight) {
        return Math.max(1, Math.min(weight, InstanceRules.MAX_WEIGHT));
    }

    private static boolean holds(Runnable rule) {
        try {
            rule.run();
            return true;
        } catch (InvalidFieldException e) {
            return false;
        }
    }
}
