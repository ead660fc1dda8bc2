package io.serviceregistry.node.raft;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.turbo.TurboFilter;
import ch.qos.logback.core.spi.FilterReply;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;

/** Runs an action on a member's log writer right before each fsync, where Ratis logs a message. */
final class LogFsyncHook extends TurboFilter implements AutoCloseable {
    private final LoggerContext logs = (LoggerContext) LoggerFactory.getILoggerFactory();
    private final String memberId;
    private final Runnable beforeFsync;

    private LogFsyncHook(TestRaftMember member, Runnable beforeFsync) {
        this.memberId = member.node().division().getMemberId().toString();
        this.beforeFsync = beforeFsync;
    }

    static LogFsyncHook install(TestRaftMember member, Runnable beforeFsync) {
        LogFsyncHook hook = new LogFsyncHook(member, beforeFsync);
        hook.logs.addTurboFilter(hook);
        return hook;
    }

    /** The filter sees the log writers of all nodes in this JVM, including shared ones. A writer's name starts with its member id. */
    @Override
    public FilterReply decide(
            Marker marker, Logger logger, Level level, String format, Object[] values, Throwable cause) {
        if ("{}: flush {}".equals(format) && values[0].toString().startsWith(memberId)) {
            beforeFsync.run();
        }
        return FilterReply.NEUTRAL;
    }

    @Override
    public void close() {
        logs.getTurboFilterList().remove(this);
    }
}
