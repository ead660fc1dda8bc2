package io.serviceregistry.node.consumer;

import java.util.List;

/**
 * The consumers of a service that one node has recorded.
 *
 * @param recordedMillis the period that the records cover, which is shorter than the retention after a restart
 */
public record NodeConsumerReport(String nodeId, Coverage coverage, long recordedMillis, List<ConsumerUsage> consumers) {
    /** Whether a report has all consumers of its node, or the reason why not. */
    public enum Coverage {
        COMPLETE,
        OVERFLOWED,
        UNREACHABLE,
        UNSUPPORTED
    }

    /** Returns the placeholder for a node that sent no report. */
    public static NodeConsumerReport missing(String nodeId, Coverage reason) {
        return new NodeConsumerReport(nodeId, reason, 0, List.of());
    }
}
