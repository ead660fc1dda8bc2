package io.serviceregistry.node.auth;

import io.serviceregistry.node.config.section.JwtConfig;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.permission.CallerIdentity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The caller that the claims of a verified JWT describe. Its names and its user start with the prefix of their issuer, which no claim can
 * influence.
 *
 * @param names the names to which grants apply
 * @param user the name that is recorded for the caller's changes, or empty if the JWT has none
 * @param subject the claim {@code sub}, which identifies the user even after a change of name, or empty
 * @param hasGroups true if the names come from a list, so that other users may have the same ones
 */
public record JwtCaller(JwtConfig issuer, List<String> names, String user, String subject, boolean hasGroups) {
    /** Maximum number of names per JWT, because every request looks up the grants of each. Entra ID sends up to 200 groups. */
    static final int MAX_NAMES = 1_000;

    /** Maximum length of the list of claims in an error, because gRPC clients limit the size of trailers. */
    private static final int MAX_LISTED_CHARACTERS = 400;

    private static final Pattern PRINTABLE = Pattern.compile("\\P{C}+");

    static JwtCaller of(JwtConfig issuer, Map<String, Object> claims) throws InvalidJwtException {
        String prefix = CallerIdentity.jwtPrefix(issuer.name());
        Object claim = claim(claims, issuer.claim());
        List<String> names = (claim instanceof List<?> list ? list.stream() : Stream.ofNullable(claim))
                .flatMap(value -> text(value, CallerIdentity.MAX_NAME_BYTES - prefix.length()).stream())
                .filter(name -> !name.contains("*")) // no grant can name it
                .map(prefix::concat)
                .distinct()
                .toList();
        if (claim == null) {
            throw new InvalidJwtException("has no " + describeClaim(issuer) + explainAbsence(claims, issuer.claim()));
        }
        if (names.isEmpty() || names.size() > MAX_NAMES) {
            throw new InvalidJwtException("has " + names.size() + " names in its " + describeClaim(issuer)
                    + (claim instanceof Map<?, ?> nested
                            ? ", which is an object with " + listed(nested)
                            : " (expected: 1.." + MAX_NAMES + " strings without * or control characters)"));
        }
        return new JwtCaller(
                issuer,
                names,
                findUser(issuer, claims).map(prefix::concat).orElse(""),
                text(claims.get("sub"), CallerIdentity.MAX_NAME_BYTES).orElse(""),
                claim instanceof List);
    }

    /** Names the claim to which grants apply, and its setting. */
    public String describeClaim() {
        return describeClaim(issuer);
    }

    /** Returns the estimated heap of this caller. */
    long heapBytes() {
        return Stream.concat(names.stream(), Stream.of(user, subject))
                .mapToLong(text -> 48 + text.length())
                .sum();
    }

    private static String describeClaim(JwtConfig issuer) {
        return "claim " + issuer.claim() + " (" + issuer.setting(JwtConfig.CLAIM) + ')';
    }

    /** Falls back to {@code sub}, because the tokens that a provider issues to programs often lack the claims of a person. */
    private static Optional<String> findUser(JwtConfig issuer, Map<String, Object> claims) {
        // At some providers, users can enter any address. Some of these send the flag as a string.
        boolean unverified = "false".equals(String.valueOf(claims.get("email_verified")));
        List<String> paths = !issuer.userClaim().isEmpty()
                ? List.of(issuer.userClaim(), "sub")
                : unverified ? List.of("preferred_username", "sub") : List.of("preferred_username", "email", "sub");
        return paths.stream()
                .flatMap(path -> text(claim(claims, path), CallerIdentity.MAX_NAME_BYTES).stream())
                .findFirst();
    }

    private static Optional<String> text(@Nullable Object value, int maxLength) {
        return value instanceof String text
                        && text.codePointCount(0, text.length()) <= maxLength
                        && PRINTABLE.matcher(text).matches()
                ? Optional.of(text)
                : Optional.empty();
    }

    /** Returns the JWT claim at a dotted path. Names such as {@code kubernetes.io} contain dots, so the longest match is tried first. */
    private static @Nullable Object claim(Map<?, ?> claims, String path) {
        Object found = claims.get(path);
        for (int dot = path.lastIndexOf('.'); found == null && dot > 0; dot = path.lastIndexOf('.', dot - 1)) {
            if (claims.get(path.substring(0, dot)) instanceof Map<?, ?> nested) {
                found = claim(nested, path.substring(dot + 1));
            }
        }
        return found;
    }

    /** Recognizes how Entra ID replaces more groups than it sends: by a distributed claim of OpenID Connect, or by a flag. */
    private static String explainAbsence(Map<String, Object> claims, String path) {
        boolean omitted = (claims.get("_claim_names") instanceof Map<?, ?> distributed && distributed.containsKey(path))
                || (path.equals("groups") && claims.containsKey("hasgroups"));
        return omitted
                ? ": the provider omitted it because it is too long; let it send only the groups of this application, or use roles"
                : "; its claims are " + listed(claims);
    }

    private static String listed(Map<?, ?> claims) {
        String names = MessageEscaper.escapeMessage(
                claims.keySet().stream().map(String::valueOf).sorted().collect(Collectors.joining(", ")));
        return names.length() <= MAX_LISTED_CHARACTERS ? names : names.substring(0, MAX_LISTED_CHARACTERS) + "...";
    }
}
