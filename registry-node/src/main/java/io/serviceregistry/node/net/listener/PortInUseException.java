package io.serviceregistry.node.net.listener;

import java.net.SocketAddress;

/** Thrown if another process listens on an address that this node needs. The one-line message names it and its configuration key. */
public final class PortInUseException extends Exception {
    PortInUseException(String key, SocketAddress address, Throwable cause) {
        super(key + ": " + text(address) + " (expected: a free port; another process listens there)", cause);
    }

    private static String text(SocketAddress address) {
        // For an IP literal, toString has an empty host name followed by a slash.
        String text = address.toString();
        return text.startsWith("/") ? text.substring(1) : text;
    }
}
