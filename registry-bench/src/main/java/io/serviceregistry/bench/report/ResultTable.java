package io.serviceregistry.bench.report;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A plain-text table with a header row. The first column is left-aligned and the others are right-aligned. */
public final class ResultTable {
    private static final String GAP = "  ";

    private final List<List<String>> rows = new ArrayList<>();

    public ResultTable(String... headers) {
        rows.add(List.of(headers));
    }

    /** Returns a table whose rows are the name of a measurement, its unit and its value. */
    public static ResultTable ofMeasurements() {
        return new ResultTable("measure", "unit", "figure");
    }

    /** Appends a row, which must have one cell per header. A {@code Double} is {@linkplain #formatNumber formatted}. */
    public void row(Object... cells) {
        if (cells.length != rows.get(0).size()) {
            throw new IllegalArgumentException(
                    "cells: " + cells.length + " (expected: " + rows.get(0).size() + ')');
        }
        rows.add(Stream.of(cells)
                .map(cell -> cell instanceof Double number ? formatNumber(number) : cell.toString())
                .toList());
    }

    /** Returns one line for each reason of failed calls, with its count. */
    public static String formatFailures(Map<String, Long> failures) {
        return failures.entrySet().stream()
                .map(each -> "  " + each.getValue() + " x " + each.getKey() + '\n')
                .collect(Collectors.joining());
    }

    /** Formats a number with two decimals below 10, one below 100, and otherwise none, with thousands separators. NaN becomes "-". */
    public static String formatNumber(double value) {
        if (Double.isNaN(value)) {
            return "-";
        }
        double size = Math.abs(value);
        if (size >= 99.95) {
            return String.format(Locale.ROOT, "%,.0f", value);
        }
        return String.format(Locale.ROOT, size >= 9.995 ? "%.1f" : "%.2f", value);
    }

    /** Returns the formatted table, without trailing spaces. */
    @Override
    public String toString() {
        int[] widths = new int[rows.get(0).size()];
        rows.forEach(row -> Arrays.setAll(
                widths, column -> Math.max(widths[column], row.get(column).length())));
        StringBuilder text = new StringBuilder();
        for (List<String> row : rows) {
            StringBuilder line = new StringBuilder();
            for (int column = 0; column < widths.length; column++) {
                String cell = row.get(column);
                String padding = " ".repeat(widths[column] - cell.length());
                line.append(column == 0 ? cell + padding : GAP + padding + cell);
            }
            text.append(line.toString().stripTrailing()).append('\n');
        }
        return text.toString();
    }
}
