package io.serviceregistry.node.consumer;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The consumers of a service that one node has recorded.
 *
 * @param recordedMillis the period that the records cover, which is shorter than the retention after a restart
 * @param calls null if they were not requested, or if the node sent no report
 * @param requests null in the same cases
 */
public record NodeConsumerReport(
        String nodeId,
        Coverage coverage,
        long recordedMillis,
        List<ConsumerUsage> consumers,
        ServiceCall.@Nullable Report calls,
        @Nullable RequestCounts requests) {
    public NodeConsumerReport(String nodeId, Coverage coverage, long recordedMillis, List<ConsumerUsage> consumers) {
        this(nodeId, coverage, recordedMillis, consumers, null, null);
    }

    /** Whether a report has all consumers of its node, or the reason why not. */
    public enum Coverage {
        COMPLETE,
        OVERFLOWED,
        UNREACHABLE,
        UNSUPPORTED
    }

    public NodeConsumerReport withCalls(ServiceCall.Report found) {
        return new NodeConsumerReport(nodeId, coverage, recordedMillis, consumers, found, requests);
    }

    public NodeConsumerReport withRequests(RequestCounts counted) {
        return new NodeConsumerReport(nodeId, coverage, recordedMillis, consumers, calls, counted);
    }

    /** Returns the placeholder for a node that sent no report. */
    public static NodeConsumerReport missing(String nodeId, Coverage reason) {
        return new NodeConsumerReport(nodeId, reason, 0, List.of());
    }
}
