package io.serviceregistry.client.balance;

import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.internal.endpoint.EndpointAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;

/**
 * Confirms a connect failure, whose exception does not reliably name the address. The connection that failed may be to the target of a
 * redirect, after the instance has processed the request.
 */
final class EndpointProbe {
    private static final int TIMEOUT_MILLIS = 1_000;

    private EndpointProbe() {}

    /** Makes a test connection, which may block for a second. */
    static boolean acceptsConnections(Endpoint endpoint) {
        return EndpointAddress.read(endpoint.uri())
                .filter(EndpointProbe::connects)
                .isPresent();
    }

    private static boolean connects(EndpointAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
            return true;
        } catch (IOException unreachable) {
            return false;
        }
    }
}
