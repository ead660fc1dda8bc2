package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.RequestHeaders;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import io.serviceregistry.node.protocol.http.BrowserRequests;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * An endpoint of the Consul API with its handler.
 *
 * @param path the path below {@code /v1/}. It ends with a slash if a name follows, which may itself contain slashes
 */
record ConsulOperation(Methods methods, String path, Function<ConsulRequest, CompletableFuture<HttpResponse>> handler) {
    /** The HTTP methods that an endpoint accepts. */
    enum Methods {
        GET,
        PUT,
        DELETE,
        /** PUT, or GET from python-consul 0.7, which still writes with GET as Consul allowed before 1.0. */
        PUT_OR_PYTHONS_GET
    }

    static ConsulOperation read(String path, Function<ConsulRequest, CompletableFuture<HttpResponse>> handler) {
        return new ConsulOperation(Methods.GET, path, handler);
    }

    /** Returns a write endpoint. It responds with 200 and not 204, which consul-api and python-consul treat as a failure. */
    static ConsulOperation write(Methods methods, String path, Function<ConsulRequest, CompletableFuture<Void>> write) {
        String body = path.startsWith("catalog/") ? "true" : "";
        return new ConsulOperation(
                methods,
                path,
                call -> write.apply(call).thenApply(done -> HttpResponse.of(HttpStatus.OK, MediaType.JSON, body)));
    }

    boolean hasNameParameter() {
        return path.endsWith("/");
    }

    /** Returns true if the endpoint can read from the mirror of a remote cluster. */
    boolean readsMirrors() {
        return methods == Methods.GET
                && (path.startsWith("catalog/")
                        || path.startsWith("health/")
                        || path.equals(ConsulFailoverQueries.PATH));
    }

    boolean matches(String requested) {
        if (path.equals(ConsulFailoverQueries.PATH)) { // the other endpoints below this path manage stored queries
            return requested.startsWith(path)
                    && requested.substring(path.length()).endsWith(ConsulFailoverQueries.PATH_SUFFIX);
        }
        if (!hasNameParameter()) {
            return requested.equals(path);
        }
        return requested.length() == path.length() - 1 ? path.startsWith(requested) : requested.startsWith(path);
    }

    HttpMethod method() {
        return methods == Methods.PUT_OR_PYTHONS_GET ? HttpMethod.PUT : HttpMethod.valueOf(methods.name());
    }

    /**
     * Returns true if this endpoint accepts the request's method. To prevent CSRF, a GET may write only if it has a Python user agent and
     * no browser headers: any web page can trigger a GET without an {@code Origin} header through an image, but cannot set the user agent
     * without a preflight.
     */
    boolean acceptsMethod(RequestHeaders request) {
        return request.method() == method()
                || (methods == Methods.PUT_OR_PYTHONS_GET
                        && request.method() == HttpMethod.GET
                        && isFromPython(request)
                        && !BrowserRequests.mayBeFromBrowser(request));
    }

    static boolean isFromPython(RequestHeaders request) {
        return request.get("user-agent", "").toLowerCase(Locale.ROOT).startsWith("python");
    }

    @Override
    public String toString() {
        return method() + " /v1/" + path + (hasNameParameter() ? "{name}" : "");
    }
}
