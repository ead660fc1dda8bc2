package io.serviceregistry.cli.command.common;

/** The output format of a command, selected with {@code --output}. */
enum OutputFormat {
    /** Human-readable output with aligned columns and colors. May change between releases. */
    TABLE,
    /** Machine-readable output: one line of JSON in a documented format. */
    JSON;

    @Override
    public String toString() {
        return name().toLowerCase(java.util.Locale.ROOT);
    }
}
