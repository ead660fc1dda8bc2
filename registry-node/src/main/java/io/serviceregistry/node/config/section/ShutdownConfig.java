package io.serviceregistry.node.config.section;

import io.serviceregistry.node.config.value.RangeCheck;
import java.time.Duration;

/**
 * The timeouts of the phases of a graceful shutdown.
 *
 * @param drain the time for in-flight calls to complete
 * @param leadership the time for transferring leadership to another node
 * @param close the time for closing all components, after which the process exits regardless
 */
public record ShutdownConfig(Duration drain, Duration leadership, Duration close) {
    public ShutdownConfig {
        RangeCheck.check("stop.drain", drain, "0ms", "10m");
        RangeCheck.check("stop.leadership", leadership, "0ms", "1m");
        RangeCheck.check("stop.close", close, "1s", "10m");
    }
}
