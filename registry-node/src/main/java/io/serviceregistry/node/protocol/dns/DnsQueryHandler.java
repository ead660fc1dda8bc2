package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.api.error.AuthorizationException;
import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.auth.RateLimitExceededException;
import io.serviceregistry.node.auth.RequestCredentials;
import io.serviceregistry.node.config.section.DnsConfig;
import io.serviceregistry.node.error.ApiException;
import io.serviceregistry.node.metrics.CallMetricsRecorder;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.dns.DnsCatalogLookup.LookupResult;
import io.serviceregistry.node.protocol.dns.wire.DnsDomain;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.DnsQuery;
import io.serviceregistry.node.protocol.dns.wire.DnsRecordType;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseCode;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseWriter;
import io.serviceregistry.node.protocol.dns.wire.HostRecord;
import io.serviceregistry.node.protocol.dns.wire.ParsedDnsName;
import io.serviceregistry.node.time.Clock;
import java.net.InetAddress;
import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Produces the response to each DNS query and records its metrics. Confined to the DNS thread, where its futures complete. */
final class DnsQueryHandler implements DnsMessageHandler {
    private static final Logger LOG = LoggerFactory.getLogger(DnsQueryHandler.class);
    private static final String INTERNAL = "INTERNAL";
    private static final String DROPPED = "DROPPED";
    private static final ApiCaller UNKNOWN_SENDER = new ApiCaller("", Duration.ZERO, RequestCredentials.NONE);

    private final DnsConfig config;
    private final DnsZone zone;
    private final DnsCatalogLookup lookup;
    private final UpstreamResolver upstream;
    private final HostResolver hosts;
    private final CallMetricsRecorder calls;
    private final Clock clock;
    private final DnsResponseWriter.Buffers buffers = new DnsResponseWriter.Buffers();
    private final Map<DnsRecordType, CallMetricsRecorder.OperationRecorder> operations =
            new EnumMap<>(DnsRecordType.class);

    DnsQueryHandler(
            DnsConfig config,
            DnsZone zone,
            DnsCatalogLookup lookup,
            UpstreamResolver upstream,
            CallMetricsRecorder calls,
            Clock clock) {
        this.config = config;
        this.zone = zone;
        this.lookup = lookup;
        this.upstream = upstream;
        this.hosts = new HostResolver(zone, lookup, upstream);
        this.calls = calls;
        this.clock = clock;
    }

    @Override
    public Optional<CompletableFuture<byte[]>> handle(byte[] message, InetAddress sender, boolean datagram) {
        Optional<DnsQuery> query = DnsQuery.read(message);
        if (query.isEmpty()) {
            operation(DnsRecordType.OTHER).onStreamClosed(DnsCatalogLookup.callerAt(sender), DROPPED);
        }
        return query.map(parsed -> new Exchange(parsed, sender, datagram).respond());
    }

    @Override
    public void onDropped() {
        operation(DnsRecordType.OTHER).onStreamClosed(UNKNOWN_SENDER, DROPPED);
    }

    private CallMetricsRecorder.OperationRecorder operation(DnsRecordType type) {
        return operations.computeIfAbsent(type, first -> calls.operation("dns", first.name()));
    }

    private final class Exchange {
        private final DnsQuery query;
        private final ApiCaller caller;
        private final boolean datagram;
        private final boolean mayRecurse;
        private final long startNanos = clock.monotonicNanos();

        Exchange(DnsQuery query, InetAddress sender, boolean datagram) {
            this.query = query;
            this.caller = DnsCatalogLookup.callerAt(sender);
            this.datagram = datagram;
            this.mayRecurse = config.recursion().forwardsFor(sender);
        }

        CompletableFuture<byte[]> respond() {
            if (query.status() != DnsResponseCode.NOERROR) {
                return CompletableFuture.completedFuture(errorResponse(query.status()));
            }
            return zone.findDomain(query.name())
                    .map(domain -> lookup.find(caller, domain, query.name())
                            .thenCompose(result -> resolveHosts(domain, result))
                            .exceptionally(this::fail))
                    .orElseGet(this::respondOutsideDomains);
        }

