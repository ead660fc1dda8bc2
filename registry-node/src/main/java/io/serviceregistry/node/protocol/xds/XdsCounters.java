package io.serviceregistry.node.protocol.xds;

import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.protocol.common.ApiErrors;
import io.serviceregistry.node.protocol.common.RateLimitedLog;
import io.serviceregistry.node.time.Clock;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts the activity of the xDS server since the node started, and logs omissions and rejections. Thread-safe. */
public final class XdsCounters {
    private static final Logger LOG = LoggerFactory.getLogger(XdsServer.class);

    private final LongAdder streams = new LongAdder();
    private final LongAdder responses = new LongAdder();
    private final LongAdder sentBytes = new LongAdder();
    private final LongAdder nacks = new LongAdder();
    private final AtomicLongArray omissions = new AtomicLongArray(XdsOmission.values().length);
    private final RateLimitedLog omissionLog;
    private final RateLimitedLog nackLog;
    private final RateLimitedLog rejectionLog;

    XdsCounters(Clock clock) {
        this.omissionLog = new RateLimitedLog(LOG::warn, clock);
        this.nackLog = new RateLimitedLog(LOG::warn, clock);
        this.rejectionLog = new RateLimitedLog(LOG::warn, clock);
    }

    /** Returns the number of open streams that have been admitted. */
    public long streams() {
        return streams.sum();
    }

    public long responses() {
        return responses.sum();
    }

    public long sentBytes() {
        return sentBytes.sum();
    }

    public long nacks() {
        return nacks.sum();
    }

    public long omissions(XdsOmission reason) {
        return omissions.get(reason.ordinal());
    }

    void addStreams(int change) {
        streams.add(change);
    }

    void onResponse(int bytes) {
        responses.increment();
        sentBytes.add(bytes);
    }

    void onNack(XdsClientInfo client, XdsResourceType type, String reason) {
        nacks.increment();
        nackLog.warn("xDS client " + client.label() + " rejected a response of type " + type.message() + " (NACK): "
                + MessageEscaper.escapeMessage(reason));
    }

    /** Logs why a stream was not admitted, because gRPC clients retry silently until their calls time out. */
    void onStreamRejected(XdsClientInfo client, Throwable failure) {
        Throwable cause = ApiErrors.cause(failure);
        rejectionLog.warn("Rejected the xDS stream of client " + client.label() + ": "
                + MessageEscaper.escapeMessage(String.valueOf(cause.getMessage())));
    }

    /** Records that {@code count} names or instances were omitted. {@code subject} describes the first of them. */
    void onOmission(XdsOmission reason, int count, String subject, String explanation) {
        omissions.addAndGet(reason.ordinal(), count);
        omissionLog.warn("xDS omits " + subject + ": " + explanation);
    }
}
