package io.serviceregistry.node.protocol.rest;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a web page of another origin cannot call any write method of the REST API. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class CrossOriginRequestsTest {
    private RestServerFixture rest;

    @BeforeAll
    void open() throws Exception {
        rest = RestServerFixture.open();
        rest.register("i-1");
    }

    @AfterAll
    void close() throws Exception {
        rest.close();
    }

    static Stream<RestBinding> changes() {
        return RestRoutes.bindings().stream().filter(binding -> binding.kind() == CallKind.WRITE);
    }

    static Stream<RestBinding> all() {
        return RestRoutes.bindings().stream();
    }

    /** Covers all that a page can send without a preflight: no body, a body without a content type, and the form content types. */
    @ParameterizedTest
    @MethodSource("changes")
    void rejectsCrossOriginWrites(RestBinding binding) throws Exception {
        long before = rest.revision();
        for (String origin : List.of("http://evil.example", "http://" + RestServerFixture.MEMBER, "null")) {
            for (String type : List.of("", "text/plain", "application/x-www-form-urlencoded", "application/json")) {
                for (String body : List.of("", "{}")) {
                    HttpRequest.Builder request = request(binding)
                            .header("origin", origin)
                            .method(binding.http().name(), BodyPublishers.ofString(body));
                    if (!type.isEmpty()) {
                        request.header("content-type", type);
                    }
                    rest.problem(rest.send(request), 403, "FOREIGN_ORIGIN");
                }
            }
        }
        assertThat(rest.revision()).isEqualTo(before);
    }

    @ParameterizedTest
    @MethodSource("changes")
    void allowsSameOriginWrites(RestBinding binding) throws Exception {
        HttpRequest.Builder request = request(binding)
                .header("origin", "http://127.0.0.1:" + rest.port())
                .header("content-type", "text/plain")
                .method(binding.http().name(), BodyPublishers.ofString("{}"));
        assertThat(rest.send(request).statusCode()).isNotEqualTo(403);
    }

    @ParameterizedTest
    @MethodSource("changes")
    void rejectsPreflightOfWrites(RestBinding binding) throws Exception {
        assertNoPreflight(binding, "http://" + RestServerFixture.MEMBER);
    }

    @ParameterizedTest
    @MethodSource("all")
    void rejectsPreflightFromNonMembers(RestBinding binding) throws Exception {
        assertNoPreflight(binding, "http://elsewhere.example");
    }

    private void assertNoPreflight(RestBinding binding, String origin) throws Exception {
        var response = rest.send(request(binding)
                .header("origin", origin)
                .header("access-control-request-method", binding.http().name())
                .header("access-control-request-headers", "content-type")
                .method("OPTIONS", BodyPublishers.noBody()));
        assertThat(response.statusCode()).isEqualTo(405);
        assertThat(response.headers().map().keySet()).noneMatch(name -> name.startsWith("access-control-"));
    }

    private HttpRequest.Builder request(RestBinding binding) {
        return rest.request(binding.path()
                .text()
                .replaceAll("\\{[^}]*namespace}", "default")
                .replaceAll("\\{[^}]*service}", "payments")
                .replaceAll("\\{[^}]*}", "i-1"));
    }
}
