package io.serviceregistry.node.core.view;

import io.serviceregistry.node.core.catalog.InstanceSpec;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** An immutable filter on the tags, zone and metadata of instances. An instance must match all terms. */
public record InstanceSelector(List<Term> terms) {
    /** The selector that matches every instance. */
    public static final InstanceSelector ALL = new InstanceSelector(List.of());

    public InstanceSelector {
        terms = List.copyOf(terms);
    }

    /** The instance attribute that a selector term tests. */
    public enum Subject {
        /** Tests whether the instance has the named tag. */
        TAG,
        /** Tests the instance's zone. The term's name is empty. */
        ZONE,
        /** Tests the value of the named metadata entry. */
        METADATA
    }

    /**
     * One condition of a selector.
     *
     * @param name the tag or metadata key
     * @param values the accepted values; empty for a tag
     * @param negated true to invert the condition. A missing metadata entry matches none of the values
     */
    public record Term(Subject subject, String name, SelectorValues values, boolean negated) {
        public Term(Subject subject, String name, SortedSet<String> values, boolean negated) {
            this(subject, name, SelectorValues.of(values), negated);
        }

        boolean isSatisfiedBy(InstanceSpec spec) {
            return negated
                    != switch (subject) {
                        case TAG -> spec.tags().contains(name);
                        case ZONE -> values.contains(spec.zone());
                        case METADATA -> hasValue(spec.metadata().get(name));
                    };
        }

        private boolean hasValue(@Nullable String value) {
            return value != null && values.contains(value);
        }
    }

    /** Returns true if the instance matches all terms. */
    public boolean matches(InstanceSpec spec) {
        for (Term term : terms) {
            if (!term.isSatisfiedBy(spec)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the approximate heap size of this selector. Code that retains a client's selector must account for it. */
    public long heapBytes() {
        long bytes = 0;
        for (Term term : terms) {
            bytes += 200 + term.name().length() + term.values().packed().length();
        }
        return bytes;
    }
}
