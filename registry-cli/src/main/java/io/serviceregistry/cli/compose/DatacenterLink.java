package io.serviceregistry.cli.compose;

import java.util.List;

/**
 * The nodes at both ends of the link between the datacenters of a Compose project.
 *
 * @param local the members and read replicas of the cluster under test
 * @param remote the other nodes of the project, of which a project with one cluster has none
 */
public record DatacenterLink(List<ComposeNode> local, List<ComposeNode> remote) {
    public DatacenterLink {
        local = List.copyOf(local);
        remote = List.copyOf(remote);
    }
}
