package io.serviceregistry.cli.definition;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Resolves the references and merge keys of YAML documents. All documents that use one instance share its limit. Not thread-safe. */
public final class YamlAnchors {

    /** Maximum size of the copies that references produce. Nested references grow exponentially. */
    private static final int MAX_EXPANDED_BYTES = 32 << 20;

    /** The size with which a value counts in addition to its text, so that empty values are limited too. */
    private static final int VALUE_BYTES = 32;

    private final Map<String, YamlValue> anchors = new HashMap<>();
    private final Set<YamlValue> referenced = new HashSet<>();
    private long expandedBytes;

    /** Throws unless references use all of a value. An unused part may be content that was indented by mistake. */
    public void requireReferenced(YamlValue value) {
        if (!isReferenced(value)) {
            throw new DefinitionException(
                    value.location(),
                    value.key() + ": has unused content (expected: only anchors that the document refers to)");
        }
    }

    void startDocument() {
        anchors.clear();
    }

    /** Hides an earlier anchor of the same name until the value is complete, so that a value cannot refer to itself. */
    void startValue(String anchor) {
        anchors.remove(anchor);
    }

    /** Defines an anchor, unless a nested value has redefined it: the last definition in the text counts. */
    void endValue(String anchor, YamlValue value) {
        anchors.putIfAbsent(anchor, value);
    }

    /** Returns the value of an anchor, with the location and key of the reference. */
    YamlValue resolve(String anchor, String location, String key, int depth) {
        YamlValue value = anchors.get(anchor);
        if (value == null) { // do not quote the name: it may be a password that starts with *
            throw new DefinitionException(
                    location,
                    key
                            + ": an unknown reference (expected: an earlier anchor of this document; put text that starts with * in quotes)");
        }
        count(value, location, depth);
        referenced.add(value);
        return value.movedTo(location, key);
    }

    /** Returns a mapping's own values, and those of the merged mappings. The first value of each key counts. */
    static List<YamlValue> merge(List<YamlValue> own, YamlValue merged) {
        Map<String, YamlValue> values = new LinkedHashMap<>();
        own.forEach(value -> values.put(value.key(), value));
        for (YamlValue mapping : merged.list(Integer.MAX_VALUE)) {
            mapping.pairs(Integer.MAX_VALUE).forEach(value -> values.putIfAbsent(value.key(), value));
        }
        return List.copyOf(values.values());
    }

    private boolean isReferenced(YamlValue value) {
        return referenced.contains(value)
                || (!value.isText() && value.children().stream().allMatch(this::isReferenced));
    }

    private void count(YamlValue value, String location, int depth) {
        YamlOrJsonParser.checkDepth(location, depth);
        expandedBytes += VALUE_BYTES
                + value.key().length()
                + (value.isText() ? value.rawText().length() : 0);
        if (expandedBytes > MAX_EXPANDED_BYTES) {
            throw new DefinitionException(
                    location,
                    "references expand too far (expected: at most " + (MAX_EXPANDED_BYTES >> 20)
                            + " MiB in all files)");
        }
        value.children().forEach(child -> count(child, location, depth + 1));
    }
}
