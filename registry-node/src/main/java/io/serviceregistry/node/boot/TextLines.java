package io.serviceregistry.node.boot;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import io.serviceregistry.node.config.Quoted;

/** The log as text. An event is one line, its stack trace too: messages of exceptions hold what callers sent. Logback makes it by its name. */
public final class TextLines extends PatternLayout {
    @Override
    public String doLayout(ILoggingEvent event) {
        return Quoted.message(super.doLayout(event).stripTrailing()) + System.lineSeparator();
    }
}
