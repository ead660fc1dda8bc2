package io.serviceregistry.client;

/** Whether the registry enforces access control. */
public enum AccessMode {
    /** Access control is not enforced: any caller may do anything except read and change permissions. */
    OPEN,
    /** Access control is enforced: callers may do only what their grants allow. */
    CLOSED,
    /** An access mode added in a newer registry version than this client library supports. */
    UNRECOGNIZED
}
