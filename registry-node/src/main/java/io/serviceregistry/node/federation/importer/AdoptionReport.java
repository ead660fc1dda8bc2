package io.serviceregistry.node.federation.importer;

import io.serviceregistry.node.core.federation.AdoptedNamespace;
import io.serviceregistry.node.core.federation.ConfirmHomes;
import io.serviceregistry.node.core.federation.FederationImage;
import io.serviceregistry.node.core.federation.RemoteCluster;
import io.serviceregistry.node.mirror.LinkFailure;
import io.serviceregistry.node.mirror.MirrorImportException;
import io.serviceregistry.proto.v1.ListRemotesResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * All namespaces that a remote has taken over.
 *
 * @param elsewhere the namespaces whose home is currently not that remote
 */
public record AdoptionReport(List<AdoptedNamespace> adopted, Set<String> elsewhere) {
    /** Decodes a response. Throws {@link MirrorImportException} if its list may be incomplete. */
    static AdoptionReport of(ListRemotesResponse response) {
        if (response.getAdoptedFiltered()) {
            throw new MirrorImportException(
                    LinkFailure.Kind.PERMISSION_DENIED, "it took over namespaces that the link may not discover");
        }
        if (response.getAdoptedNamespacesCount() >= FederationImage.MAX_ADOPTED) {
            throw new MirrorImportException(
                    LinkFailure.Kind.TOO_LARGE, "it may have taken over more namespaces than it can record");
        }
        return new AdoptionReport(
                response.getAdoptedNamespacesList().stream()
                        .map(each -> new AdoptedNamespace(each.getNamespace(), each.getFormerAddressesList()))
                        .toList(),
                response.getRemotesList().stream()
                        .flatMap(link -> link.getRemote().getHomeNamespacesList().stream())
                        .collect(Collectors.toSet()));
    }

    /**
     * Returns the command that records this report. It omits a namespace only if that came from one of {@code remotes}, because an unknown
     * address may be a proxy or an earlier address of this cluster.
     */
    public ConfirmHomes toCommand(String remote, List<String> ownAddresses, List<RemoteCluster> remotes) {
        List<String> moved = new ArrayList<>();
        List<String> uncertain = new ArrayList<>();
        for (AdoptedNamespace each : adopted) {
            if (each.cameFrom(ownAddresses)) {
                (elsewhere.contains(each.namespace()) ? uncertain : moved).add(each.namespace());
            } else if (remotes.stream().noneMatch(other -> each.cameFrom(other.addresses()))) {
                uncertain.add(each.namespace());
            }
        }
        return new ConfirmHomes(remote, moved, uncertain);
    }
}
