package io.serviceregistry.internal;

/** The access rules that the state machine shares with {@code registryctl}. Apply uses them, so a change needs a new feature level. */
public final class AccessSyntax {
    /** The placeholder that readers get instead of a secret. */
    public static final String REDACTED = "(hidden)";

    private AccessSyntax() {}

    /** Returns true if a name equals a pattern, or starts with the text before the pattern's final {@code *}. */
    public static boolean matches(String pattern, String name) {
        return pattern.endsWith("*") ? name.regionMatches(0, pattern, 0, pattern.length() - 1) : name.equals(pattern);
    }
}
