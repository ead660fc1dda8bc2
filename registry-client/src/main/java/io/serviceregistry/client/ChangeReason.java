package io.serviceregistry.client;

/** The cause of the most recent change to an instance. */
public enum ChangeReason {
    /** The instance was newly registered. */
    REGISTERED,
    /** A new registration replaced the existing one, and the previous lease holder is fenced. */
    REPLACED,
    /** The registrant updated the status, metadata, health checks or weight. */
    UPDATED,
    /** The lease expired. The instance stays registered with status {@code LAPSED} until its removal delay ends. */
    LAPSED,
    /** An expired lease was renewed before the instance was removed, and is valid again. */
    RECOVERED,
    /** The instance was deregistered on request. */
    DEREGISTERED,
    /** The instance was removed because its lease stayed expired for the whole removal delay. */
    EXPIRED,
    /** An operator set, changed or removed a status override, or the override expired. */
    OVERRIDDEN,
    /** Self-preservation started or ended for the service of the instance. */
    HELD,
    /** The cause is unknown, because the client missed the change and received only the resulting state. Never sent by the registry. */
    UNTOLD,
    /** A change reason added in a newer registry version than this client library supports. */
    UNRECOGNIZED
}
