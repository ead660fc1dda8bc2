package io.serviceregistry.client;

/** Whether callers need rights. */
public enum AccessMode {
    /** Everybody may do everything but see and change rights. */
    OPEN,
    /** Callers may do what their grants allow. */
    CLOSED,
    /** A mode that this library is too old to know. */
    UNRECOGNIZED
}
