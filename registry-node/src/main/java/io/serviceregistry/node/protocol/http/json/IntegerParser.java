package io.serviceregistry.node.protocol.http.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Parses integers in every JSON notation: {@code 100}, {@code 100.0} and {@code 1e2}. Protobuf's JSON mapping accepts all of these, and
 * languages with a single number type print them.
 */
public final class IntegerParser {
    /** Allows far more than 64 bits, but bounds the cost of parsing: {@code 1e999999999} would need a gigabyte. */
    private static final Pattern FORM = Pattern.compile("-?[0-9]{1,40}(\\.[0-9]{1,40})?([eE][+-]?[0-9]{1,2})?");

    private IntegerParser() {}

    /** Returns the integer that the text denotes, or empty if it is not an integer. */
    public static Optional<BigInteger> parse(String text) {
        if (!FORM.matcher(text).matches()) {
            return Optional.empty();
        }
        try {
            return Optional.of(new BigDecimal(text).toBigIntegerExact());
        } catch (ArithmeticException e) {
            return Optional.empty(); // has a fraction
        }
    }
}
