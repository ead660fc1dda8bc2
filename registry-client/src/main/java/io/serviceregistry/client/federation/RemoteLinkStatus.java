package io.serviceregistry.client.federation;

import java.util.List;

/**
 * The link to a remote cluster, with one node's mirrors of it.
 *
 * @param link the settings of the link, with the token hidden
 * @param mirrors the mirrors on the responding node, sorted by namespace
 */
public record RemoteLinkStatus(RemoteLink link, List<MirrorStatus> mirrors) {

    public RemoteLinkStatus {
        mirrors = List.copyOf(mirrors);
    }
}
