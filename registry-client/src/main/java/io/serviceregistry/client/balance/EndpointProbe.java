package io.serviceregistry.client.balance;

import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.internal.endpoint.EndpointAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Confirms a connect failure, whose exception does not reliably name the address. The connection that failed may be to the target of a
 * redirect, after the instance has processed the request.
 */
public final class EndpointProbe {
    private static final int TIMEOUT_MILLIS = 1_000;

    private EndpointProbe() {}

    /** Makes a test connection, which may block for a second, and as long for a TLS handshake. */
    public static boolean acceptsConnections(Endpoint endpoint) {
        return EndpointAddress.read(endpoint.uri())
                .filter(EndpointProbe::connects)
                .isPresent();
    }

    private static boolean connects(EndpointAddress address) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(address.host(), address.port()), TIMEOUT_MILLIS);
            return !address.scheme().equalsIgnoreCase("https") || respondsToHandshake(socket, address);
        } catch (IOException unreachable) {
            return false;
        }
    }

    /** The kernel accepts connections for a frozen process, and HTTP clients report its missing handshake as a connect timeout. */
    private static boolean respondsToHandshake(Socket socket, EndpointAddress address) {
        var factory = (SSLSocketFactory) SSLSocketFactory.getDefault();
        try {
            var tls = (SSLSocket) factory.createSocket(socket, address.host(), address.port(), false);
            tls.setSoTimeout(TIMEOUT_MILLIS);
            tls.startHandshake();
            return true;
        } catch (IOException failure) {
            return !(failure instanceof SocketTimeoutException); // an untrusted certificate is a response too
        }
    }
}
