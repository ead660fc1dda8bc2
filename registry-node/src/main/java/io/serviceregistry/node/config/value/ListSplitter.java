package io.serviceregistry.node.config.value;

import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Splits a string into values. Accepts {@code a,b}, {@code a b}, and {@code ["a", "b"]} as often written in environment variables. */
public final class ListSplitter {
    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+|;(?=\\w+://)");
    private static final Pattern BEFORE_URL = Pattern.compile("[,;\\s](?=\\w+://)");
    private static final Pattern IPV6_IN_BRACKETS = Pattern.compile("\\[[\\p{XDigit}.]*:[\\p{XDigit}.]*:[^],\\s]*]");

    private ListSplitter() {}

    public static List<String> split(String text) {
        boolean inBrackets = text.startsWith("[")
                && text.endsWith("]")
                && !IPV6_IN_BRACKETS.matcher(text).lookingAt();
        return Stream.of(SEPARATOR.split(inBrackets ? text.substring(1, text.length() - 1) : text))
                .map(item -> inBrackets ? item.replaceFirst("^([\"'])(.*)\\1$", "$2") : item)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    /** Splits an item of a YAML list. A URL is never split, since its password may contain a comma. */
    public static List<String> splitItem(String item) {
        if (!item.contains("://")) {
            return split(item);
        }
        return Stream.of(BEFORE_URL.split(item))
                .map(url -> url.replaceFirst("(?<![,\\s])[,\\s]++$", ""))
                .toList();
    }
}
