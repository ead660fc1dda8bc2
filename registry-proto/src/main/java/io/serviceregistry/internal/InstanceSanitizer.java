package io.serviceregistry.internal;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reduces instance fields to values that a node accepts, for protocols that allow more. Their servers keep the remaining data
 * in the instance's origin document.
 */
public final class InstanceSanitizer {
    public static final int MAX_METADATA = 64;
    public static final int MAX_METADATA_KEY_BYTES = 128;
    public static final int MAX_METADATA_BYTES = 8_192;
    public static final int MAX_TAGS = 64;
    public static final int MAX_TAG_BYTES = 128;
    public static final int MAX_SHORT_NAME_BYTES = 64;
    public static final int MAX_WEIGHT = 1_000_000;

    private static final Pattern ZONE = Pattern.compile("[\\w.-]{0," + MAX_SHORT_NAME_BYTES + '}');
    private static final Pattern WORD = Pattern.compile("[\\w-]+");

    private InstanceSanitizer() {}

    /** Returns the valid metadata entries that fit within the limits of an instance, taken in key order. */
    public static SortedMap<String, String> metadata(SortedMap<String, String> all) {
        SortedMap<String, String> fitting = new TreeMap<>();
        int free = MAX_METADATA_BYTES;
        for (Map.Entry<String, String> entry : all.entrySet()) {
            int bytes = entry.getKey().length() + entry.getValue().getBytes(StandardCharsets.UTF_8).length;
            if (fitting.size() < MAX_METADATA && bytes <= free && isVisible(entry.getKey(), MAX_METADATA_KEY_BYTES)) {
                fitting.put(entry.getKey(), entry.getValue());
                free -= bytes;
            }
        }
        return fitting;
    }

    /**
     * Returns the valid, distinct tags up to the limit of an instance, sorted. If there are more, plain words take precedence over others,
     * such as routing rules. Only a word can be an exclusive tag, and the registry can withhold only the tags that an instance has.
     */
    public static List<String> tags(Stream<String> all) {
        List<String> valid =
                all.distinct().filter(tag -> isVisible(tag, MAX_TAG_BYTES)).toList();
        Stream<String> fitting = valid.size() <= MAX_TAGS
                ? valid.stream()
                : valid.stream()
                        .sorted(Comparator.comparing(tag -> !WORD.matcher(tag).matches()))
                        .limit(MAX_TAGS);
        return fitting.sorted().toList();
    }

    /** Returns the zone name if it is valid, otherwise an empty string. */
    public static String zone(String zone) {
        return ZONE.matcher(zone).matches() ? zone : "";
    }

    /** Clamps a weight to the valid range. */
    public static int weight(long weight) {
        return (int) Math.max(1, Math.min(weight, MAX_WEIGHT));
    }

    private static boolean isVisible(String text, int maxBytes) {
        return !text.isEmpty() && text.length() <= maxBytes && text.chars().allMatch(unit -> unit > ' ' && unit <= '~');
    }
}
