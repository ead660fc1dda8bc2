package io.serviceregistry.node.boot.logging;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Drops the error that Ratis logs if it rejects a message because its member is starting or stopping.
 * {@code RaftServerImpl.appendEntriesAsync} logs this error during every planned restart, and the leader simply retries.
 */
final class RatisNotReadyFilter extends Filter<ILoggingEvent> {
    private static final String RATIS = "org.apache.ratis.";
    private static final String NOT_READY = RATIS + "protocol.exceptions.ServerNotReadyException";

    @Override
    public FilterReply decide(ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        return thrown != null
                        && thrown.getClassName().equals(NOT_READY)
                        && event.getLoggerName().startsWith(RATIS)
                ? FilterReply.DENY
                : FilterReply.NEUTRAL;
    }
}
