package io.serviceregistry.client;

import java.time.Instant;

/**
 * The lifecycle state of a {@link Registration}.
 *
 * <pre>
 * Registering              --lease granted------------------> Registered
 * Registering              --permanently rejected-----------> Rejected
 * Registered               --no node responds to a renewal--> Unreachable
 * Unreachable              --renewal succeeds---------------> Registered
 * Registered, Unreachable  --lease unknown------------------> Registering
 * any non-final state      --newer registration-------------> Fenced
 * Fenced                   --newer registration has ended---> Registered
 * any non-final state      --close()------------------------> Closed
 * </pre>
 *
 * <p>{@code Rejected} and {@code Closed} are final.
 */
public sealed interface RegistrationState {

    /** Returns true if the registration has stopped, so that its state never changes again. */
    default boolean isFinal() {
        return false;
    }

    /**
     * The instance is not registered yet, or has lost its lease. The client retries indefinitely.
     *
     * @param previousLeaseId the previous lease, or 0 if there was none
     */
    record Registering(long previousLeaseId) implements RegistrationState {}

    /**
     * The instance is registered and its renewals succeed.
     *
     * @param leaseId the current lease
     * @param revision the revision at which the instance was registered
     */
    record Registered(long leaseId, long revision) implements RegistrationState {}

    /**
     * The instance was registered, but no node responds to its renewals or the nodes {@linkplain Registration#refusal deny access}. The
     * client retries indefinitely. It cannot determine whether the lease has expired, because registry time pauses while the cluster is
     * unavailable.
     *
     * @param leaseId the current lease
     * @param revision the revision at which the instance was registered
     * @param since when the last successful renewal was sent, by the local wall clock; for display only
     */
    record Unreachable(long leaseId, long revision, Instant since) implements RegistrationState {}

    /**
     * A newer registration of the instance has replaced this one. The client registers again within seconds after the newer one has
     * deregistered or expired, as after a failed deployment. Without the permission to discover its service, it waits until an expired
     * instance is removed. To prevent a new registration, close this one.
     *
     * @param leaseId the replaced lease, or 0 if the client never received a lease id
     */
    record Fenced(long leaseId) implements RegistrationState {}

    /**
     * The registry has permanently rejected the registration, because the spec is invalid or the instance had to be absent but exists.
     *
     * @param cause the error that the registry returned
     */
    record Rejected(RegistryException cause) implements RegistrationState {
        @Override
        public boolean isFinal() {
            return true;
        }
    }

    /** The application has closed the registration. */
    record Closed() implements RegistrationState {
        @Override
        public boolean isFinal() {
            return true;
        }
    }
}
