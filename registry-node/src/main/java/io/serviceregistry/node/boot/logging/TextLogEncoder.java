package io.serviceregistry.node.boot.logging;

import ch.qos.logback.classic.pattern.RootCauseFirstThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.encoder.EncoderBase;
import io.serviceregistry.node.config.value.MessageEscaper;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Encodes each log event, including its stack trace, as one escaped line of text. Exception messages may contain client input. */
final class TextLogEncoder extends EncoderBase<ILoggingEvent> {
    private final DateTimeFormatter time = DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss.SSSXXX", Locale.ROOT)
            .withZone(ZoneId.systemDefault());
    private final RootCauseFirstThrowableProxyConverter stackTrace = new RootCauseFirstThrowableProxyConverter();

    @Override
    public void start() {
        stackTrace.setContext(getContext());
        stackTrace.start();
        super.start();
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        String logger = event.getLoggerName();
        String line = time.format(event.getInstant()) + ' ' + (event.getLevel() + " ").substring(0, 5)
                + " [" + event.getThreadName() + "] " + logger.substring(logger.lastIndexOf('.') + 1) + ": "
                + event.getFormattedMessage() + ' ' + stackTrace.convert(event);
        return (MessageEscaper.escapeMessage(line.stripTrailing()) + System.lineSeparator())
                .getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
        return new byte[0];
    }

    @Override
    public byte[] footerBytes() {
        return new byte[0];
    }
}
