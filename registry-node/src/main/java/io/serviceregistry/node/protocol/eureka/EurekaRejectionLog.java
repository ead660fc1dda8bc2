package io.serviceregistry.node.protocol.eureka;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.protocol.common.RateLimitedLog;
import io.serviceregistry.node.time.Clock;
import org.slf4j.LoggerFactory;

/**
 * Logs the replicated calls that the registry rejects. The Eureka server drops such a call and its client never learns of it, so the
 * instance would otherwise be missing here without a trace. Thread-safe.
 */
final class EurekaRejectionLog {
    private final RateLimitedLog log;

    EurekaRejectionLog(Clock clock) {
        this.log = new RateLimitedLog(LoggerFactory.getLogger(EurekaRejectionLog.class)::warn, clock);
    }

    /** Returns the response to a failed call. Logs the failure unless the Eureka server will send the call again. */
    AggregatedHttpResponse respond(String app, String id, Throwable failure) {
        AggregatedHttpResponse response = EurekaResponses.replicationFailure(failure);
        if (!response.status().equals(HttpStatus.SERVICE_UNAVAILABLE)) {
            log.warn(MessageEscaper.escapeMessage("Cannot copy the instance " + MessageEscaper.quote(id)
                    + " of the application " + MessageEscaper.quote(app) + " from a Eureka server: "
                    + response.status().code() + ' ' + response.contentUtf8()));
        }
        return response;
    }
}
