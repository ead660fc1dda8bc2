package io.serviceregistry.client;

/**
 * A listener for the events of a {@link Registration}. Callbacks run one at a time and in order, on a thread that all listeners of the
 * client share. A callback that blocks delays other callbacks, but not renewals. Exceptions that it throws are logged.
 */
public interface RegistrationListener {

    /** Called when the state of the registration has changed. */
    default void stateChanged(RegistrationState previous, RegistrationState current) {}

    /**
     * Called when the registry starts to deny access to the caller. The registration keeps retrying, in state {@code Registering} or
     * {@code Unreachable}, until it is {@code Registered}.
     *
     * @param refusal the error that the registry returned
     */
    default void refused(AccessRefusedException refusal) {}

    /**
     * Called when a renewal has revived an expired lease. Other clients saw the instance as {@code LAPSED} in the meantime.
     *
     * @param leaseId the lease, which is valid again
     */
    default void recovered(long leaseId) {}

    /**
     * Called when the registry has removed the instance because the registration was closed. Not called if the lease is left to expire.
     *
     * @param revision the revision of the removal
     */
    default void deregistered(long revision) {}
}
