package io.serviceregistry.node.mirror;

import io.serviceregistry.node.core.federation.RemoteCluster;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The namespaces that a change of a link takes away from their home. The old home must give them up first, or two clusters could grant the
 * same lock.
 *
 * @param oldHome the stored settings of the link
 * @param removed the namespaces that this cluster would start to accept
 * @param readdressed the namespaces that stay with the link while all its addresses change, possibly to those of another cluster
 * @param replacement the new settings of the link, or null if it is removed
 */
public record HomeMove(
        RemoteCluster oldHome,
        List<String> removed,
        List<String> readdressed,
        @Nullable RemoteCluster replacement) {

    /** Returns the move that replacing or removing a link causes, or empty if every namespace keeps its home. */
    public static Optional<HomeMove> of(RemoteCluster stored, @Nullable RemoteCluster replacement) {
        Set<String> kept = replacement == null ? Set.of() : Set.copyOf(replacement.homeNamespaces());
        List<String> removed = stored.homeNamespaces().stream()
                .filter(namespace -> !kept.contains(namespace))
                .toList();
        List<String> readdressed = replacement != null
                        && Collections.disjoint(stored.addresses(), replacement.addresses())
                ? stored.homeNamespaces().stream().filter(kept::contains).toList()
                : List.of();
        return removed.isEmpty() && readdressed.isEmpty()
                ? Optional.empty()
                : Optional.of(new HomeMove(stored, removed, readdressed, replacement));
    }
}
