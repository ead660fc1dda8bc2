package io.serviceregistry.testkit;

import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Markdown table for a page in {@code docs/reference}, whose cells come from comments and help texts. */
public final class ReferenceTable {
    private final StringBuilder text = new StringBuilder();

    public ReferenceTable(String... headings) {
        row(headings);
        text.append("| --- ".repeat(headings.length)).append("|\n");
    }

    /** Adds a row. Javadoc's code tags, 'quoted' text and --options become code spans, and paths below {@code docs} become links. */
    public void row(String... cells) {
        String row = Stream.of(cells).map(cell -> cell.replace("|", "\\|")).collect(Collectors.joining(" | "));
        text.append(("| " + row + " |")
                .replaceAll("\\s+", " ")
                .replaceAll("\\{@code (.*?)}", "`$1`")
                .replaceAll("(?<= )'([^']+)'", "`$1`")
                // The lookahead skips an option that is inside a code span already.
                .replaceAll("(?<= )--[a-z-]+(?=[^`]*(`[^`]*`[^`]*)*$)", "`$0`")
                .replaceAll("docs/([\\w-]+/([\\w-]+\\.md)(#[\\w-]+)?)", "[$2](../$1)"));
        text.append('\n');
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
