package io.serviceregistry.node.protocol.dns;

import io.serviceregistry.node.protocol.dns.wire.DnsQuery;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Resolves names outside the node's domains. Called on the DNS thread, where its futures complete. */
interface UpstreamResolver {
    UpstreamResolver NONE = query -> CompletableFuture.completedFuture(Optional.empty());

    /** Returns the whole response with the id of the query, or empty unless a resolver has returned NOERROR or NXDOMAIN. */
    CompletableFuture<Optional<byte[]>> exchange(DnsQuery query);
}
