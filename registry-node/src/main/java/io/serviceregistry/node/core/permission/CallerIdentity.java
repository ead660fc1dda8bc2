package io.serviceregistry.node.core.permission;

import java.util.List;
import java.util.stream.Stream;

/**
 * The identity of a caller, as established by the node that received the request. A registry token remains unverified until its hash is
 * checked against a grant in the replicated state, so a lagging node cannot authenticate a revoked token.
 *
 * @param names the principal names that the node has authenticated
 * @param token the principal name that the token claims, or empty if there is no token
 * @param tokenHash the SHA-256 of the token
 * @param address the caller's remote address
 * @param user the verified user of a JWT, or empty. It is only recorded, and matches no grant
 */
public record CallerIdentity(List<String> names, String token, String tokenHash, String address, String user) {
    /** The principal name that matches every caller. */
    public static final String ANONYMOUS = "anonymous";

    // Prefixes of principal names. The authentication method determines the prefix; a caller cannot choose it.
    public static final String OPERATOR_PREFIX = "operator:";
    public static final String TOKEN_PREFIX = "token:";

    public static final int MAX_NAME_BYTES = 255;

    public CallerIdentity {
        names = List.copyOf(names);
    }

    public CallerIdentity(List<String> names, String token, String tokenHash, String address) {
        this(names, token, tokenHash, address, "");
    }

    /** Returns the prefix of the names from a JWT issuer, whose own name is empty if it is {@code auth.jwt-issuer}. */
    public static String jwtPrefix(String issuer) {
        return issuer.isEmpty() ? "jwt:" : "jwt@" + issuer + ':';
    }

    public static CallerIdentity anonymous(String address) {
        return new CallerIdentity(List.of(), "", "", address);
    }

    public boolean isAnonymous() {
        return names.isEmpty() && token.isEmpty();
    }

    /** Returns true if the caller is an operator, who has all permissions regardless of the grants. */
    public boolean isOperator() {
        for (String name : names) {
            if (name.startsWith(OPERATOR_PREFIX)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the token's principal name, if any, followed by the authenticated names. */
    public List<String> allNames() {
        return token.isEmpty()
                ? names
                : Stream.concat(Stream.of(token), names.stream()).toList();
    }

    public CallerIdentity withNames(List<String> others) {
        return new CallerIdentity(others, token, tokenHash, address, user);
    }

    /** Returns the user, or else the first name, or an empty string for an anonymous caller. Overrides store this text. */
    public String author() {
        if (!user.isEmpty()) {
            return user;
        }
        return token.isEmpty() && !names.isEmpty() ? names.get(0) : token;
    }

    /** Returns the principal names, abbreviated if long, because errors are sent in gRPC trailers, which clients limit to 8 KiB. */
    public String abbreviated() {
        String all = toString();
        return all.length() <= MAX_NAME_BYTES
                ? all
                : allNames().get(0) + " and " + (allNames().size() - 1) + " more";
    }

    /** Returns the user and the abbreviated names, for messages. */
    public String describe() {
        return hasSeparateUser() ? user + " (" + abbreviated() + ')' : abbreviated();
    }

    private boolean hasSeparateUser() {
        return !user.isEmpty() && !names.equals(List.of(user));
    }

    /** Returns the principal names for display. The change history stores this text, so changing it requires a new feature level. */
    @Override
    public String toString() {
        if (names.isEmpty()) {
            return token.isEmpty() ? ANONYMOUS : token;
        }
        return token.isEmpty() && names.size() == 1 ? names.get(0) : String.join(", ", allNames());
    }
}
