package io.serviceregistry.node.net.listener;

import java.io.IOException;
import java.time.Duration;

/**
 * A server for one protocol, such as gRPC, HTTP or DNS. A node starts its servers in order and stops them in phases, completing each phase
 * for all servers before the next. Used by one thread at a time.
 */
public interface ProtocolServer {
    /** Starts listening for connections. */
    default void start() throws PortInUseException, IOException {}

    /** Sets the serving status that the server reports to health checks. May be called repeatedly. */
    default void setServing(boolean serving) {}

    /** Permanently reports the node as not serving to health checks. From this point on, the API operations reject new calls. */
    default void prepareToStop() {}

    /** Waits up to the timeout for running calls to finish, then cancels the rest. The server cannot be restarted. */
    default void drain(Duration timeout) throws InterruptedException {}

    /** Closes all remaining calls and connections, and waits up to the timeout for the server to terminate. */
    void close(Duration timeout) throws InterruptedException;
}
