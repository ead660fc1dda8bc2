package io.serviceregistry.node.protocol.dns;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.api.request.ApiCaller;
import io.serviceregistry.node.protocol.dns.DnsCatalogLookup.LookupResult;
import io.serviceregistry.node.protocol.dns.wire.DnsAnswerParser;
import io.serviceregistry.node.protocol.dns.wire.DnsDomain;
import io.serviceregistry.node.protocol.dns.wire.DnsHost;
import io.serviceregistry.node.protocol.dns.wire.DnsName;
import io.serviceregistry.node.protocol.dns.wire.DnsQuery;
import io.serviceregistry.node.protocol.dns.wire.DnsRecordType;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseCode;
import io.serviceregistry.node.protocol.dns.wire.DnsResponseWriter;
import io.serviceregistry.node.protocol.dns.wire.HostRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Resolves the host names of instances (RFC 1034, 4.3.2). Stub resolvers and forwarders such as dnsmasq do not follow a CNAME themselves.
 * Names in the node's domains are looked up with the caller's permissions, and all others go to the {@link UpstreamResolver}. Confined to the DNS
 * thread, where its futures complete.
 */
record HostResolver(DnsZone zone, DnsCatalogLookup lookup, UpstreamResolver upstream) {
    /** Maximum length of a CNAME chain. A longer chain is treated as a loop. */
    private static final int MAX_ALIASES = 12;

    /** Maximum number of host names to resolve for an SRV response. With more, none is resolved, and the client resolves its choice. */
    private static final int MAX_SRV_HOSTS = 8;

    /**
     * Returns the CNAME chain of each host name that a response needs; a chain stops at a name that does not resolve. Returns empty if the
     * response must be SERVFAIL: the chain is a loop, or this node cannot determine whether a name in it exists.
     */
    CompletableFuture<Optional<Map<DnsHost, List<HostRecord>>>> resolve(
            ApiCaller caller, DnsRecordType type, DnsRecordSet records) {
        List<DnsHost> names = records.hosts(DnsRecordType.CNAME);
        if (type == DnsRecordType.SRV && names.size() <= MAX_SRV_HOSTS) {
            return resolveTargets(caller, names).thenApply(Optional::of);
        }
        if ((type != DnsRecordType.A && type != DnsRecordType.AAAA) || records.hasAddress() || names.isEmpty()) {
            return completedFuture(Optional.of(Map.of()));
        }
        DnsHost alias = zone.hosts(records, type, 1).get(0).host();
        return new Chain(caller, type)
                .follow(alias, Map.of(), MAX_ALIASES)
                .thenApply(found -> found.map(chain -> Map.of(alias, chain)));
    }

    /** Resolves the targets of SRV records. Additional records are optional, so a failure only omits them. */
    private CompletableFuture<Map<DnsHost, List<HostRecord>>> resolveTargets(ApiCaller caller, List<DnsHost> names) {
        Map<DnsHost, List<HostRecord>> chains = new HashMap<>();
        return CompletableFuture.allOf(names.stream()
                        .map(name -> new Chain(caller, DnsRecordType.A)
                                .follow(name, Map.of(), MAX_ALIASES)
                                .thenAccept(found -> found.ifPresent(chain -> chains.put(name, chain))))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> chains);
    }

    private final class Chain {
        private final ApiCaller caller;
        private final DnsRecordType type;

        Chain(ApiCaller caller, DnsRecordType type) {
            this.caller = caller;
            this.type = type;
        }

        /** Follows a CNAME. {@code received} holds the records of the last upstream response, which are ignored for the node's domains. */
        CompletableFuture<Optional<List<HostRecord>>> follow(
                DnsHost alias, Map<DnsName, List<HostRecord>> received, int aliasesLeft) {
            if (aliasesLeft == 0) {
                return completedFuture(Optional.empty());
            }
            DnsName name = DnsName.of(alias.text());
            DnsDomain domain = zone.findDomain(name).orElse(null);
            if (domain != null) {
                return lookup.find(caller, domain, name).thenCompose(found -> after(found, aliasesLeft));
            }
            if (!received.isEmpty()) { // a recursive resolver returns the whole chain at once
                return after(received.getOrDefault(name, List.of()), received, aliasesLeft);
            }
            return upstream.exchange(DnsQuery.recursive(name, type))
                    .thenApply(response -> response.map(DnsAnswerParser::read).orElse(Map.of()))
                    .thenCompose(answers -> after(answers.getOrDefault(name, List.of()), answers, aliasesLeft));
        }

        private CompletableFuture<Optional<List<HostRecord>>> after(LookupResult found, int aliasesLeft) {
            return found.code() == DnsResponseCode.SERVFAIL
                    ? completedFuture(Optional.empty())
                    : after(zone.hosts(found.records(), type, DnsResponseWriter.MAX_RECORDS), Map.of(), aliasesLeft);
        }

        private CompletableFuture<Optional<List<HostRecord>>> after(
                List<HostRecord> ofName, Map<DnsName, List<HostRecord>> received, int aliasesLeft) {
            if (ofName.isEmpty() || ofName.get(0).host().isAddress()) {
                return completedFuture(Optional.of(ofName.stream()
                        .filter(each -> each.host().type() == type)
                        .toList()));
            }
            HostRecord alias = ofName.get(0);
            return follow(alias.host(), received, aliasesLeft - 1)
                    .thenApply(rest -> rest.map(chain ->
                            Stream.concat(Stream.of(alias), chain.stream()).toList()));
        }
    }
}
