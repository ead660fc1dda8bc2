package io.serviceregistry.node.consumer;

import io.serviceregistry.node.core.permission.CallerIdentity;
import java.util.List;
import java.util.stream.Stream;

/**
 * One row in the list of a service's consumers.
 *
 * @param protocol the protocol's name, which may be unknown to this node if a later release reported it
 * @param cluster the remote cluster whose mirror is read, or empty for the local catalog
 * @param reportedService the service that the client says it belongs to, or empty
 * @param idleMillis the time since the last use, which needs no synchronized clocks; 0 while a watch is open
 */
public record ConsumerUsage(
        String caller,
        String address,
        String protocol,
        String cluster,
        String reportedService,
        boolean wholeNamespace,
        int openWatches,
        long idleMillis,
        List<String> nodeIds) {

    /**
     * Returns the text that identifies and orders this row. DNS clients come last, so that spoofed addresses cannot fill the first page.
     * Nodes exchange this key for paging, so all releases must compute the same.
     */
    public String sortKey() {
        int group = protocol.equals(ConsumerProtocol.DNS.label()) ? 2 : wholeNamespace ? 1 : 0;
        String name = caller.equals(CallerIdentity.ANONYMOUS) ? "~" : caller;
        return group
                + name
                + '\n'
                + address
                + '\n'
                + protocol
                + '\n'
                + cluster
                + (reportedService.isEmpty() ? "" : '\n' + reportedService);
    }

    /** Adds another row with the same sort key. */
    public ConsumerUsage plus(ConsumerUsage other) {
        return new ConsumerUsage(
                caller,
                address,
                protocol,
                cluster,
                reportedService,
                wholeNamespace,
                openWatches + other.openWatches,
                Math.min(idleMillis, other.idleMillis),
                Stream.concat(nodeIds.stream(), other.nodeIds.stream())
                        .distinct()
                        .sorted()
                        .toList());
    }
}
