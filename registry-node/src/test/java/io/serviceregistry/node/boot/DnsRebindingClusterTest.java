package io.serviceregistry.node.boot;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.testkit.Shared;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which clients can read a node under a host name that it does not know. The headers are those that the real clients send. */
class DnsRebindingClusterTest {
    private static final String UNKNOWN_HOST = "page.example:7501";
    private static final String BROWSER = "Accept-Encoding: gzip, deflate|Accept-Language: en-US,en;q=0.9";

    private static SharedCluster cluster;

    @BeforeAll
    static void connect(@Shared SharedCluster shared) {
        cluster = shared;
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/services",
                "/v1/namespaces/default/services",
                "/v1/namespaces/default/keys",
                "/v1/watch?services=payments",
                "/v1/status",
                "/v1/ui/metrics",
                "/v1/catalog/services",
                "/_node/h1/v1/agent/services",
                "/eureka/apps",
                "/metrics",
                "/readyz",
                "/ui/"
            })
    void aPageReadsNoApiUnderItsOwnName(String path) throws Exception {
        for (String node : List.of("n1", SharedCluster.REPLICA)) {
            assertThat(status(node, path, UNKNOWN_HOST, BROWSER)).isEqualTo(403);
            assertThat(status(node, path, "localhost:7501", BROWSER)).isEqualTo(200);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Accept-Encoding: gzip, deflate|Accept-Language: *|User-Agent: node",
                "Accept-Encoding: gzip, deflate|Accept-Language:",
                "Accept-Encoding: identity|Accept-Language: *|User-Agent: Deno/2.8.0|Range: bytes=0-",
                BROWSER + "|Authorization: Basic YTpi",
                BROWSER + "|X-Forwarded-Host: localhost|X-Forwarded-Proto: https"
            })
    void theHeadersThatAScriptCanSetDoNotHelpIt(String headers) throws Exception {
        assertThat(status("n1", "/services", UNKNOWN_HOST, headers)).isEqualTo(403);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "User-Agent: curl/7.88.1",
                "User-Agent: Go-http-client/1.1|Accept-Encoding: gzip",
                "User-Agent: node|Accept-Language: *|Sec-Fetch-Mode: cors|Accept-Encoding: gzip, deflate",
                "User-Agent: Deno/2.8.0|Accept-Language: *|Accept-Encoding: gzip,br"
            })
    void aProgramUsesAnyName(String headers) throws Exception {
        assertThat(status("n1", "/services", "registry.prod.svc:7501", headers)).isEqualTo(200);
    }

    @Test
    void aBrowserReadsThroughAProxyThatEndsTls() throws Exception {
        String headers = BROWSER + "|Sec-Fetch-Mode: cors|Sec-Fetch-Site: same-origin";

        assertThat(status("n1", "/services", "registry.example.com", headers)).isEqualTo(200);
    }

    private static int status(String node, String path, String host, String headers) throws IOException {
        URI address = URI.create(cluster.nodes().http(node));
        return status(new Socket(address.getHost(), address.getPort()), path, host, headers);
    }

    /** Sends a GET with the given headers, which are separated by bars, and closes the socket. The JDK's client cannot set Host. */
    static int status(Socket socket, String path, String host, String headers) throws IOException {
        try (socket) {
            socket.setSoTimeout(60_000);
            String request = "GET " + path + " HTTP/1.1|Host: " + host + '|' + headers + "||";
            socket.getOutputStream().write(request.replace("|", "\r\n").getBytes(UTF_8));
            String line = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8)).readLine();
            return Integer.parseInt(line.split(" ", 3)[1]);
        }
    }
}
