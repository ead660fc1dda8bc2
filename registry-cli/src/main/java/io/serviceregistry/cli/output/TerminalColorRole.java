package io.serviceregistry.cli.output;

/** The meaning of a color in terminal output. Color only reinforces the text, and never carries information of its own. */
public enum TerminalColorRole {
    PLAIN(""),
    /** A healthy state, shown in green. */
    GOOD("\u001b[32m"),
    /** A warning, shown in yellow. */
    ATTENTION("\u001b[33m"),
    /** A failure, shown in red. */
    BAD("\u001b[31m"),
    /** Emphasis, shown in bold. */
    STRONG("\u001b[1m");

    private final String code;

    TerminalColorRole(String code) {
        this.code = code;
    }

    String code() {
        return code;
    }
}
