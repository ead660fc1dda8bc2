package io.serviceregistry.client.federation;

import io.serviceregistry.client.AnswerHeader;
import java.util.List;
import java.util.Optional;

/**
 * The remote clusters of a cluster, as seen by the responding node.
 *
 * @param header the responding node and the revision of the response
 * @param remotes the remote clusters, in failover order
 */
public record RemoteLinks(AnswerHeader header, List<RemoteLinkStatus> remotes) {

    public RemoteLinks {
        remotes = List.copyOf(remotes);
    }

    /** Returns the remote cluster with the given name, or empty if there is none. */
    public Optional<RemoteLinkStatus> find(String name) {
        return remotes.stream()
                .filter(remote -> remote.link().name().equals(name))
                .findFirst();
    }
}
