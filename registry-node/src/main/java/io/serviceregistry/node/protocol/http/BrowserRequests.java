package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.RequestHeaders;
import java.util.List;

/** Tells the requests of browsers from those of other programs, by headers that a page's script can neither remove nor forge. */
public final class BrowserRequests {
    /** A page can suppress all but {@code Accept-Language}, and can give that any value. It can also change {@code User-Agent}. */
    private static final List<String> HEADERS = List.of("origin", "referer", "sec-fetch-site", "accept-language");

    private BrowserRequests() {}

    /** Returns true for every request of a browser, and for those of the few programs that imitate one. */
    public static boolean mayBeFromBrowser(RequestHeaders headers) {
        return HEADERS.stream().anyMatch(headers::contains);
    }

    /**
     * Returns true if a browser may have sent the request to an {@code http} URL other than one of {@code localhost}.
     *
     * <p>A browser sends {@code Sec-Fetch-Mode} and offers Brotli only to secure origins, and a script can set neither header. The {@code
     * fetch} of Node.js always sends the former, and that of Deno offers {@code gzip,br}.
     */
    static boolean mayBeFromPlaintextPage(RequestHeaders headers) {
        return mayBeFromBrowser(headers)
                && !headers.contains("sec-fetch-mode")
                && !headers.get("accept-encoding", "").replace(" ", "").equals("gzip,br");
    }
}
