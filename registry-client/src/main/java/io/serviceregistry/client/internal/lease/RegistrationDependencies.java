package io.serviceregistry.client.internal.lease;

import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.RegistrationRpcs;
import io.serviceregistry.client.internal.concurrent.ListenerNotifier;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import java.time.InstantSource;

/** The dependencies shared by all registrations of a client. */
public record RegistrationDependencies(
        SerialScheduler scheduler,
        RegistrationRpcs calls,
        LeaseRenewer renewer,
        Backoff backoff,
        InstantSource wallClock,
        ListenerNotifier notifier,
        RegisterConcurrencyLimiter limiter) {

    public RegistrationDependencies(
            SerialScheduler scheduler,
            RegistrationRpcs calls,
            LeaseRenewer renewer,
            Backoff backoff,
            InstantSource wallClock,
            ListenerNotifier notifier) {
        this(scheduler, calls, renewer, backoff, wallClock, notifier, new RegisterConcurrencyLimiter());
    }
}
