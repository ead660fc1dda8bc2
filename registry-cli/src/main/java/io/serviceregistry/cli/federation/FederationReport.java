package io.serviceregistry.cli.federation;

import io.serviceregistry.cli.cluster.MemberResponses;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.federation.MirrorStatus;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.federation.RemoteLinkStatus;
import io.serviceregistry.client.federation.RemoteLinks;
import io.serviceregistry.client.internal.admin.AdminCalls;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/**
 * The links of a cluster, with the mirrors of all members.
 *
 * @param links the links in failover order, as known to the member that has applied the most of the log
 * @param failedNodes the error for each member that did not respond, by node id
 */
public record FederationReport(List<Link> links, Map<String, String> failedNodes) {
    /** The settings of a link, and its mirrors sorted by namespace and node. */
    public record Link(RemoteLink settings, List<NodeMirror> mirrors) {
        public boolean isHealthy() {
            return mirrors.stream().allMatch(NodeMirror::isHealthy);
        }
    }

    /** One node's mirror of a namespace. */
    public record NodeMirror(String node, MirrorStatus status) {
        public boolean isHealthy() {
            return FederationReport.isHealthy(status);
        }
    }

    /** Queries all members, as {@link MemberResponses#gather} does. */
    public static FederationReport gather(RegistryClient client, List<String> addresses) {
        return of(MemberResponses.gather(
                AdminCalls.of(client),
                addresses,
                client.async()::listRemotes,
                links -> links.header().nodeId()));
    }

    /** Combines the responses, of which there must be at least one. */
    public static FederationReport of(MemberResponses<RemoteLinks> responses) {
        RemoteLinks newest = responses.byNode().values().stream()
                .max(Comparator.comparingLong(response -> response.header().logIndex()))
                .orElseThrow();
        return new FederationReport(
                newest.remotes().stream()
                        .map(remote -> link(remote.link(), responses.byNode()))
                        .toList(),
                responses.failedNodes());
    }

    /** Returns true if every member has responded, and every mirror is fresh and has no error. */
    public boolean isHealthy() {
        return failedNodes.isEmpty() && links.stream().allMatch(Link::isHealthy);
    }

    /** Returns true if the mirror is fresh and has no error. */
    public static boolean isHealthy(MirrorStatus mirror) {
        return mirror.state() == MirrorStatus.State.FRESH && mirror.error() == null;
    }

    private static Link link(RemoteLink settings, Map<String, RemoteLinks> byNode) {
        List<NodeMirror> mirrors = new ArrayList<>();
        for (String namespace : settings.namespaces().stream().sorted().toList()) {
            byNode.forEach(
                    (node, response) -> mirrors.add(new NodeMirror(node, mirror(response, settings, namespace))));
        }
        return new Link(settings, List.copyOf(mirrors));
    }

    /** Returns the status of a mirror. It is SYNCING on a node that has not applied the link yet. */
    private static MirrorStatus mirror(RemoteLinks response, RemoteLink settings, String namespace) {
        return response.find(settings.name()).map(RemoteLinkStatus::mirrors).orElse(List.of()).stream()
                .filter(mirror -> mirror.namespace().equals(namespace))
                .findFirst()
                .orElse(new MirrorStatus(namespace, MirrorStatus.State.SYNCING, "", 0, null, 0, "", null, "", null));
    }
}
