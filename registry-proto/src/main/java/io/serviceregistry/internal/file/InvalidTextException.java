package io.serviceregistry.internal.file;

import java.io.IOException;

/** Thrown if a text file is too large or not UTF-8. The message names neither the file nor its content, which may be secret. */
public final class InvalidTextException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String problem;

    InvalidTextException(String problem, String expected) {
        super(problem + " (expected: " + expected + ')');
        this.problem = problem;
    }

    /** Returns the message without its expectation, such as {@code line 3 is not UTF-8}. */
    public String problem() {
        return problem;
    }
}
