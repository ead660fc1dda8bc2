package io.serviceregistry.cli.definition;

import io.serviceregistry.client.InstanceSpec;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The tags that the definition of an instance or of a check names.
 *
 * @param exclusive the tags that the instance claims, and that the registry gives to one instance of the service at a time
 */
public record DefinedTags(Set<String> plain, Set<String> exclusive) {
    static final DefinedTags NONE = new DefinedTags(Set.of(), Set.of());

    private static final int MAX_EXCLUSIVE = 8;

    /** Reads the keys {@code tags} and {@code exclusive-tags}, or their singular forms. */
    static DefinedTags read(YamlMapping section) {
        return new DefinedTags(
                collect(section.list("tag", DefinitionReader.MAX_LABELS).stream()
                        .map(tag -> tag.printableAscii(DefinitionReader.MAX_LABEL))),
                collect(section.list("exclusive-tag", MAX_EXCLUSIVE).stream().map(DefinedTags::exclusiveTag)));
    }

    static DefinedTags of(InstanceSpec spec) {
        return new DefinedTags(spec.tags(), spec.exclusiveTags());
    }

    /** Returns true if no tag is named. */
    public boolean isEmpty() {
        return plain.isEmpty() && exclusive.isEmpty();
    }

    DefinedTags plus(DefinedTags other) {
        return new DefinedTags(
                collect(Stream.concat(plain.stream(), other.plain.stream())),
                collect(Stream.concat(exclusive.stream(), other.exclusive.stream())));
    }

    /** Removes the other tags, whether they are plain or exclusive here. */
    DefinedTags minus(DefinedTags other) {
        return new DefinedTags(
                collect(plain.stream().filter(other::lacks)),
                collect(exclusive.stream().filter(other::lacks)));
    }

    /** Returns the spec with exactly these tags. A tag that is both plain and exclusive is only claimed. */
    InstanceSpec applyTo(InstanceSpec spec) {
        return spec.withTags(collect(plain.stream().filter(tag -> !exclusive.contains(tag))))
                .withExclusiveTags(exclusive);
    }

    /** Throws an error at the entry if one instance cannot have all these tags. */
    void requireWithinLimits(YamlValue entry) {
        if (exclusive.size() > MAX_EXCLUSIVE || plain.size() + exclusive.size() > DefinitionReader.MAX_LABELS) {
            throw new DefinitionException(
                    entry.location(),
                    "too many tags (expected: at most " + DefinitionReader.MAX_LABELS + " with those of the checks, "
                            + MAX_EXCLUSIVE + " of them exclusive)");
        }
    }

    private boolean lacks(String tag) {
        return !plain.contains(tag) && !exclusive.contains(tag);
    }

    private static String exclusiveTag(YamlValue tag) {
        if (!tag.text().matches("[a-z0-9_-]{1,63}")) {
            throw tag.invalid("1 to 63 characters of a-z 0-9 _ -");
        }
        return tag.text();
    }

    private static Set<String> collect(Stream<String> tags) {
        return tags.collect(Collectors.toCollection(LinkedHashSet::new));
    }
}
