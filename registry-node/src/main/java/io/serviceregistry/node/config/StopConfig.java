package io.serviceregistry.node.config;

import java.time.Duration;

/**
 * The timeouts of the phases of a graceful shutdown.
 *
 * @param drain the time for in-flight calls to complete
 * @param leadership the time for transferring leadership to another node
 * @param close the time for closing all components, after which the process exits regardless
 */
public record StopConfig(Duration drain, Duration leadership, Duration close) {
    public StopConfig {
        Range.check("stop.drain", drain, "0ms", "10m");
        Range.check("stop.leadership", leadership, "0ms", "1m");
        Range.check("stop.close", close, "1s", "10m");
    }
}
