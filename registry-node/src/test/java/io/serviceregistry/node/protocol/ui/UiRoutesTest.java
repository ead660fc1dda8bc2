package io.serviceregistry.node.protocol.ui;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.protocol.http.ClusterConfigs;
import io.serviceregistry.node.protocol.http.HttpServerFixture;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the files of the web UI are served. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class UiRoutesTest {
    private static final String POLICY = "default-src 'none'; script-src 'self'; style-src 'self'; "
            + "connect-src 'self' http://127.0.0.1:7501 http://registry-2.example.com:7501; img-src 'self' data:; base-uri 'none'; "
            + "form-action 'none'; frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'";

    private HttpServerFixture http;

    @BeforeAll
    void open() throws Exception {
        // A Content-Security-Policy cannot list an IPv6 address or a host with an underscore.
        http = HttpServerFixture.open(unused -> new UiRoutes(
                ClusterConfigs.withHttpAddresses(
                        "127.0.0.1:7501", "registry-2.example.com:7501", "[fd00::3]:7501", "a_b:7501"),
                NodeTlsMode.OFF,
                Optional.empty()));
    }

    @AfterAll
    void close() throws Exception {
        http.close();
    }

    @Test
    void servesEveryFileWithSecurityHeaders() throws Exception {
        for (String path : UiRoutes.FILES) {
            HttpResponse<String> response = http.get("/ui/" + path);
            assertThat(response.statusCode()).as(path).isEqualTo(200);
            assertThat(header(response, "content-security-policy")).as(path).isEqualTo(POLICY);
            assertThat(header(response, "x-content-type-options")).as(path).isEqualTo("nosniff");
            assertThat(header(response, "referrer-policy")).as(path).isEqualTo("no-referrer");
            assertThat(header(response, "cache-control")).as(path).isEqualTo("no-cache");
            assertThat(header(response, "etag")).as(path).matches("\"[A-Za-z0-9_-]{22}\"");
        }
    }

    @Test
    void everyFileOfTheDirectoryIsInTheList() throws Exception {
        Path directory = Path.of(
                Objects.requireNonNull(UiRoutes.class.getResource("/ui/")).toURI());
        try (Stream<Path> files = Files.walk(directory)) {
            List<String> there = files.filter(Files::isRegularFile)
                    .map(file -> directory.relativize(file).toString())
                    .toList();
            assertThat(UiRoutes.FILES).containsExactlyInAnyOrderElementsOf(there);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "/ui/, text/html; charset=utf-8",
        "/ui/index.html, text/html; charset=utf-8",
        "/ui/style.css, text/css; charset=utf-8",
        "/ui/app.js, text/javascript; charset=utf-8",
        "/ui/icon.svg, image/svg+xml; charset=utf-8",
        "/ui/lib/preact/preact.module.js, text/javascript; charset=utf-8",
        "/ui/lib/preact/LICENSE, text/plain; charset=utf-8",
    })
    void filesHaveTheirTypes(String path, String type) throws Exception {
        assertThat(header(http.get(path), "content-type")).isEqualTo(type);
    }

    @Test
    void returnsNotModifiedForAMatchingEtag() throws Exception {
        HttpResponse<String> first = http.get("/ui/app.js");
        HttpResponse<String> again =
                http.send(http.request("/ui/app.js").header("if-none-match", header(first, "etag")));
        assertThat(again.statusCode()).isEqualTo(304);
        assertThat(again.body()).isEmpty();
        HttpResponse<String> other =
                http.send(http.request("/ui/app.js").header("if-none-match", header(http.get("/ui/api.js"), "etag")));
        assertThat(other.statusCode()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(strings = {"/", "/ui"})
    void redirectsRootPathsToTheUi(String path) throws Exception {
        HttpResponse<String> response = http.get(path);
        assertThat(response.statusCode()).isEqualTo(307);
        assertThat(header(response, "location")).isEqualTo("/ui/");
    }

    /** The paths are sent over a raw socket, because an HTTP client would normalize them. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "/ui/nothing.js",
                "/ui/lib/",
                "/ui/lib/preact/",
                "/ui/logback.xml",
                "/ui/app.js/",
                "/ui/../logback.xml",
                "/ui/..%2flogback.xml",
                "/ui/%2e%2e/logback.xml",
                "/ui/view/../../logback.xml",
                "/ui/..\\logback.xml",
                "/ui/%00app.js",
                "/ui/META-INF/MANIFEST.MF",
            })
    void rejectsUnlistedPathsAndTraversal(String path) throws Exception {
        assertThat(statusOf(path)).matches("HTTP/1.1 (400|404) .*");
    }

    @Test
    void rejectsWrites() throws Exception {
        assertThat(http.send("POST", "/ui/app.js", "{}").statusCode()).isEqualTo(405);
        assertThat(http.send("PUT", "/ui/", "{}").statusCode()).isEqualTo(405);
    }

    /** The Content-Security-Policy would block inline or external content, which would break the page. */
    @Test
    void hasNoInlineOrExternalContent() throws Exception {
        String page = http.get("/ui/").body();
        assertThat(page)
                .doesNotContainPattern("<script(?![^>]*src=)")
                .doesNotContain("<style", " style=", "://", " on");
        for (String path : UiRoutes.FILES) {
            if (path.endsWith(".js") && !path.startsWith("lib/")) {
                assertThat(http.get("/ui/" + path).body())
                        .as(path)
                        .doesNotContain("innerHTML", "outerHTML", "insertAdjacentHTML", "document.write", "eval(");
            }
        }
    }

    private String statusOf(String path) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), http.port())) {
            PrintWriter out = new PrintWriter(socket.getOutputStream(), true, StandardCharsets.US_ASCII);
            out.print("GET " + path + " HTTP/1.1\r\nhost: 127.0.0.1\r\nconnection: close\r\n\r\n");
            out.flush();
            return new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.US_ASCII))
                    .readLine();
        }
    }

    private static String header(HttpResponse<String> response, String name) {
        return response.headers().firstValue(name).orElse("");
    }
}
