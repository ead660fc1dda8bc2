package io.serviceregistry.cli.definition;

import java.util.HashSet;
import java.util.Set;

/** Records which YAML values are referenced, and limits their expansion. All documents that use one instance share the limit. Not thread-safe. */
public final class YamlReferences {

    /** Maximum size of the copies that references produce. Nested references grow exponentially. */
    private static final int MAX_EXPANDED_BYTES = 32 << 20;

    /** The size with which a value counts in addition to its text, so that empty values are limited too. */
    private static final int VALUE_BYTES = 32;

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

    /** Returns an anchored value with the location and key of a reference to it. */
    YamlValue copy(YamlValue value, String location, String key, int depth) {
        count(value, location, depth);
        referenced.add(value);
        return value.movedTo(location, key);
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
