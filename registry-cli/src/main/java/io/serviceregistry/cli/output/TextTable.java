package io.serviceregistry.cli.output;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** A text table with a header and aligned columns. Color codes do not count towards the width of a cell. */
public final class TextTable {
    private static final String GAP = "  ";

    private final List<String> headers;
    private final List<List<Cell>> rows = new ArrayList<>();

    public TextTable(String... headers) {
        this.headers = List.of(headers);
    }

    /** Adds a row with one value per column. A value that is not a {@link Cell} is shown as uncolored text. */
    public TextTable row(Object... cells) {
        if (cells.length != headers.size()) {
            throw new IllegalArgumentException("cells: " + cells.length + " (expected: " + headers.size() + ')');
        }
        rows.add(Stream.of(cells)
                .map(value -> value instanceof Cell cell ? cell : Cell.of(value.toString()))
                .toList());
        return this;
    }

    /** Renders the table, header first, without trailing spaces. */
    public List<String> lines(ColorMode style) {
        int[] widths = new int[headers.size()];
        for (int column = 0; column < widths.length; column++) {
            widths[column] = headers.get(column).length();
            for (List<Cell> row : rows) {
                widths[column] = Math.max(widths[column], row.get(column).text().length());
            }
        }
        List<String> lines = new ArrayList<>();
        lines.add(style.paint(
                TerminalColorRole.STRONG, line(headers.stream().map(Cell::of).toList(), widths, ColorMode.PLAIN)));
        rows.forEach(row -> lines.add(line(row, widths, style)));
        return lines;
    }

    private static String line(List<Cell> cells, int[] widths, ColorMode style) {
        StringBuilder line = new StringBuilder();
        int padding = 0;
        for (int column = 0; column < widths.length; column++) {
            Cell cell = cells.get(column);
            if (!cell.text().isEmpty()) {
                line.append(" ".repeat(padding)).append(style.paint(cell.tone(), cell.text()));
                padding = 0;
            }
            padding += widths[column] - cell.text().length() + GAP.length();
        }
        return line.toString();
    }

    /**
     * A cell of a table row.
     *
     * @param text the content, in which control characters are escaped
     * @param tone the color or emphasis on a terminal
     */
    public record Cell(String text, TerminalColorRole tone) {
        public Cell {
            text = TerminalEscaper.escape(text);
        }

        public static Cell of(String text) {
            return new Cell(text, TerminalColorRole.PLAIN);
        }
    }
}
