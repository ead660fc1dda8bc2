package io.serviceregistry.node.api.error;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.error.ApiException;
import java.util.Map;

/** Thrown if a request field is invalid. Nothing was proposed to the Raft log, and a retry will not help. */
public final class FieldValidationException extends ApiException {
    private static final long serialVersionUID = 1L;

    /** Maximum number of characters of an invalid value that the error repeats, which is enough to recognize it. */
    static final int MAX_VALUE_LENGTH = 100;

    /** Maximum length of the path of a field, which may contain any name or key of the request. */
    private static final int MAX_FIELD_LENGTH = 400;

    private final String field;
    private final String value;
    private final String displayValue;
    private final String rule;

    /**
     * Creates an exception for an invalid value.
     *
     * @param field the path of the field, such as {@code instance.endpoints[2].uri}
     * @param value the invalid value, which is truncated and quoted in the message
     * @param rule a description of the valid values
     */
    public FieldValidationException(String field, String value, String rule) {
        this(field, truncate(value), MessageEscaper.quote(value), rule);
    }

    private FieldValidationException(String field, String value, String displayValue, String rule) {
        super(
                ErrorCode.INVALID_FIELD,
                MessageEscaper.escapeMessage(truncate(field, MAX_FIELD_LENGTH)) + ": " + displayValue + " (expected: "
                        + rule + ')',
                Map.of("field", truncate(field, MAX_FIELD_LENGTH), "value", value, "rule", rule));
        this.field = truncate(field, MAX_FIELD_LENGTH);
        this.value = value;
        this.displayValue = displayValue;
        this.rule = rule;
    }

    /** Returns an exception that describes the value, such as {@code absent} or {@code 3 of them}, instead of quoting it. */
    public static FieldValidationException describing(String field, String description, String rule) {
        return new FieldValidationException(
                field, truncate(description), MessageEscaper.escapeMessage(truncate(description)), rule);
    }

    /** Returns a copy with another field name, for protocols that name the field differently. */
    public FieldValidationException withField(String name) {
        return new FieldValidationException(name, value, displayValue, rule);
    }

    /** Like {@link #withField}, for an error in a map. The schema's path tells whether a key is invalid; the copy tells it in its rule. */
    public FieldValidationException withMapField(String name) {
        return new FieldValidationException(
                name, value, displayValue, field.endsWith(".key") ? "keys of " + rule : rule);
    }

    /** Returns the path of the invalid field. */
    public String field() {
        return field;
    }

    /** Returns the invalid value, truncated if it is long. */
    public String value() {
        return value;
    }

    /** Returns a description of the valid values. */
    public String rule() {
        return rule;
    }

    private static String truncate(String value) {
        return truncate(value, MAX_VALUE_LENGTH);
    }

    private static String truncate(String text, int maxLength) {
        return text.length() <= maxLength ? text : text.substring(0, maxLength) + "...";
    }
}
