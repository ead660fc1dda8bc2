package io.serviceregistry.client;

import java.time.Duration;
import java.util.List;

/**
 * One page of the clients that watch a service or have recently read it.
 *
 * @param header the responding node
 * @param consumers those that name the service, then those of the whole namespace, then the DNS clients
 * @param nodes all members, sorted by id. Consumers may be missing unless each is {@link Coverage#COMPLETE}
 * @param retention the time for which a consumer stays listed after its last use
 * @param registered true if the service has an instance of any status in this cluster
 * @param homeCluster the remote cluster that is the home of the namespace and has its own consumers, or empty
 * @param nextPageToken the token of the next page, or empty on the last page
 */
public record ConsumerPage(
        AnswerHeader header,
        List<Usage> consumers,
        List<NodeReport> nodes,
        Duration retention,
        boolean registered,
        String homeCluster,
        String nextPageToken) {
    /**
     * The use of a service by one caller, from one address, through one protocol.
     *
     * @param caller the principal names of the caller, or {@code anonymous}
     * @param address the client's IP address
     * @param protocol a name such as {@code grpc}, {@code consul} or {@code dns}
     * @param openWatches the number of open watches, long polls, blocking queries and subscriptions
     * @param idle the time since the last read or the end of the last watch; zero while a watch is open
     * @param wholeNamespace true if the client gets the instances of all services, and so may not use this one
     * @param cluster the remote cluster whose mirror the client reads, or empty
     * @param nodeIds the nodes that served the client
     * @param reportedService the unverified name of the service that the client reports as its own, or empty
     */
    public record Usage(
            String caller,
            String address,
            String protocol,
            int openWatches,
            Duration idle,
            boolean wholeNamespace,
            String cluster,
            List<String> nodeIds,
            String reportedService) {
        public Usage {
            nodeIds = List.copyOf(nodeIds);
        }
    }

    /**
     * The contribution of one member.
     *
     * @param nodeId the id of the node
     * @param status whether the node has reported all its consumers
     * @param recorded the period that its records cover: less than the retention after a restart, and zero without a report
     */
    public record NodeReport(String nodeId, Coverage status, Duration recorded) {}

    /** Whether a node has reported all its consumers of a service. */
    public enum Coverage {
        /** The node has reported all consumers of the recorded period. */
        COMPLETE,
        /** The node has reached its memory limit for consumers, and some may be missing. */
        OVERFLOWED,
        /** The node did not respond in time. */
        UNREACHABLE,
        /** The node is still waiting to join. */
        UNSUPPORTED,
        /** A status that this client does not know. */
        UNRECOGNIZED
    }

    public ConsumerPage {
        consumers = List.copyOf(consumers);
        nodes = List.copyOf(nodes);
    }

    /** Returns true if there is another page. */
    public boolean hasNext() {
        return !nextPageToken.isEmpty();
    }
}
