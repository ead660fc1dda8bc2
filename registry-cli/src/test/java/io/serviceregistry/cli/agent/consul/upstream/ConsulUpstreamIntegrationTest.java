package io.serviceregistry.cli.agent.consul.upstream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.nio.NioIoHandler;
import io.netty.handler.codec.http.HttpMethod;
import io.serviceregistry.cli.time.SystemCliClock;
import io.serviceregistry.client.internal.admin.Token;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests failover against two sockets on which the test plays the nodes. */
@Timeout(120)
class ConsulUpstreamIntegrationTest {
    private static final Duration LONG = Duration.ofMinutes(2);

    private final EventLoopGroup loops = new MultiThreadIoEventLoopGroup(1, NioIoHandler.newFactory());
    private final ConsulUpstream upstream = new ConsulUpstream(
            loops.next(), new SystemCliClock(), new AgentIdentity(null, null, "of-the-agent"), "web-1");
    private ServerSocket first;
    private ServerSocket second;

    @BeforeEach
    void listen() throws IOException {
        first = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        second = new ServerSocket(0, 8, InetAddress.getLoopbackAddress());
        upstream.setNodes(
                Stream.of(first, second)
                        .map(node -> new UpstreamNode("localhost", (InetSocketAddress) node.getLocalSocketAddress()))
                        .toList(),
                false,
                "");
    }

