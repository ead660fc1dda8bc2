package io.serviceregistry.cli.text;

import com.google.protobuf.Descriptors.EnumValueDescriptor;
import java.util.Locale;

/** Returns the names under which the constants of the public schema are printed. */
public final class EnumNames {
    /** The name of a value that is not set, or that comes from a newer schema. */
    public static final String UNRECOGNIZED = "UNRECOGNIZED";

    private EnumNames() {}

    /** Returns the name without the prefix of its enum, such as {@code DRAINING}, or {@link #UNRECOGNIZED}. */
    public static String upperCase(Enum<?> constant) {
        return withoutPrefix(
                constant.name(),
                constant.getDeclaringClass().getEnumConstants()[0].name());
    }

    /** Returns the same name in lower case, such as {@code leader}. */
    public static String lowerCase(Enum<?> constant) {
        return upperCase(constant).toLowerCase(Locale.ROOT);
    }

    /** Returns the lower-case name of a value that was read by reflection. */
    public static String lowerCase(EnumValueDescriptor value) {
        return withoutPrefix(value.getName(), value.getType().getValues().get(0).getName())
                .toLowerCase(Locale.ROOT);
    }

    private static String withoutPrefix(String name, String firstConstant) {
        // The first constant of every enum in the schema is PREFIX_UNSPECIFIED.
        String prefix = firstConstant.replace("UNSPECIFIED", "");
        return name.startsWith(prefix) && !name.equals(firstConstant) ? name.substring(prefix.length()) : UNRECOGNIZED;
    }
}
