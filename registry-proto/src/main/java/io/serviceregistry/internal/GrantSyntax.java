package io.serviceregistry.internal;

import java.util.regex.Pattern;

/** The rules for grants. Nodes enforce them, and {@code registryctl} checks files against them. */
public final class GrantSyntax {

    public static final int MAX_RULES = 64;
    public static final int MAX_NOTE_BYTES = 255;

    /** Maximum size of the lock name or key in a rule. */
    public static final int MAX_LOCK_OR_KEY_BYTES = 512;

    /** The pattern for the name of a JWT issuer. It has no separator, so no wildcard can cover the callers of two issuers. */
    public static final String ISSUER_NAME = "[a-z0-9-]{1,32}";

    /** Describes {@link #SUBJECT} in error messages. */
    public static final String SUBJECT_SYNTAX =
            "anonymous, token:NAME, spiffe://DOMAIN/PATH, jwt:NAME or jwt@ISSUER:NAME";

    /** Matches the subject of a grant. A wildcard must follow a separator, so that a grant for {@code ci/*} cannot match {@code cinema}. */
    public static final Pattern SUBJECT =
            Pattern.compile("anonymous|token:[A-Za-z0-9._-]{1,64}|(spiffe://[A-Za-z0-9._/-]*|jwt(@" + ISSUER_NAME
                    + ")?:[^\\p{C}*]*)((?<=[/:])\\*|(?<![/:]))");

    public static final Pattern NAMES = Pattern.compile("[A-Za-z0-9._-]{1,255}|[A-Za-z0-9._-]{0,254}\\*");

    /** Describes {@link #hasValidScope} in error messages. */
    public static final String SCOPE_SYNTAX = "admin on */* or NAMESPACE/*, and backup only on */*";

    private GrantSyntax() {}

    /** Returns false if a rule limits ADMIN to some services, or BACKUP to anything. */
    public static boolean hasValidScope(boolean hasAdmin, boolean hasBackup, String namespace, String service) {
        return (service.equals("*") || !(hasAdmin || hasBackup)) && (namespace.equals("*") || !hasBackup);
    }
}
