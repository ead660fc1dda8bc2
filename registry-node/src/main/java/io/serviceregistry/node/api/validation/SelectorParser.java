package io.serviceregistry.node.api.validation;

import io.serviceregistry.internal.SelectorSyntax;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.core.view.InstanceSelector;
import java.util.List;

/** Parses the {@linkplain SelectorSyntax selector} of a request into the compact form of the core. */
public final class SelectorParser {
    private SelectorParser() {}

    /** Parses the selector in a request field. Empty text selects every instance. */
    public static InstanceSelector parse(String field, String text) {
        List<SelectorSyntax.Term> terms = terms(field, text);
        return terms.isEmpty()
                ? InstanceSelector.ALL
                : new InstanceSelector(
                        terms.stream().map(SelectorParser::toCore).toList());
    }

    static List<SelectorSyntax.Term> terms(String field, String text) {
        try {
            return SelectorSyntax.parse(text);
        } catch (IllegalArgumentException e) {
            throw new FieldValidationException(field, text, String.valueOf(e.getMessage()));
        }
    }

    private static InstanceSelector.Term toCore(SelectorSyntax.Term term) {
        InstanceSelector.Subject subject = switch (term.subject()) {
            case TAG -> InstanceSelector.Subject.TAG;
            case ZONE -> InstanceSelector.Subject.ZONE;
            case METADATA -> InstanceSelector.Subject.METADATA;
        };
        return new InstanceSelector.Term(subject, term.name(), term.values(), term.negated());
    }
}
