package io.serviceregistry.cli.chaos.application;

import java.math.BigDecimal;

/** A number of calls, or a percentage of all calls. */
public record CallLimit(BigDecimal amount, boolean percent) {
    private static final BigDecimal HUNDRED = BigDecimal.valueOf(100);

    /** Parses a value such as {@code 5} or {@code 2.5%}. */
    public static CallLimit parse(String option, String text) {
        String value = text.strip();
        if (value.matches("[0-9]+|[0-9]*\\.?[0-9]+ ?%")) {
            CallLimit limit =
                    new CallLimit(new BigDecimal(value.replace("%", "").strip()), value.endsWith("%"));
            if (!limit.percent || limit.amount.compareTo(HUNDRED) <= 0) {
                return limit;
            }
        }
        throw new IllegalArgumentException(
                option + ": '" + text + "' (expected: a number of calls such as 5, or a share such as 2.5%)");
    }

    boolean isExceededBy(int count, int calls) {
        BigDecimal allowed =
                percent ? amount.multiply(BigDecimal.valueOf(calls)).movePointLeft(2) : amount;
        return BigDecimal.valueOf(count).compareTo(allowed) > 0;
    }

    @Override
    public String toString() {
        return amount.toPlainString() + (percent ? "%" : "");
    }
}
