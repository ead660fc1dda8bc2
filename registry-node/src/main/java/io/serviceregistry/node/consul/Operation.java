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
 * An endpoint of the Consul API with its handler.
 *
 * @param path the path below {@code /v1/}. It ends with a slash if a name follows, which may itself contain slashes
 */
record Operation(Way way, String path, Function<Call, CompletableFuture<HttpResponse>> answer) {
    private static final List<String> OF_BROWSERS = List.of("origin", "referer", "sec-fetch-site", "accept-language");

    /** The HTTP methods that an endpoint accepts. */
    enum Way {
        GET,
        PUT,
        DELETE,
        /** PUT, or GET from python-consul 0.7, which still writes with GET as Consul allowed before 1.0. */
        PUT_OR_PYTHONS_GET
    }

    static Operation read(String path, Function<Call, CompletableFuture<HttpResponse>> answer) {
        return new Operation(Way.GET, path, answer);
    }

    /** Returns a write endpoint. It responds with 200 and not 204, which consul-api and python-consul treat as a failure. */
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
     * Returns true if this endpoint accepts the request's method. To prevent CSRF, a GET may write only if it has a Python user agent and
     * no browser headers: any web page can trigger a GET without an {@code Origin} header through an image, but cannot set the user agent
     * without a preflight.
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
