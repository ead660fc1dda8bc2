package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.protocol.dns.wire.DnsQuery;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseCode;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseWriter;
import java.net.InetAddress;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Responds to every query with SERVFAIL, so that resolvers try another node at once. */
final class NotReadyDnsHandler implements DnsMessageHandler {
    private final DnsConfig config;
    private final DnsResponseWriter.Buffers buffers = new DnsResponseWriter.Buffers();

    NotReadyDnsHandler(DnsConfig config) {
        this.config = config;
    }

    @Override
    public Optional<CompletableFuture<byte[]>> handle(byte[] message, InetAddress sender, boolean datagram) {
        return DnsQuery.read(message).map(query -> {
            DnsResponseCode code =
                    query.status() == DnsResponseCode.NOERROR ? DnsResponseCode.SERVFAIL : query.status();
            return CompletableFuture.completedFuture(
                    new DnsResponseWriter(query, datagram, config, buffers).finish(code, false));
        });
    }
}
