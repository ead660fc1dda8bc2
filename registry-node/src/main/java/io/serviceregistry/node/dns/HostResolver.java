package io.serviceregistry.node.dns;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.serviceregistry.node.dns.Lookup.Finding;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * Resolves the host names of instances (RFC 1034, 4.3.2). Stub resolvers and forwarders such as dnsmasq do not follow a CNAME themselves.
 * Names in the node's domains are looked up with the caller's permissions, and all others go to the {@link Upstream}. Confined to the DNS
 * thread, where its futures complete.
 */
final class HostResolver {
    /** A longer chain is taken for a loop. */
    private static final int MAX_ALIASES = 12;

    /** Each costs a lookup. With more, an SRV response has no addresses for them, and the client resolves the one that it picks. */
    private static final int MAX_SRV_HOSTS = 8;

    private final Zone zone;
    private final Lookup lookup;
    private final Upstream upstream;

    HostResolver(Zone zone, Lookup lookup, Upstream upstream) {
        this.zone = zone;
        this.lookup = lookup;
        this.upstream = upstream;
    }

    /**
     * Returns the chain of records behind each host name that a response needs; a chain stops where a name does not resolve. The result is
     * empty if the response must be SERVFAIL: the chain is a loop, or this node cannot know a name in it.
     */
    CompletableFuture<Optional<Map<Host, List<HostRecord>>>> resolve(
            InetAddress sender, RecordType type, Records records) {
        List<Host> names = records.hosts(RecordType.CNAME);
        if (type == RecordType.SRV && names.size() <= MAX_SRV_HOSTS) {
            return resolveTargets(sender, names).thenApply(Optional::of);
        }
        if ((type != RecordType.A && type != RecordType.AAAA) || records.hasAddress() || names.isEmpty()) {
            return completedFuture(Optional.of(Map.of()));
        }
        Host alias = zone.hosts(records, type, 1).get(0).host();
        return new Chain(sender, type)
                .follow(alias, Map.of(), MAX_ALIASES)
                .thenApply(found -> found.map(chain -> Map.of(alias, chain)));
    }

    /** Additional records are optional, so a failure only leaves them out. */
    private CompletableFuture<Map<Host, List<HostRecord>>> resolveTargets(InetAddress sender, List<Host> names) {
        Map<Host, List<HostRecord>> chains = new HashMap<>();
        return CompletableFuture.allOf(names.stream()
                        .map(name -> new Chain(sender, RecordType.A)
                                .follow(name, Map.of(), MAX_ALIASES)
                                .thenAccept(found -> found.ifPresent(chain -> chains.put(name, chain))))
                        .toArray(CompletableFuture<?>[]::new))
                .handle((done, failure) -> chains);
    }

    private final class Chain {
        private final InetAddress sender;
        private final RecordType type;

        Chain(InetAddress sender, RecordType type) {
            this.sender = sender;
            this.type = type;
        }

        /** {@code received} are the records of the last upstream response. They never count for a name in the node's domains. */
        CompletableFuture<Optional<List<HostRecord>>> follow(
                Host alias, Map<Name, List<HostRecord>> received, int aliasesLeft) {
            if (aliasesLeft == 0) {
                return completedFuture(Optional.empty());
            }
            Name name = Name.of(alias.text());
            Domain domain = zone.findDomain(name).orElse(null);
            if (domain != null) {
                return lookup.find(sender, domain.subjectOf(name)).thenCompose(found -> after(found, aliasesLeft));
            }
            if (!received.isEmpty()) { // a resolver returns all of the chain that exists
                return after(received.getOrDefault(name, List.of()), received, aliasesLeft);
            }
            return upstream.exchange(Question.recursive(name, type))
                    .thenApply(response -> response.map(UpstreamAnswers::read).orElse(Map.of()))
                    .thenCompose(answers -> after(answers.getOrDefault(name, List.of()), answers, aliasesLeft));
        }

        private CompletableFuture<Optional<List<HostRecord>>> after(Finding found, int aliasesLeft) {
            return found.code() == ResponseCode.SERVFAIL
                    ? completedFuture(Optional.empty())
                    : after(zone.hosts(found.records(), type, Reply.MAX_RECORDS), Map.of(), aliasesLeft);
        }

        private CompletableFuture<Optional<List<HostRecord>>> after(
                List<HostRecord> ofName, Map<Name, List<HostRecord>> received, int aliasesLeft) {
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
