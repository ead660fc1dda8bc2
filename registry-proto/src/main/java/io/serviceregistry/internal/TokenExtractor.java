package io.serviceregistry.internal;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Extracts the token from the text of a file or an environment variable. The token may be bare, quoted, prefixed with {@code Bearer}, in an
 * assignment such as {@code REGISTRY_TOKEN=...}, or in the JSON that {@code registryctl} prints.
 */
public final class TokenExtractor {
    private static final Pattern IN_JSON = Pattern.compile("\"(?:access_)?token\"\\s*:\\s*\"([^\"\\\\]*)\"");
    private static final Pattern ASSIGNED =
            Pattern.compile("(?im)^[ \\t]*+(?:export |set |\\$env:)?(?:\\w+[_.])?token[ \\t]*(?:=|: )(?!=)(.*)$");
    private static final Pattern IN_QUOTES = Pattern.compile("([\"'])(.*)\\1");
    private static final Pattern SCHEME = Pattern.compile("(?i)^(?:Authorization: *)?Bearer +");

    private TokenExtractor() {}

    /** Returns the token if the text has exactly one and it is a valid header value. gRPC would drop an invalid value and log its bytes. */
    public static Optional<String> findIn(String given) {
        String text = given.strip();
        if (isWord(text) && text.chars().noneMatch(c -> "\"'={".indexOf(c) >= 0)) {
            return Optional.of(text); // fast path, as this runs for every call
        }
        boolean json = text.startsWith("{");
        List<String> found = (json ? IN_JSON : ASSIGNED)
                .matcher(text)
                .results()
                .map(match -> match.group(1).split("\\s#", 2)[0].strip())
                .distinct()
                .toList();
        if (found.size() > 1 || (json && found.isEmpty())) {
            return Optional.empty();
        }
        String value = found.isEmpty() ? text : found.get(0);
        var quoted = IN_QUOTES.matcher(value);
        return Optional.of(SCHEME.matcher(quoted.matches() ? quoted.group(2) : value)
                        .replaceFirst(""))
                .filter(TokenExtractor::isWord);
    }

    private static boolean isWord(String text) {
        return !text.isEmpty() && text.chars().allMatch(c -> c > ' ' && c <= '~');
    }
}
