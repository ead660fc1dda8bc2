package io.serviceregistry.node.protocol.consul.catalog;

import io.serviceregistry.node.core.common.Fingerprint;
import io.serviceregistry.node.protocol.consul.model.ConsulInstance;
import io.serviceregistry.node.protocol.consul.model.ConsulInstanceData;
import org.pcollections.TreePMap;

/**
 * Upper bounds for the revisions at which parts of the catalog last changed. The replicated state does not store them, so each node tracks
 * its own, and overestimates them if it has not seen the changes. They decide whether a blocking query waits, and are never sent to clients.
 *
 * @param anyInstance the last change of any instance
 * @param names the last registration or removal of an instance
 * @param emptied the last time that a service or a Consul node lost its last instance
 * @param placements the last time that an instance joined or left a Consul node, or changed its {@linkplain #description description} of it
 * @param nodeList the last change of the list of all Consul nodes
 * @param nodes the state of each Consul node
 */
public record ChangeRevisions(
        long anyInstance, long names, long emptied, long placements, long nodeList, TreePMap<String, Node> nodes) {

    /**
     * The state of one Consul node.
     *
     * @param revision the last change of its record or of one of its instances
     * @param descriptions the sum of its instances' descriptions, which shows whether they all agree without reading them
     */
    public record Node(long revision, int instances, long descriptions) {
        private static final Node NONE = new Node(0, 0, 0);
    }

    static ChangeRevisions allAt(long revision) {
        return new ChangeRevisions(revision, revision, revision, revision, revision, TreePMap.empty());
    }

    /** Returns a hash of everything by which an instance can influence the entry of its node in the list of nodes. */
    static long description(ConsulInstance listing) {
        ConsulInstanceData.Node node = listing.document().node();
        return new Fingerprint(0)
                .add(node.name())
                .add(node.address())
                .add(node.id())
                .add(node.meta().toString())
                .add(node.taggedAddresses().toString())
                .add(node.guest())
                .add(node.external())
                .add(listing.isConsulRegistered())
                .add(listing.followsNode())
                .value();
    }

    /** Returns the last change of a Consul node or of one of its instances. */
    public long ofNode(String node) {
        Node known = nodes.get(node);
        return known == null ? emptied : known.revision();
    }

    ChangeRevisions withRegistration(long revision) {
        return new ChangeRevisions(revision, revision, emptied, placements, nodeList, nodes);
    }

    /** Records a change of an instance on a Consul node. */
    ChangeRevisions withChange(String node, boolean nodeIsGone, boolean serviceIsGone, long revision) {
        Node before = nodes.getOrDefault(node, Node.NONE);
        return new ChangeRevisions(
                revision,
                names,
                nodeIsGone || serviceIsGone ? revision : emptied,
                placements,
                nodeList,
                nodeIsGone
                        ? nodes.minus(node)
                        : nodes.plus(node, new Node(revision, before.instances(), before.descriptions())));
    }

    /** Records a change of a stored Consul node. */
    ChangeRevisions withRecord(String node, boolean nodeIsGone, long revision) {
        return new ChangeRevisions(anyInstance, names, emptied, placements, revision, nodes)
                .withChange(node, nodeIsGone, false, revision);
    }

    /**
     * Records that an instance has joined a Consul node if {@code delta} is 1, or left it if it is -1. That does not change the list of nodes
     * if the node is defined by its record, or has other instances that all describe it in the same way.
     */
    ChangeRevisions withPlacement(String node, long description, int delta, boolean nodeIsDefined, long revision) {
        Node before = nodes.getOrDefault(node, Node.NONE);
        Node after = new Node(revision, before.instances() + delta, before.descriptions() + delta * description);
        boolean sameEntry = nodeIsDefined
                || (Math.min(before.instances(), after.instances()) > 0
                        && before.descriptions() == before.instances() * description);
        return new ChangeRevisions(
                anyInstance, names, emptied, revision, sameEntry ? nodeList : revision, nodes.plus(node, after));
    }
}