        /** Responds to a PTR query for an address in the catalog. The node has no authority over other addresses, so it forwards those. */
        private CompletableFuture<byte[]> respondOutsideDomains() {
            Optional<ParsedDnsName> address =
                    query.type() == DnsRecordType.PTR ? ParsedDnsName.ofReverse(query.name()) : Optional.empty();
            if (address.isEmpty()) {
                return forward();
            }
            return lookup.find(caller, address.get())
                    .exceptionally(failure -> LookupResult.error(DnsResponseCode.SERVFAIL))
                    .thenCompose(result -> zone.findPointer(result.records())
                            .map(target -> {
                                DnsResponseWriter writer = newWriter();
                                writer.addPtr(target);
                                return CompletableFuture.completedFuture(
                                        finish(writer, result.code(), outcome(result, writer)));
                            })
                            .orElseGet(this::forward));
        }

        private CompletableFuture<byte[]> forward() {
            if (!mayRecurse || !query.desiresRecursion()) {
                return CompletableFuture.completedFuture(errorResponse(DnsResponseCode.REFUSED));
            }
            return upstream.exchange(query)
                    .thenApply(response ->
                            response.map(this::relay).orElseGet(() -> errorResponse(DnsResponseCode.SERVFAIL)))
                    .exceptionally(this::fail);
        }

        private byte[] relay(byte[] response) {
            DnsResponseWriter writer = newWriter();
            if (!writer.canRelay(response)) {
                return finish(writer, DnsResponseCode.NOERROR, "TRUNCATED");
            }
            count("FORWARDED");
            return response;
        }

        private CompletableFuture<byte[]> resolveHosts(DnsDomain domain, LookupResult result) {
            return hosts.resolve(caller, query.type(), result.records())
                    .thenApply(resolved -> resolved.map(chains -> buildResponse(domain, result, chains))
                            .orElseGet(() -> errorResponse(DnsResponseCode.SERVFAIL)));
        }

        private byte[] buildResponse(DnsDomain domain, LookupResult result, Map<DnsHost, List<HostRecord>> chains) {
            if (!result.code().isAuthoritative()) {
                return errorResponse(result.code());
            }
            DnsResponseWriter writer = newWriter();
            zone.fill(writer, query, domain, result, chains);
            return finish(writer, result.code(), outcome(result, writer));
        }

        private byte[] fail(Throwable thrown) {
            Throwable cause = ApiErrors.cause(thrown);
            if (cause instanceof AuthorizationException || cause instanceof RateLimitExceededException) {
                return errorResponse(DnsResponseCode.REFUSED);
            }
            if (cause instanceof RejectedExecutionException || cause instanceof ApiException) {
                return errorResponse(DnsResponseCode.SERVFAIL);
            }
            LOG.error("Unexpected error in a DNS query", cause);
            return finish(newWriter(), DnsResponseCode.SERVFAIL, INTERNAL);
        }

        private byte[] errorResponse(DnsResponseCode code) {
            return finish(newWriter(), code, code.name());
        }

        private DnsResponseWriter newWriter() {
            return new DnsResponseWriter(query, datagram, config, buffers);
        }

        private byte[] finish(DnsResponseWriter writer, DnsResponseCode code, String outcome) {
            count(outcome);
            return writer.finish(code, mayRecurse);
        }

        private void count(String outcome) {
            operation(query.type()).onResponse(caller, outcome, clock.monotonicNanos() - startNanos, null);
        }
    }

    private static String outcome(LookupResult result, DnsResponseWriter writer) {
        if (result.code() != DnsResponseCode.NOERROR) {
            return result.code().name();
        }
        if (result.stale()) {
            return "STALE";
        }
        return writer.isTruncated() ? "TRUNCATED" : CallMetricsRecorder.OK;
    }
}
