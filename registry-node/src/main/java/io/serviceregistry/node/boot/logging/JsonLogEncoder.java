package io.serviceregistry.node.boot.logging;

import ch.qos.logback.classic.encoder.JsonEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Encodes each log event as one line of JSON. Escapes all non-printable characters, not only the ASCII controls that JSON requires, because
 * other characters can also break a line or change the text direction.
 */
final class JsonLogEncoder extends JsonEncoder {
    private static final Pattern NON_PRINTABLE = Pattern.compile("[\\p{C}\\p{Zl}\\p{Zp}]");

    JsonLogEncoder() {
        setWithFormattedMessage(true);
        setWithMessage(false);
        setWithArguments(false);
        setWithContext(false);
        setWithSequenceNumber(false);
    }

    @Override
    public byte[] encode(ILoggingEvent event) {
        String json = new String(super.encode(event), StandardCharsets.UTF_8).stripTrailing();
        String line = NON_PRINTABLE.matcher(json).replaceAll(found -> Matcher.quoteReplacement(escape(found.group())));
        return (line + '\n').getBytes(StandardCharsets.UTF_8);
    }

    private static String escape(String character) {
        return character.chars().mapToObj(unit -> "\\u%04x".formatted(unit)).collect(Collectors.joining());
    }
}
