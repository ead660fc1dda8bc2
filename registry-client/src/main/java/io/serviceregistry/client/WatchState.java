package io.serviceregistry.client;

import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The connection state of an {@link InstanceWatch} or a {@link ServiceView}. The last known instances remain readable in every state. */
public sealed interface WatchState {

    /** Returns true if the watch has stopped, so that its state never changes again. */
    default boolean isFinal() {
        return false;
    }

    /**
     * Returns the access error if the registry denied the last connection attempt, or empty otherwise. After a denial the watch is
     * {@code Connecting} and retries at least every 10 s.
     */
    default Optional<AccessRefusedException> refusal() {
        return this instanceof Connecting connecting && connecting.cause() instanceof AccessRefusedException refusal
                ? Optional.of(refusal)
                : Optional.empty();
    }

    /**
     * The watch is disconnected or not yet in sync, and retries indefinitely.
     *
     * @param since when the watch started or lost its connection, by the local wall clock; for display only
     * @param cause the failure of the last attempt, or null if no attempt has failed yet
     */
    record Connecting(Instant since, @Nullable RegistryException cause) implements WatchState {}

    /**
     * The watch is in sync and receives every change.
     *
     * @param node the address of the node that serves the watch
     */
    record Following(String node) implements WatchState {}

    /**
     * The registry has permanently rejected the query of the watch.
     *
     * @param cause the error that the registry returned
     */
    record Rejected(RegistryException cause) implements WatchState {
        @Override
        public boolean isFinal() {
            return true;
        }
    }

    /** The application has closed the watch. */
    record Closed() implements WatchState {
        @Override
        public boolean isFinal() {
            return true;
        }
    }
}
