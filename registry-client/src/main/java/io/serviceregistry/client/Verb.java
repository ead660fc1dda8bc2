package io.serviceregistry.client;

/** What a {@link Rule} allows. No verb includes another. */
public enum Verb {
    /** To read and watch a service. */
    DISCOVER,
    /** To register, renew, update and deregister its instances. */
    REGISTER,
    /** Its overrides, holds and history; on a whole namespace also zones; on everything also members and leadership. */
    OPERATE,
    /** Grants and backups. On everything alone. */
    ADMIN,
    /** A verb that this library is too old to know. */
    UNRECOGNIZED
}
