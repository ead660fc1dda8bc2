package io.serviceregistry.node.auth;

/** Thrown if a JWT is rejected. The message continues the words "the JWT", and names the claim or setting to correct. */
final class InvalidJwtException extends Exception {
    private final boolean retryable;

    InvalidJwtException(String reason) {
        this(reason, false);
    }

    InvalidJwtException(String reason, boolean retryable) {
        super(reason, null, false, false);
        this.retryable = retryable;
    }

    /** Returns true if another node, or this one a little later, may accept the JWT. */
    boolean isRetryable() {
        return retryable;
    }
}
