package io.serviceregistry.node.boot;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Leaves out of the log that Ratis refused a message because its member starts or stops. {@code RaftServerImpl.appendEntriesAsync} calls
 * this an error, though every planned restart has it, and the leader sends again.
 */
final class NotReadyIsNoError extends Filter<ILoggingEvent> {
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
