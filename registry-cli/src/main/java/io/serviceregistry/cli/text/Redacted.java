package io.serviceregistry.cli.text;

import java.util.regex.Pattern;

/** Masks secrets in user input that a message repeats. The input may be malformed, so it is not parsed. */
public final class Redacted {
    private static final Pattern TOKEN = Pattern.compile("(reg_[\\w.-]{1,64}_)[0-9a-f]{64}");
    private static final Pattern JWT = Pattern.compile("\\beyJ[\\w-]++\\.eyJ[\\w.-]++");

    private Redacted() {}

    /** Masks the credentials and the query of a URL, and tokens. */
    public static String of(String value) {
        int at = value.lastIndexOf('@');
        int slashes = value.indexOf("//");
        String masked = at < 0
                ? value
                : value.substring(0, slashes >= 0 && slashes < at ? slashes + 2 : 0) + "..." + value.substring(at);
        int query = masked.indexOf('?');
        return tokens(query >= 0 && masked.indexOf('=', query) > 0 ? masked.substring(0, query) + "?..." : masked);
    }

    /** Cuts off the value that became part of a key because the space after its colon is missing. */
    public static String key(String key) {
        return of(key.replaceFirst("(?s)([:=]).+", "$1..."));
    }

    /** Masks tokens and the credentials of URLs in a whole message. */
    public static String message(String message) {
        return tokens(message.replaceAll("://\\S{1,2048}@", "://...@"));
    }

    private static String tokens(String text) {
        return JWT.matcher(TOKEN.matcher(text).replaceAll("$1...")).replaceAll("eyJ...");
    }
}
