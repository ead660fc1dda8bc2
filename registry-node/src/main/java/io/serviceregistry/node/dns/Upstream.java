package io.serviceregistry.node.dns;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Resolves names outside the node's domains. Called on the DNS thread, where its futures complete. */
interface Upstream {
    Upstream NONE = query -> CompletableFuture.completedFuture(Optional.empty());

    /** Returns the whole response with the id of the query, or empty unless a resolver has returned NOERROR or NXDOMAIN. */
    CompletableFuture<Optional<byte[]>> exchange(Question query);
}
