package io.serviceregistry.cli.text;

import java.util.regex.Pattern;

/** Masks secrets in user input that is quoted in a message. Works without parsing the input, which may be malformed. */
public final class SecretRedactor {
    private static final Pattern TOKEN = Pattern.compile("(reg_[\\w.-]{1,64}_)[0-9a-f]{64}");
    private static final Pattern JWT = Pattern.compile("\\beyJ[\\w-]++\\.eyJ[\\w.-]++");

    private SecretRedactor() {}

    /** Returns the value with tokens, URL credentials and the URL query masked. */
    public static String value(String value) {
        int at = value.lastIndexOf('@');
        int slashes = value.indexOf("//");
        String masked = at < 0
                ? value
                : value.substring(0, slashes >= 0 && slashes < at ? slashes + 2 : 0) + "..." + value.substring(at);
        int query = masked.indexOf('?');
        return tokens(query >= 0 && masked.indexOf('=', query) > 0 ? masked.substring(0, query) + "?..." : masked);
    }

    /** Returns a key or option name without the value that is attached to it by a colon or an equals sign. */
    public static String key(String key) {
        return value(key.replaceFirst("(?s)([:=]).+", "$1..."));
    }

    /** Returns the message with tokens and URL credentials masked. */
    public static String message(String message) {
        return tokens(message.replaceAll("://\\S{1,2048}@", "://...@"));
    }

    private static String tokens(String text) {
        return JWT.matcher(TOKEN.matcher(text).replaceAll("$1...")).replaceAll("eyJ...");
    }
}
