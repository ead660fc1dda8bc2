package io.serviceregistry.node.core.catalog;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.node.core.common.HeapSize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The selector of an override, parsed once. Two selectors are equal if their texts are. Immutable. */
public final class StoredSelector {
    public static final StoredSelector ALL = new StoredSelector("");

    private final String text;
    private final @Nullable List<SelectorSyntax.Term> terms;

    /** The API rejects an invalid selector. In the log, it matches nothing, because apply must not throw. */
    public StoredSelector(String text) {
        this.text = text;
        this.terms = parse(text);
    }

    public String text() {
        return text;
    }

    /** Matches a claim whether or not it is held. Otherwise draining the holder of a tag would take the tag away, and so end the drain. */
    public boolean matches(InstanceSpec spec) {
        return terms != null
                && terms.stream().allMatch(term -> term.matches(spec.requestedTags(), spec.zone(), spec.metadata()));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof StoredSelector selector && text.equals(selector.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }

    /** Returns the estimated heap of a selector, which is also kept in parsed form, with a string for each value. */
    static long heapBytes(String text) {
        return 48 * HeapSize.of(text);
    }

    private static @Nullable List<SelectorSyntax.Term> parse(String text) {
        try {
            return SelectorSyntax.parse(text);
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }
}