    @AfterEach
    void close() throws IOException {
        var unused = loops.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        first.close();
        second.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"kv/a", "kv/a?cas=1", "txn", "session/create", "event/fire/a"})
    void aWriteWithAnUnknownOutcomeIsNotRepeated(String path) throws IOException {
        CompletableFuture<ConsulReply> reply = call(HttpMethod.PUT, path);
        try (Socket node = first.accept()) {
            readHead(node);
        }

        assertThat(reply.join().toString()).startsWith("500 The write may or may not have been applied");
    }

    @Test
    void aWriteThatFailsAtANodeIsNotRepeated() throws IOException {
        CompletableFuture<ConsulReply> reply = call(HttpMethod.PUT, "kv/a");
        serve(first, "500 X", "timed out");

        assertThat(reply.join()).isEqualTo(new ConsulReply(500, "timed out"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"No cluster leader", "the node is stopping"})
    void aWriteThatANodeDidNotApplyGoesToTheNextNode(String error) throws IOException {
        CompletableFuture<ConsulReply> reply = call(HttpMethod.PUT, "kv/a");
        serve(first, "500 X\r\nX-Registry-Not-Serving: true", error);
        serve(second, "200 OK", "true");

        assertThat(reply.join()).isEqualTo(new ConsulReply(200, "true"));
    }

    @Test
    void aWriteThatWasNotSentGoesToTheNextNodeWithTheCallersToken() throws IOException {
        first.close();
        CompletableFuture<ConsulReply> reply = call(HttpMethod.PUT, "kv/a");

        assertThat(serve(second, "200 OK", "true")).contains("X-Consul-Token: of-the-caller", "X-Registry-Node: web-1");
        assertThat(reply.join()).isEqualTo(new ConsulReply(200, "true"));
    }

    @ParameterizedTest
    @CsvSource({"GET,kv/a", "PUT,session/renew/1", "PUT,catalog/register"})
    void aRepeatableRequestGoesToTheNextNodeAfterAnError(String method, String path) throws IOException {
        CompletableFuture<ConsulReply> reply = call(HttpMethod.valueOf(method), path);
        serve(first, "500 X", "No cluster leader");
        serve(second, "404 X", "");

        assertThat(reply.join().status()).isEqualTo(404);
    }

    @Test
    void aReadWaitsForAnElectionButNotForAnotherDatacenter() throws IOException {
        CompletableFuture<ConsulReply> reply = call(HttpMethod.GET, "kv/a");
        for (String error : List.of("No cluster leader", "No path to datacenter")) {
            serve(first, "500 X", error);
            serve(second, "500 X", error);
        }

        assertThat(reply.join()).isEqualTo(new ConsulReply(500, "No path to datacenter"));
    }

    @Test
    void aBlockingQueryLeavesAFrozenNodeWhenAHeartbeatTimesOutThere() throws IOException {
        CompletableFuture<ConsulReply> query = call(HttpMethod.GET, "kv/a?index=7&wait=10m");
        try (Socket frozen = first.accept()) {
            readHead(frozen);
            Duration brief = Duration.ofMillis(100);
            var unused = upstream.call(
                    UpstreamRequest.of(HttpMethod.PUT, "agent/heartbeat", "", ConsulCredential.AGENT, brief));

            String head;
            do {
                head = serve(second, "200 OK", "[]");
            } while (!head.startsWith("GET"));
            assertThat(head).containsPattern("GET /v1/kv/a\\?index=7&wait=5\\d{5}ms ");
            assertThat(query.join()).isEqualTo(new ConsulReply(200, "[]"));
        }
    }

    @Test
    void aBlockingQueryBehindOneLoadBalancerFollowsTheHeartbeatToAWorkingNode() throws IOException {
        upstream.setNodes(
                List.of(new UpstreamNode("localhost", (InetSocketAddress) first.getLocalSocketAddress())), true, "");
        first.setSoTimeout(30_000);
        CompletableFuture<ConsulReply> query = call(HttpMethod.GET, "kv/a?index=7&wait=10m");
        try (Socket failed = first.accept()) {
            readHead(failed);
            var unused = call(HttpMethod.PUT, "agent/heartbeat");

            assertThat(serve(first, "500 X", "No cluster leader")).startsWith("PUT");
            assertThat(serve(first, "500 X", "No cluster leader")).startsWith("PUT");
            assertThat(serve(first, "200 OK", "")).startsWith("PUT");

            assertThat(serve(first, "200 OK", "[]")).startsWith("GET /v1/kv/a?index=7");
            assertThat(query.join()).isEqualTo(new ConsulReply(200, "[]"));
        }
    }

    @Test
    void aBlockingQueryBehindTwoLoadBalancersIsRepeatedOnceAHeartbeatSucceeds() throws IOException {
        upstream.setNodes(
                Stream.of(first, second)
                        .map(node -> new UpstreamNode("localhost", (InetSocketAddress) node.getLocalSocketAddress()))
                        .toList(),
                true,
                "");
        second.setSoTimeout(30_000);
        CompletableFuture<ConsulReply> query = call(HttpMethod.GET, "kv/a?index=7&wait=10m");
        try (Socket failed = first.accept()) {
            readHead(failed);
            var unused = call(HttpMethod.PUT, "agent/heartbeat");
            serve(first, "500 X", "No cluster leader");

            // The second load balancer sends the query to the failed node too, and the heartbeat to a working one.
            try (Socket one = second.accept();
                    Socket other = second.accept()) {
                Socket heartbeat = readHead(one).startsWith("PUT") ? one : other;
                respond(heartbeat, "200 OK", "");

                assertThat(serve(second, "200 OK", "[]")).startsWith("GET /v1/kv/a?index=7");
                assertThat(query.join()).isEqualTo(new ConsulReply(200, "[]"));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"agent/heartbeat,8000,2000", "agent/heartbeat,4500,1500", "agent/heartbeat,2000,1000", "kv/a,2000,2000"
    })
    void theAttemptsOfAHeartbeatGetShorterAsItsTimeRunsOut(String path, long leftMillis, long attemptMillis) {
        UpstreamRequest request =
                UpstreamRequest.of(HttpMethod.PUT, path, "", ConsulCredential.AGENT, Duration.ofSeconds(2));

        assertThat(request.attemptMillis(leftMillis)).isEqualTo(attemptMillis);
    }

    @Test
    void onlyConsulsOwnTokensAreSentInPlaintextBeyondLoopback() throws IOException {
        // The wildcard address reaches this socket, but is no loopback address.
        try (ServerSocket node = new ServerSocket(0)) {
            upstream.setNodes(
                    List.of(new UpstreamNode("n1", (InetSocketAddress) node.getLocalSocketAddress())), false, "");
            for (ConsulCredential credential : List.of(
                    ConsulCredential.AGENT,
                    ConsulCredential.ofCaller(Token.generate("app").text()),
                    ConsulCredential.ofCaller("eyJhbGciOiJSUzI1NiJ9.e30.c2lnbmF0dXJl"))) {
                assertThat(upstream.call(UpstreamRequest.of(HttpMethod.GET, "kv/a", "", credential, LONG)))
                        .succeedsWithin(Duration.ofSeconds(30))
                        .asString()
                        .contains("500", "requires TLS");
            }

            var unused = call(HttpMethod.GET, "kv/a");
            assertThat(serve(node, "200 OK", "[]").lines()).contains("X-Consul-Token: of-the-caller");
        }
    }

    @Test
    void aRegistryTokenIsSentInPlaintextToLoopback() throws IOException {
        String token = Token.generate("app").text();
        var unused =
                upstream.call(UpstreamRequest.of(HttpMethod.GET, "kv/a", "", ConsulCredential.ofCaller(token), LONG));

        assertThat(serve(first, "200 OK", "[]").lines()).contains("X-Consul-Token: " + token);
    }

    @Test
    void aTokenIsSentWithoutSurroundingSpaces() throws IOException {
        var unused = upstream.call(
                UpstreamRequest.of(HttpMethod.GET, "kv/a", "", ConsulCredential.ofCaller(" padded "), LONG));

        assertThat(serve(first, "200 OK", "[]").lines()).contains("X-Consul-Token: padded");
    }

    @ParameterizedTest
    @CsvSource({
        "kv/a?index=7&wait=1m,60000",
        "kv/a?index=0,0",
        "agent/service/a?hash=f00,300000",
        "agent/service/a?hash=&wait=1m,0"
    })
    void aQueryWithAnIndexOrAHashGetsItsWaitTime(String path, long millis) {
        assertThat(UpstreamRequest.of(HttpMethod.GET, path, "", ConsulCredential.AGENT, LONG)
                        .waitMillis())
                .isEqualTo(millis);
    }

    private CompletableFuture<ConsulReply> call(HttpMethod method, String path) {
        return upstream.call(UpstreamRequest.of(method, path, "", ConsulCredential.ofCaller("of-the-caller"), LONG));
    }

    /** Responds to one request, and returns its head. */
    private static String serve(ServerSocket node, String status, String body) throws IOException {
        try (Socket connection = node.accept()) {
            String head = readHead(connection);
            respond(connection, status, body);
            return head;
        }
    }

    private static void respond(Socket connection, String status, String body) throws IOException {
        String response =
                "HTTP/1.1 " + status + "\r\nConnection: close\r\nContent-Length: " + body.length() + "\r\n\r\n" + body;
        connection.getOutputStream().write(response.getBytes(UTF_8));
    }

    private static String readHead(Socket connection) throws IOException {
        return new BufferedReader(new InputStreamReader(connection.getInputStream(), UTF_8))
                .lines()
                .takeWhile(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
    }
}
