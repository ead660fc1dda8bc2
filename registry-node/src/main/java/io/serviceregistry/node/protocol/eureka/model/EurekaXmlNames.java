package io.serviceregistry.node.protocol.eureka.model;

import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Escapes metadata keys as XML element names, as Eureka does. One invalid name would make a document unreadable for every client. */
public final class EurekaXmlNames {
    private static final Pattern ESCAPE = Pattern.compile("__|_-|_\\.(\\p{XDigit}{4})");

    private EurekaXmlNames() {}

    static String escape(String key) {
        StringBuilder name = new StringBuilder();
        for (int i = 0; i < key.length(); i++) {
            char character = key.charAt(i);
            if (character == '_') {
                name.append("__");
            } else if (character == '$') {
                name.append("_-");
            } else if (isSafe(key, i)) {
                name.append(character);
            } else {
                name.append("_.").append(HexFormat.of().toHexDigits(character));
            }
        }
        return name.toString();
    }

    public static String unescape(String name) {
        return ESCAPE.matcher(name)
                .replaceAll(found -> Matcher.quoteReplacement(
                        switch (found.group()) {
                            case "__" -> "_";
                            case "_-" -> "$";
                            default -> String.valueOf((char) HexFormat.fromHexDigits(found.group(1)));
                        }));
    }

    /**
     * Returns true if the character needs no escape. A namespace-aware parser rejects a colon as an undeclared prefix, and a DOM rejects an
     * element named {@code xmlns}.
     */
    private static boolean isSafe(String key, int at) {
        char character = key.charAt(at);
        return at == 0
                ? isLetter(character) && !key.equals("xmlns")
                : isLetter(character) || "0123456789.-".indexOf(character) >= 0;
    }

    /** Returns true for Latin-1 letters. For other letters, the editions of XML, and so the parsers, disagree on validity in names. */
    private static boolean isLetter(char character) {
        return Character.isLetter(character) && (character < 0x80 || (character >= 0xC0 && character <= 0xFF));
    }
}
