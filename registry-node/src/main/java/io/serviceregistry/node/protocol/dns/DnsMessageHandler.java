package io.serviceregistry.node.protocol.dns;

import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Responds to the messages that a {@link DnsServer} receives. Called on the server's thread, where its futures must complete. */
interface DnsMessageHandler {
    /** Returns the response, or empty for a message that gets none. */
    Optional<CompletableFuture<byte[]>> handle(byte[] message, InetAddress sender, boolean datagram);

    /** Counts a message that gets no response. */
    default void onDropped() {}
}
