package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.util.SystemInfo;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Sets the {@code Date} of responses. RFC 9110 requires two digits for the day, and Armeria omits the leading zero. */
final class DateHeader {
    private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern(
                    "EEE, dd MMM uuuu HH:mm:ss 'GMT'", Locale.US)
            .withZone(ZoneOffset.UTC);

    private static volatile Formatted latest = new Formatted(-1, "");

    private record Formatted(long second, String text) {}

    private DateHeader() {}

    /** Sets the header when the response starts, which for a long poll is much later than the request. */
    static HttpResponse decorate(HttpService route, ServiceRequestContext ctx, HttpRequest request) throws Exception {
        return route.serve(ctx, request).peekHeaders(headers -> set(ctx));
    }

    static void set(ServiceRequestContext ctx) {
        ctx.setAdditionalResponseHeader(HttpHeaderNames.DATE, format(SystemInfo.currentTimeMicros() / 1_000));
    }

    /** Formats each second only once, because formatting takes a hundredth of the time of a lookup. */
    static String format(long unixMillis) {
        long second = unixMillis / 1_000;
        Formatted known = latest;
        if (known.second() != second) {
            known = new Formatted(second, FORMAT.format(Instant.ofEpochSecond(second)));
            latest = known;
        }
        return known.text();
    }
}
