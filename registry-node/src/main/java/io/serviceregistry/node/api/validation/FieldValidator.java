package io.serviceregistry.node.api.validation;

import io.serviceregistry.node.api.error.FieldValidationException;
import java.nio.charset.StandardCharsets;
import java.util.function.IntPredicate;

/** Validates request fields of basic types. Each check returns the value or throws {@link FieldValidationException}. */
public final class FieldValidator {
    private FieldValidator() {}

    /** Validates a name: 1..max bytes of ASCII letters, digits, dots, underscores and hyphens. */
    public static String name(String field, String value, int max) {
        return checked(field, value, 1, max, FieldValidator::isNameCharacter, "[A-Za-z0-9._-]");
    }

    /** Validates a name that may be empty. */
    public static String optionalName(String field, String value, int max) {
        return checked(field, value, 0, max, FieldValidator::isNameCharacter, "[A-Za-z0-9._-]");
    }

    /** Validates a name that is one label of a DNS name, and that no other spelling equals there. */
    static String lowerCaseLabel(String field, String value) {
        return checked(
                field,
                value,
                1,
                63,
                each -> isNameCharacter(each) && each != '.' && !Character.isUpperCase(each),
                "[a-z0-9_-]");
    }

    /** Validates 1..max bytes of visible ASCII, without spaces or control characters. */
    public static String visible(String field, String value, int max) {
        return checked(field, value, 1, max, FieldValidator::isVisible, "visible ASCII");
    }

    /** Validates arbitrary text of at most {@code max} bytes in UTF-8. */
    public static String text(String field, String value, int max) {
        if (value.length() > max || bytes(value) > max) {
            throw new FieldValidationException(field, value, "0.." + max + " bytes");
        }
        return wellFormed(field, value);
    }

    /**
     * Validates that text can be encoded in UTF-8. JSON allows unpaired surrogates, which the receiving node would store unchanged, while
     * the other nodes would read a question mark from the log.
     */
    public static String wellFormed(String field, String value) {
        if (!consistsOf(value, character -> character < Character.MIN_SURROGATE)
                && !StandardCharsets.UTF_8.newEncoder().canEncode(value)) {
            throw new FieldValidationException(field, value, "text without half a surrogate pair");
        }
        return value;
    }

    /** Validates the range of an integer. A negative value is reported as the large unsigned value that the caller sent. */
    public static long number(String field, long value, long least, long greatest) {
        if (value < least || value > greatest) {
            String rule = greatest == Long.MAX_VALUE ? least + " or more, below 2^63" : least + ".." + greatest;
            throw new FieldValidationException(field, Long.toUnsignedString(value), rule);
        }
        return value;
    }

    /** Validates that a repeated field has at most {@code max} elements. */
    public static void count(String field, int count, int max) {
        if (count > max) {
            throw FieldValidationException.describing(field, count + " of them", "at most " + max);
        }
    }

    /** Returns the length of a string in UTF-8 bytes. */
    static int bytes(String value) {
        return value.getBytes(StandardCharsets.UTF_8).length;
    }

    /** Returns true if all characters are allowed. Uses a loop, because creating a stream would cost more than the check. */
    static boolean consistsOf(String value, IntPredicate allowed) {
        for (int i = 0; i < value.length(); i++) {
            if (!allowed.test(value.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    static boolean isVisible(int character) {
        return character > ' ' && character < 0x7F;
    }

    private static boolean isNameCharacter(int character) {
        return (character >= 'a' && character <= 'z')
                || (character >= 'A' && character <= 'Z')
                || (character >= '0' && character <= '9')
                || character == '.'
                || character == '_'
                || character == '-';
    }

    private static String checked(String field, String value, int min, int max, IntPredicate allowed, String alphabet) {
        if (value.length() < min || value.length() > max || !consistsOf(value, allowed)) {
            throw new FieldValidationException(field, value, min + ".." + max + " bytes of " + alphabet);
        }
        return value;
    }
}
