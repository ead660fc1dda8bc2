package io.serviceregistry.cli.command;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * An option value that is either a duration or a keyword for "unlimited", such as {@code none} or {@code never}.
 *
 * @param duration the duration, or null if the keyword was given
 */
record DurationOrWord(@Nullable Duration duration) {
    /** Parses the value of {@code --ttl}: a duration or {@code none}. */
    static final class Ttl implements ITypeConverter<DurationOrWord> {
        @Override
        public DurationOrWord convert(String value) {
            return parse(value, "none");
        }
    }

    /** Parses the value of {@code --remove-after}, or of a grant's {@code --for}: a duration or {@code never}. */
    static final class RemoveAfter implements ITypeConverter<DurationOrWord> {
        @Override
        public DurationOrWord convert(String value) {
            return parse(value, "never");
        }
    }

    private static DurationOrWord parse(String value, String word) {
        if (value.equals(word)) {
            return new DurationOrWord(null);
        }
        try {
            return new DurationOrWord(new DurationConverter().convert(value));
        } catch (TypeConversionException e) {
            throw new TypeConversionException(e.getMessage() + ", or " + word);
        }
    }
}
