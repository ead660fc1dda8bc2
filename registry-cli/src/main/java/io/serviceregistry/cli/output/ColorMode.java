package io.serviceregistry.cli.output;

/** Whether terminal output uses ANSI colors. */
public enum ColorMode {
    /** No colors. Used for files and pipes, and if {@code NO_COLOR} is set. */
    PLAIN,
    /** ANSI colors. Used for terminals. */
    COLOURED;

    private static final String RESET = "\u001b[0m";

    /** Returns the text wrapped in the ANSI codes of the tone, or unchanged if colors are disabled. */
    public String paint(TerminalColorRole tone, String text) {
        return this == PLAIN || tone == TerminalColorRole.PLAIN || text.isEmpty() ? text : tone.code() + text + RESET;
    }
}
