package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;

/** Tells the requests of browsers from those of other programs, by headers that a page's script can neither remove nor forge. */
public final class BrowserRequests {
    private BrowserRequests() {}

    /** Returns true for every request of a browser, and for those of the few programs that imitate one. */
    public static boolean mayBeFromBrowser(RequestHeaders headers) {
        // A page can suppress all but Accept-Language, and can give that any value. It can also change User-Agent.
        return headers.contains(HttpHeaderNames.ORIGIN)
                || headers.contains(HttpHeaderNames.REFERER)
                || headers.contains(HttpHeaderNames.SEC_FETCH_SITE)
                || headers.contains(HttpHeaderNames.ACCEPT_LANGUAGE);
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
