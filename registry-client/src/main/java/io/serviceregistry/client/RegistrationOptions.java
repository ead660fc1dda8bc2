package io.serviceregistry.client;

import java.util.Objects;

/**
 * The options of a {@link Registration}.
 *
 * @param ifAbsent whether the first registration fails if the instance already exists, instead of replacing it
 * @param deregisterOnClose whether closing deregisters the instance; otherwise its lease is left to expire
 * @param deregisterOnExit whether a shutdown hook closes the registration on an orderly JVM exit, such as on SIGTERM, if the application
 *     has not. Always false if {@code deregisterOnClose} is false
 * @param listener the listener for the events of the registration
 */
public record RegistrationOptions(
        boolean ifAbsent, boolean deregisterOnClose, boolean deregisterOnExit, RegistrationListener listener) {

    /** The default options: replace an existing registration, deregister on close and on JVM exit, and notify no listener. */
    public static final RegistrationOptions DEFAULT =
            new RegistrationOptions(false, true, new RegistrationListener() {});

    public RegistrationOptions {
        Objects.requireNonNull(listener, "listener");
        deregisterOnExit = deregisterOnExit && deregisterOnClose;
    }

    /** Creates options that deregister on JVM exit if {@code deregisterOnClose} is true. */
    public RegistrationOptions(boolean ifAbsent, boolean deregisterOnClose, RegistrationListener listener) {
        this(ifAbsent, deregisterOnClose, deregisterOnClose, listener);
    }

    /** Returns a copy of these options with which the first registration fails if the instance already exists. */
    public RegistrationOptions onlyIfAbsent() {
        return new RegistrationOptions(true, deregisterOnClose, deregisterOnExit, listener);
    }

    /** Returns a copy of these options that does not deregister on close or JVM exit. The lease expires as if the process had crashed. */
    public RegistrationOptions keptOnClose() {
        return new RegistrationOptions(ifAbsent, false, false, listener);
    }

    /**
     * Returns a copy of these options that does not deregister on JVM exit, for applications that close the registration in their own
     * shutdown sequence.
     */
    public RegistrationOptions keptOnExit() {
        return new RegistrationOptions(ifAbsent, deregisterOnClose, false, listener);
    }

    /** Returns a copy of these options with the given listener. */
    public RegistrationOptions withListener(RegistrationListener listener) {
        return new RegistrationOptions(ifAbsent, deregisterOnClose, deregisterOnExit, listener);
    }
}
