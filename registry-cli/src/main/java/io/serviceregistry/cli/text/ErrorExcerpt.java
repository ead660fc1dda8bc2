package io.serviceregistry.cli.text;

/** Bounds an error message that quotes a user's file, in which a single name can have megabytes. */
public final class ErrorExcerpt {
    /** Longer than any message about ordinary input. */
    private static final int MAX_LENGTH = 2_000;

    private ErrorExcerpt() {}

    /** Returns the message, without its middle if it is too long. Its start has the location, and its end the expected form. */
    public static String of(String message) {
        return message.length() <= MAX_LENGTH
                ? message
                : message.substring(0, MAX_LENGTH / 8) + "..." + message.substring(message.length() - MAX_LENGTH / 8);
    }
}
