package io.serviceregistry.node.api.validation;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Removes the credentials from an address, and keeps all that tells it from other addresses. */
public final class UrlCredentials {
    private static final Pattern USER_INFO = Pattern.compile("^([A-Za-z][A-Za-z0-9+.-]*://)?+[^/?#]*@");
    private static final Pattern QUERY = Pattern.compile("([^?#]*)\\?([^#]*)(.*)", Pattern.DOTALL);
    private static final Pattern SECRET_PARAMETER =
            Pattern.compile("(?i)[^=]*(password|passwd|pwd|secret|token|api[_-]?key)=");

    private UrlCredentials() {}

    /** Returns the address without {@code user:password@}, and without query parameters such as {@code password}. The scheme is optional. */
    public static String remove(String address) {
        String withoutUser = USER_INFO.matcher(address).replaceFirst("$1");
        Matcher parts = QUERY.matcher(withoutUser);
        if (!parts.matches()) {
            return withoutUser;
        }
        String query = Stream.of(parts.group(2).split("&", -1))
                .filter(parameter -> !SECRET_PARAMETER.matcher(parameter).lookingAt())
                .collect(Collectors.joining("&"));
        return query.equals(parts.group(2))
                ? withoutUser
                : parts.group(1) + (query.isEmpty() ? "" : '?' + query) + parts.group(3);
    }
}
