package io.serviceregistry.client.internal.watch;

import io.serviceregistry.client.internal.call.Backoff;
import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.internal.concurrent.SerialScheduler;
import java.time.InstantSource;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The dependencies shared by all watches of a client.
 *
 * @param onTerminated called once for each watch that terminates
 * @param credentialChanges a counter that increases whenever the token or the client certificate changes
 * @param probeNode starts a call that makes another node the preferred one if the current one hangs
 */
public record WatchDependencies(
        SerialScheduler scheduler,
        WatchStreams streams,
        NodeSelector nodes,
        Backoff backoff,
        InstantSource wallClock,
        Consumer<ReconnectingWatch> onTerminated,
        LongSupplier credentialChanges,
        Runnable probeNode,
        ConnectionGate gate) {}
