package io.serviceregistry.cli.command.option;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * An option value that is either a duration or a keyword for "unlimited", such as {@code none} or {@code never}.
 *
 * @param duration the duration, or null if the keyword was given
 */
record DurationOrKeyword(@Nullable Duration duration) {
    /** Parses the value of {@code --ttl}: a duration or {@code none}. */
    static final class Ttl implements ITypeConverter<DurationOrKeyword> {
        @Override
        public DurationOrKeyword convert(String value) {
            return parse(value, "none");
        }
    }

    /** Parses the value of {@code --remove-after}, or of a grant's {@code --for}: a duration or {@code never}. */
    static final class RemoveAfter implements ITypeConverter<DurationOrKeyword> {
        @Override
        public DurationOrKeyword convert(String value) {
            return parse(value, "never");
        }
    }

    private static DurationOrKeyword parse(String value, String keyword) {
        if (value.equals(keyword)) {
            return new DurationOrKeyword(null);
        }
        try {
            return new DurationOrKeyword(new DurationConverter().convert(value));
        } catch (TypeConversionException e) {
            throw new TypeConversionException(e.getMessage() + ", or " + keyword);
        }
    }
}
