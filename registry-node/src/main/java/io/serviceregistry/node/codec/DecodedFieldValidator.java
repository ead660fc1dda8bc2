package io.serviceregistry.node.codec;

import com.google.protobuf.Message;
import java.util.Comparator;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Field validation that the protobuf schema cannot express. Checks throw {@link CorruptLogException} when decoding, and
 * {@link IllegalArgumentException} when encoding, so that nothing is written that could not be read back.
 */
final class DecodedFieldValidator {
    private DecodedFieldValidator() {}

    /** Rejects a message with unknown fields, because ignoring them could change the meaning that the writer intended. */
    static void rejectUnknown(Message message) {
        if (message.getUnknownFields().getSerializedSize() > 0) { // Protobuf 3 has no isEmpty()
            throw corrupt(
                    message,
                    "unknown fields " + message.getUnknownFields().asMap().keySet() + " (expected: none)");
        }
    }

    /** Rejects a message that lacks a required field. */
    static void require(boolean present, Message message, String field) {
        if (!present) {
            throw corrupt(message, field + " is missing");
        }
    }

    /** Rejects a message that has more than {@code max} elements in a repeated field. */
    static void requireAtMost(int max, int count, Message message, String elements) {
        if (count > max) {
            throw corrupt(message, count + " " + elements + " (expected: <= " + max + ')');
        }
    }

    /** Returns the enum constant that is stored as the given number, and rejects the message if there is none. */
    static <E> E byNumber(E[] constants, ToIntFunction<E> numberOf, int number, Message message, String field) {
        for (E constant : constants) {
            if (numberOf.applyAsInt(constant) == number) {
                return constant;
            }
        }
        throw corrupt(message, field + ": " + number + " (expected: a known one)");
    }

    /** Rejects a key that is not greater than the previous key, which is null for the first key. */
    static <K extends Comparable<? super K>> void requireAscending(
            @Nullable K previous, K key, Message message, String field) {
        if (previous != null && Comparator.<K>naturalOrder().compare(previous, key) >= 0) {
            throw corrupt(message, field + ": " + key + " (expected: after " + previous + ')');
        }
    }

    /** Returns an exception that names the message type and the problem. */
    static CorruptLogException corrupt(Message message, String problem) {
        return new CorruptLogException(message.getDescriptorForType().getName() + ": " + problem);
    }

    /** Returns a string after checking that it can be encoded. An unpaired surrogate has no UTF-8 form and would be decoded differently. */
    static String text(String value, String field) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            if (!Character.isSurrogate(c)) {
                continue;
            }
            if (Character.isLowSurrogate(c)
                    || i + 1 == value.length()
                    || !Character.isLowSurrogate(value.charAt(i + 1))) {
                throw new IllegalArgumentException(field + ": unpaired surrogate at " + i + " (expected: Unicode)");
            }
            i++;
        }
        return value;
    }
}
