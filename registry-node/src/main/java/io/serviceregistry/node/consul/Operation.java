package io.serviceregistry.node.consul;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * One call of Consul's API.
 *
 * @param path below {@code /v1/}; with a slash at its end when a name follows, which may have slashes of its own
 */
record Operation(Way way, String path, Function<Call, CompletableFuture<HttpResponse>> answer) {
    private static final List<String> OF_BROWSERS = List.of("origin", "referer", "sec-fetch-site", "accept-language");

    /** How it is called. */
    enum Way {
        GET,
        PUT,
        DELETE,
        /** python-consul 0.7 still writes by GET, as Consul allowed before 1.0. */
        PUT_OR_PYTHONS_GET
    }

    static Operation read(String path, Function<Call, CompletableFuture<HttpResponse>> answer) {
        return new Operation(Way.GET, path, answer);
    }

    /** Answered 200, never 204, which consul-api and python-consul take for a failure. */
    static Operation write(Way way, String path, Function<Call, CompletableFuture<Void>> write) {
        String body = path.startsWith("catalog/") ? "true" : "";
        return new Operation(
                way,
                path,
                call -> write.apply(call).thenApply(done -> HttpResponse.of(HttpStatus.OK, MediaType.JSON, body)));
    }

    boolean takesName() {
        return path.endsWith("/");
    }

    boolean isAt(String asked) {
        return takesName() ? (asked + '/').startsWith(path) : asked.equals(path);
    }

    HttpMethod method() {
        return way == Way.PUT_OR_PYTHONS_GET ? HttpMethod.PUT : HttpMethod.valueOf(way.name());
    }

    /**
     * Any web page can make a browser send a GET, by an image, and without an origin. So a GET writes only when it names Python as its
     * agent, which a page cannot set without a preflight, and has nothing that browsers add.
     */
    boolean takes(RequestHeaders request) {
        return request.method() == method()
                || (way == Way.PUT_OR_PYTHONS_GET
                        && request.method() == HttpMethod.GET
                        && request.get("user-agent", "")
                                .toLowerCase(Locale.ROOT)
                                .startsWith("python")
                        && OF_BROWSERS.stream().noneMatch(request::contains));
    }

    @Override
    public String toString() {
        return method() + " /v1/" + path + (takesName() ? "{name}" : "");
    }
}
