package io.serviceregistry.node.core.catalog;

/** The result of a health check. */
public enum CheckStatus {
    PASSING(1),
    WARNING(2),
    CRITICAL(3);

    private final int number;

    CheckStatus(int number) {
        this.number = number;
    }

    /** Returns the status's number in the log format. */
    public int number() {
        return number;
    }
}
