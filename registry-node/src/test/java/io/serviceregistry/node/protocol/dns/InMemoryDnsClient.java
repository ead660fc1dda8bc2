package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ManualScheduler;
import java.net.InetAddress;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Sends queries to the DNS query handler as if over TCP, without a socket. */
public final class InMemoryDnsClient {
    private final DnsQueryHandler handler;

    public InMemoryDnsClient(DnsConfig config, DnsCatalogs catalogs, ManualClock clock) {
        DnsZone zone = new DnsZone(config, "127.0.0.1", new Random(1));
        Executor thread = new ManualScheduler(clock);
        handler = new DnsQueryHandler(
                config,
                zone,
                new DnsCatalogLookup(config, zone, catalogs, List::of, thread, thread),
                UpstreamResolver.NONE,
                CallMetricsRecorder.NONE,
                clock);
    }

    /** Returns the addresses of the A records of a name, of which an error response has none. */
    public CompletableFuture<List<String>> resolve(String name) {
        return handler.handle(DnsClientCodec.query("A", name), InetAddress.getLoopbackAddress(), false)
                .orElseThrow()
                .thenApply(response -> DnsClientCodec.read(response).data());
    }
}
