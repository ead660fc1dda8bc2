package io.serviceregistry.node.core.access;

import java.util.List;
import java.util.stream.Stream;

/**
 * Who calls, as far as one node can tell. A token of the registry stays a claim until a state holds its hash against a grant: so a node
 * that lags behind cannot vouch for a token that was revoked.
 *
 * @param names those that the node has seen proof of
 * @param token the name that a token claims; empty without one
 * @param tokenHash the SHA-256 of that token
 * @param address where the call comes from
 */
public record Identity(List<String> names, String token, String tokenHash, String address) {
    /** The name that everybody has. */
    public static final String ANONYMOUS = "anonymous";

    // How names begin. Nobody chooses the beginning of his own.
    public static final String OPERATOR = "operator:";
    public static final String TOKEN = "token:";
    public static final String CERTIFICATE = "spiffe://";
    public static final String JWT = "jwt:";

    public static final int MAX_NAME_BYTES = 255;

    public Identity {
        names = List.copyOf(names);
    }

    public static Identity anonymous(String address) {
        return new Identity(List.of(), "", "", address);
    }

    public boolean isAnonymous() {
        return names.isEmpty() && token.isEmpty();
    }

    /** True for who may do everything, whatever the state says. */
    public boolean isOperator() {
        for (String name : names) {
            if (name.startsWith(OPERATOR)) {
                return true;
            }
        }
        return false;
    }

    /** His names and that of his token. */
    public List<String> allNames() {
        return token.isEmpty()
                ? names
                : Stream.concat(Stream.of(token), names.stream()).toList();
    }

    /** His names for people; the history keeps this text, so it belongs to the feature level. */
    @Override
    public String toString() {
        if (names.isEmpty()) {
            return token.isEmpty() ? ANONYMOUS : token;
        }
        return String.join(", ", allNames());
    }
}
