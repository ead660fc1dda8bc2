package io.serviceregistry.node.service;

import io.serviceregistry.node.config.Quoted;

/** Thrown if a request field is invalid. Nothing was proposed to the Raft log, and a retry will not help. */
public final class InvalidFieldException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** Maximum number of characters of an invalid value that the error repeats, which is enough to recognize it. */
    static final int MAX_SHOWN = 100;

    private final String field;
    private final String value;
    private final String said;
    private final String rule;

    /**
     * Creates an exception for an invalid value.
     *
     * @param field the path of the field, such as {@code instance.endpoints[2].uri}
     * @param value the invalid value, which is truncated and quoted in the message
     * @param rule a description of the valid values
     */
    public InvalidFieldException(String field, String value, String rule) {
        this(field, shown(value), Quoted.of(value), rule);
    }

    private InvalidFieldException(String field, String value, String said, String rule) {
        super(Quoted.message(field) + ": " + said + " (expected: " + rule + ')', null, false, false);
        this.field = field;
        this.value = value;
        this.said = said;
        this.rule = rule;
    }

    /** Returns an exception that describes the value, such as {@code absent} or {@code 3 of them}, instead of quoting it. */
    public static InvalidFieldException noting(String field, String what, String rule) {
        return new InvalidFieldException(field, shown(what), Quoted.message(shown(what)), rule);
    }

    /** Returns a copy with another field name, for protocols that name the field differently. */
    public InvalidFieldException under(String name) {
        return new InvalidFieldException(name, value, said, rule);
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

    private static String shown(String value) {
        return value.length() <= MAX_SHOWN ? value : value.substring(0, MAX_SHOWN) + "...";
    }
}
