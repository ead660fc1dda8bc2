package io.serviceregistry.cli.login;

/** Thrown if an identity provider cannot be reached, rejects a request, or issues no usable token. The message names the remedy. */
public final class ProviderException extends Exception {
    private static final long serialVersionUID = 1L;

    /** The kind of failure. */
    public enum Kind {
        /** No valid response arrived. A retry may succeed. */
        UNAVAILABLE,
        /** The provider responded with an OAuth error. */
        REJECTED,
        /** The settings of the provider and of the nodes do not match. */
        MISCONFIGURED
    }

    private final Kind kind;
    private final String error;

    ProviderException(Kind kind, String message) {
        this(kind, "", message);
    }

    ProviderException(Kind kind, String error, String message) {
        super(message);
        this.kind = kind;
        this.error = error;
    }

    /** Returns the exception for an error response of RFC 6749. It is {@code temporary} if its HTTP status says so. */
    static ProviderException ofResponse(String error, String description, boolean temporary) {
        // Entra ID appends lines with trace ids.
        String firstLine = description.lines().findFirst().orElse("");
        return new ProviderException(
                temporary || error.equals("server_error") || error.equals("temporarily_unavailable")
                        ? Kind.UNAVAILABLE
                        : Kind.REJECTED,
                error,
                "the identity provider responded with " + error + (firstLine.isEmpty() ? "" : " (" + firstLine + ')'));
    }

    public Kind kind() {
        return kind;
    }

    /** Returns the error code of RFC 6749, such as {@code invalid_grant}, or an empty string if the provider sent none. */
    String error() {
        return error;
    }

    public String reason() {
        return String.valueOf(getMessage());
    }

    ProviderException withRemedy(String remedy) {
        return new ProviderException(kind, error, reason() + "; " + remedy);
    }
}
