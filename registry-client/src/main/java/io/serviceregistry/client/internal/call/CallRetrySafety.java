package io.serviceregistry.client.internal.call;

/** Classifies a call by whether it is safe to retry. */
public enum CallRetrySafety {
    /** A read, which is always safe to retry. */
    READ,
    /** A write that is safe to retry, because it has a request id or is idempotent. */
    REPEATABLE_WRITE,
    /** A write that could take effect twice. It is retried only if the previous attempt was certainly not applied. */
    SINGLE_WRITE
}
