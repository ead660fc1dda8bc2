package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.http.json.IntegerParser;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;

/** Parses scalar protobuf field values from their text in a path, a query or a JSON body. */
final class FieldValueParser {
    private static final BigInteger UINT64 = BigInteger.ONE.shiftLeft(64);
    private static final BigInteger UINT32 = BigInteger.ONE.shiftLeft(32);

    private FieldValueParser() {}

    /** Parses the value of a scalar field. {@code path} identifies the field in error messages. */
    static Object parse(FieldDescriptor field, String path, String text) {
        return switch (field.getType()) {
            case STRING -> string(path, text);
            case BYTES -> bytes(path, text);
            case BOOL -> bool(path, text);
            case UINT64 -> number(path, text, UINT64).longValue();
            case UINT32 -> number(path, text, UINT32).intValue();
            case DOUBLE -> decimal(path, text);
            case ENUM -> enumValue(field.getEnumType(), path, text);
            default ->
                throw new IllegalStateException(field.getFullName() + ": " + field.getType() + " (expected: "
                        + "a type that the public schema has)");
        };
    }

    /** Accepts only decimal notation. {@link Double#parseDouble} also accepts texts such as "NaN" and "5d". */
    private static double decimal(String path, String text) {
        if (!text.matches("-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]{1,2})?")) {
            throw new FieldValidationException(path, text, "a number, such as 2.5");
        }
        return Double.parseDouble(text);
    }

    /** Rejects text with an unpaired surrogate, which JSON can express but UTF-8 encoding would corrupt. */
    static String string(String path, String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw FieldValidationException.describing(path, "text with half a surrogate pair", "Unicode text");
        }
        return text;
    }

    /** Parses standard or URL-safe Base64, with or without padding and line breaks. The error omits the value, which may be a secret. */
    private static ByteString bytes(String path, String text) {
        String standard = text.replaceAll("[\\r\\n]", "").replace('-', '+').replace('_', '/');
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(standard);
        } catch (IllegalArgumentException e) {
            throw notBase64(path);
        }
        // The decoder drops leftover bits, so it also accepts plain text that no encoder writes, such as "5s".
        if (!Base64.getEncoder().encodeToString(bytes).startsWith(standard)) {
            throw notBase64(path);
        }
        return ByteString.copyFrom(bytes);
    }

    private static FieldValidationException notBase64(String path) {
        return FieldValidationException.describing(
                path, "not Base64", "bytes encoded in Base64, or plain text in the field text");
    }

    static Boolean bool(String path, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true" -> true;
            case "false" -> false;
            default -> throw new FieldValidationException(path, text, "true or false");
        };
    }

    private static BigInteger number(String path, String text, BigInteger exclusiveMax) {
        return IntegerParser.parse(text)
                .filter(number -> number.signum() >= 0 && number.compareTo(exclusiveMax) < 0)
                .orElseThrow(() -> new FieldValidationException(
                        path, text, "a whole number, 0.." + exclusiveMax.subtract(BigInteger.ONE)));
    }

    /**
     * Parses an enum value from its number or its case-insensitive name, with or without the type prefix. The unspecified value 0 is
     * accepted, because printers that include default values emit it.
     */
    private static EnumValueDescriptor enumValue(EnumDescriptor type, String path, String text) {
        String upper = text.toUpperCase(Locale.ROOT);
        return Stream.of(upper, prefix(type) + upper)
                .map(type::findValueByName)
                .filter(Objects::nonNull)
                .findFirst()
                .or(() -> IntegerParser.parse(text)
                        .flatMap(number -> type.getValues().stream()
                                .filter(value ->
                                        BigInteger.valueOf(value.getNumber()).equals(number))
                                .findFirst()))
                .orElseThrow(() -> new FieldValidationException(path, text, "one of " + shortNames(type)));
    }

    /** Returns the lower-case names of the enum values without the type prefix, omitting the unspecified value. */
    static List<String> shortNames(EnumDescriptor type) {
        return type.getValues().stream()
                .filter(value -> value.getNumber() != 0)
                .map(value -> value.getName().substring(prefix(type).length()).toLowerCase(Locale.ROOT))
                .toList();
    }

    private static String prefix(EnumDescriptor type) {
        return type.getName().replaceAll("(?<=[a-z])(?=[A-Z])", "_").toUpperCase(Locale.ROOT) + '_';
    }
}
