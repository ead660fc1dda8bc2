package io.serviceregistry.node.protocol.simple;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.node.api.RecordingWrites;
import io.serviceregistry.node.protocol.http.HttpServerFixture;
import io.serviceregistry.node.replication.NoQuorumException;
import io.serviceregistry.node.replication.NotProposedException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that invalid requests to the simple HTTP API get a specific error and change nothing. In the tables, ' stands for ". */
class InvalidSimpleApiRequestsTest {
    private static final String ADDRESS_SHAPE = "'service':'a','address':'http://h:1'";

    private HttpServerFixture http;

    @BeforeEach
    void open() throws Exception {
        http = HttpServerFixture.open(fixture ->
                new SimpleApiRoutes(fixture.registrations(), fixture.discovery(), fixture::health, new Random(1)));
    }

    @AfterEach
    void close() throws Exception {
        http.close();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{}                                                   | service",
                "{'service':'a'}                                      | address",
                "{'address':'http://h:1'}                             | service",
                "{'service':null,'address':'http://h:1'}              | service",
                "{'service':'','address':'http://h:1'}                | service",
                "{'service':'a/b','address':'http://h:1'}             | service",
                "{'service':['a'],'address':'http://h:1'}             | service",
                "{'service':'a','address':['http://h:1']}             | address",
                "{'service':'a','address':''}                         | address",
                "{'service':'a','address':'h'}                        | address",
                "{'service':'a','address':'h:0'}                      | address",
                "{'service':'a','address':'h:65536'}                  | address",
                "{'service':'a','address':'http://h:1/ä'}             | address",
                "{'service':'a','address':'http://h h:1'}             | address",
                "{'serviceName':'a','host':'h'}                       | port",
                "{'serviceName':'a','port':1}                         | host",
                "{'host':'h','port':1}                                | serviceName",
                "{'serviceName':'a','host':'h','port':0}              | port",
                "{'serviceName':'a','host':'h','port':65536}          | port",
                "{'serviceName':'a','host':'h','port':1.5}            | port",
                "{'serviceName':'a','host':'h','port':'http'}         | port",
                "{'serviceName':'a','host':'h','port':''}             | port",
                "{'serviceName':'a','host':'h','port':true}           | port",
                "{'serviceName':'a','host':'h','port':1e999999999}    | port",
                "{'serviceName':'a','host':'h','port':99999999999999999999} | port",
                "{'serviceName':'a','host':'u@h','port':1}            | host",
                "{'serviceName':'a','host':'h/x','port':1}            | host",
                "{'serviceName':'a','host':'','port':1}               | host",
                "{'serviceName':'a','host':'::g','port':1}            | host"
            })
    void errorNamesTheMissingOrMalformedField(String body, String field) throws Exception {
        for (String path : List.of("/register", "/heartbeat", "/deregister")) {
            assertField(http.send("POST", path, body.replace('\'', '"')), field);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "'ttl_seconds':0                                      | ttl_seconds",
                "'ttl_seconds':86401                                  | ttl_seconds",
                "'ttl_seconds':'30s'                                  | ttl_seconds",
                "'ttl_seconds':1.5                                    | ttl_seconds",
                "'weight':0                                           | weight",
                "'weight':1000001                                     | weight",
                "'tags':'blue'                                        | tags",
                "'tags':['blue',['green']]                            | tags[1]",
                "'tags':['a b']                                       | tags[0]",
                "'metadata':'version'                                 | metadata",
                "'metadata':['version']                               | metadata",
                "'metadata':{'version':[2]}                           | metadata.version",
                "'metadata':{'a b':'2'}                               | metadata",
                "'metadata':{'name':'\\ud83d'}                        | metadata",
                "'tags':[null,'a b']                                  | tags[1]",
                "'endpoints':[null,{'type':'http','url':'h'}]         | endpoints[1].url",
                "'authorizedRoles':['\\ud83d']                        | authorizedRoles",
                "'endpoints':{'type':'http'}                          | endpoints",
                "'endpoints':['http://h:1']                           | endpoints[0]",
                "'endpoints':[{'url':'http://h:1'}]                   | endpoints[0].type",
                "'endpoints':[{'type':'http'}]                        | endpoints[0].url",
                "'endpoints':[{'type':'http','url':'h'}]              | endpoints[0].url",
                "'endpoints':[{'type':'a b','url':'http://h:1'}]      | endpoints[0].type",
                "'endpoints':[{'type':'a','url':'x://h:1'},{'type':'a','url':'x://h:2'}] | endpoints[1].type",
                "'authorizedRoles':'admin'                            | authorizedRoles",
                "'authorizedRoles':['admin']                          | authorizedRoles"
            })
    void rejectsInvalidOptionalField(String field, String named) throws Exception {
        assertField(
                http.send("POST", "/register", ('{' + ADDRESS_SHAPE + ',' + field + '}').replace('\'', '"')), named);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "{'serviceName':'a'}                       | serviceAddress: absent",
                "{'serviceAddress':'h:1'}                  | serviceName: absent",
                "{'serviceName':'a','serviceAddress':5}    | serviceAddress: \"5\"",
                "{'serviceName':'a b','serviceAddress':'h:1'} | serviceName: \"a b\""
            })
    void plainTextClientsGetPlainTextErrors(String body, String expected) throws Exception {
        for (String path : List.of("/register", "/deregister")) {
            HttpResponse<String> response = http.send("POST", path, body.replace('\'', '"'));
            assertThat(response.statusCode()).isEqualTo(400);
            assertThat(response.body()).startsWith("Invalid request data: " + expected);
            assertThat(response.headers().firstValue("content-type")).contains("text/plain; charset=utf-8");
        }
        assertNothingSubmitted();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "not json",
                "[]",
                "7",
                "null",
                "\"text\"",
                "{\"service\":\"a\",\"address\":\"http://h:1\"",
                "{\"service\":\"a\",\"address\":\"http://h:1\"} {}",
                "{\"service\":\"a\",\"service\":\"b\",\"address\":\"http://h:1\"}",
                "{\"service\":\"a\",\"address\":\"http://h:1\",\"metadata\":{\"v\":\"1\",\"v\":\"2\"}}",
                "{'service':'a','address':'http://h:1'}",
                "{\"service\":\"a\",\"address\":\"http://h:1\",}",
                "{\"service\":\"a\",\"address\":NaN}"
            })
    void rejectsBodyThatIsNotAJsonObject(String body) throws Exception {
        assertField(http.send("POST", "/register", body), "body");
    }

    @Test
    void rejectsEmptyOrUndecodableBody() throws Exception {
        assertField(http.send(http.request("/register").POST(BodyPublishers.noBody())), "body");
        byte[] latin1 = {'{', '\n', '"', (byte) 0xE4, '"', ':', '1', '}'};
        HttpResponse<String> response = http.send(http.request("/register").POST(BodyPublishers.ofByteArray(latin1)));
        assertField(response, "body");
        assertThat(http.json(response).get("detail").asText())
                .startsWith("body: line 2, column ")
                .contains("UTF-8");
    }

    @Test
    void rejectsExcessiveNesting() throws Exception {
        String start = "{\"service\":\"a\",\"address\":\"http://h:1\",\"x\":";
        assertField(http.send("POST", "/register", start + "[".repeat(64) + "]".repeat(64) + '}'), "body");
        assertField(http.send("POST", "/register", start + "[".repeat(100_000)), "body");
        assertThat(http.send("POST", "/register", start + "[".repeat(63) + "]".repeat(63) + '}')
                        .statusCode())
                .isEqualTo(200);
    }

    @Test
    void rejectsOversizedBodyBeforeItIsSent() throws Exception {
        try (Socket socket = announce(10 << 20)) {
            assertThat(new String(socket.getInputStream().readAllBytes(), UTF_8))
                    .startsWith("HTTP/1.1 413 ")
                    .contains("REQUEST_ENTITY_TOO_LARGE");
        }
        assertNothingSubmitted();
    }

    @Test
    void asksForABodyWithinTheLimit() throws Exception {
        try (Socket socket = announce(2_000)) {
            assertThat(socket.getInputStream().readNBytes(13)).asString(UTF_8).isEqualTo("HTTP/1.1 100 ");
        }
    }

    /** Uses a socket, because the HTTP client of Java 17 waits forever if a server responds without asking for the body. */
    private Socket announce(int bodyBytes) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), http.port());
        socket.setSoTimeout(20_000);
        String head =
                "POST /register HTTP/1.1\r\nHost: 127.0.0.1\r\nExpect: 100-continue\r\nContent-Length: " + bodyBytes;
        socket.getOutputStream().write((head + "\r\n\r\n").getBytes(UTF_8));
        return socket;
    }

    @ParameterizedTest
    @CsvSource({
        "GET, /register, POST",
        "PUT, /register, POST",
        "GET, /heartbeat, POST",
        "POST, /heartbeat/a:b, PUT",
        "GET, /deregister, POST",
        "POST, /deregister/a:b, DELETE",
        "POST, /discover/a, 'GET, HEAD'",
        "DELETE, /services, 'GET, HEAD'",
        "POST, /services/a/instances, 'GET, HEAD'",
        "POST, /health, 'GET, HEAD'"
    })
    void wrongMethodGetsTheAllowedMethods(String method, String path, String allowed) throws Exception {
        HttpResponse<String> response = http.send(method, path, "{" + ADDRESS_SHAPE.replace('\'', '"') + "}");
        assertThat(response.statusCode()).isEqualTo(405);
        assertThat(http.json(response).get("reason").asText()).isEqualTo("METHOD_NOT_ALLOWED");
        assertThat(http.json(response).get("detail").asText())
                .isEqualTo(method + ' ' + path + ": the allowed methods are " + allowed);
        assertThat(response.headers().firstValue("allow")).contains(allowed);
        assertNothingSubmitted();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/services/a", "/services/a/", "/discover", "/heartbeat/a", "/health/a"})
    void unknownPathIsNotRedirected(String path) throws Exception {
        HttpResponse<String> response = http.get(path);
        assertThat(response.statusCode()).isIn(404, 405);
        assertThat(response.headers().firstValue("location")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "POST, /register, if-none-match",
        "POST, /deregister, if-match",
        "PUT, /heartbeat/a:b, if-match",
        "DELETE, /deregister/a:b, if-unmodified-since"
    })
    void rejectsPreconditionHeaders(String method, String path, String header) throws Exception {
        String body = "{" + ADDRESS_SHAPE.replace('\'', '"') + "}";
        assertField(
                http.send(http.request(path).header(header, "*").method(method, BodyPublishers.ofString(body))),
                header);
    }

    @ParameterizedTest
    @ValueSource(strings = {"multipart/form-data", "application/xml", "nonsense"})
    void rejectsUnsupportedMediaType(String type) throws Exception {
        for (String path : List.of("/register", "/heartbeat", "/deregister")) {
            HttpResponse<String> response = http.send(http.request(path)
                    .header("content-type", type)
                    .POST(BodyPublishers.ofString("{" + ADDRESS_SHAPE.replace('\'', '"') + "}")));
            assertThat(response.statusCode()).isEqualTo(415);
            assertThat(http.json(response).get("reason").asText()).isEqualTo("UNSUPPORTED_MEDIA_TYPE");
        }
        assertNothingSubmitted();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "/discover/a%20b                     | service",
                "/discover/a?order=first             | order",
                "/discover/a?limit=0                 | limit",
                "/discover/a?limit=-1                | limit",
                "/discover/a?limit=100001            | limit",
                "/discover/a?limit=many              | limit",
                "/discover/a?consistency=eventual    | consistency",
                "/discover/a?tag=                    | tag",
                "/discover/a?tag=b,c                 | tag",
                "/discover/a?tag=b%20in%20(c)        | tag",
                "/discover/a?selector=zone%20in%20(a | selector",
                "/discover/a?meta.=1                 | meta.",
                "/discover/a?meta.x)=1               | meta.x)",
                "/services/a/instances?order=first   | order",
                "/services?consistency=eventual      | consistency",
                "/services?format=xml                | format"
            })
    void errorNamesTheInvalidParameter(String path, String field) throws Exception {
        assertField(http.get(path), field);
    }

    @Test
    void theLimitOfEndpointsCountsOnlyThoseInTheBody() throws Exception {
        String endpoints = String.join(",", Collections.nCopies(16, "{'type':'','url':'x://h:1'}"));
        HttpResponse<String> response = http.send(
                "POST", "/register", ('{' + ADDRESS_SHAPE + ",'endpoints':[" + endpoints + "]}").replace('\'', '"'));
        assertField(response, "endpoints");
        assertThat(response.body()).contains("endpoints: 16 of them (expected: at most 15)");
    }

    @Test
    void tooManyFiltersErrorNamesTheQueryParameters() throws Exception {
        String many = String.join(
                "&", IntStream.range(0, 33).mapToObj(i -> "tag=t" + i).toList());
        assertField(http.get("/discover/a?" + many), "tag, meta.*");
    }

    @Test
    void noQuorumErrorHasRetryAfter() throws Exception {
        http.barrier = CompletableFuture.failedFuture(new NoQuorumException("no majority confirmed the read in time"));
        HttpResponse<String> response = http.get("/discover/a");
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(response.headers().firstValue("retry-after")).contains("1");
        assertThat(http.json(response).get("reason").asText()).isEqualTo("NO_QUORUM");
        assertThat(http.send("PUT", "/heartbeat/a:b", "").statusCode()).isEqualTo(503);
    }

    @Test
    void failedWriteReportsWhetherItWasApplied() throws Exception {
        http.log.failWith(new NotProposedException(NotProposedException.Reason.NO_LEADER));
        for (String shape : List.of(ADDRESS_SHAPE, "'serviceName':'a','serviceAddress':'h:1'")) {
            HttpResponse<String> response = http.send("POST", "/register", "{" + shape.replace('\'', '"') + "}");
            assertThat(response.statusCode()).isEqualTo(503);
            assertThat(http.json(response).at("/particulars/outcome").asText()).isEqualTo("not_applied");
        }
    }

    @Test
    void unreadyNodeRejectsRequests() throws Exception {
        http.readiness.notReady(Optional.of("it has not caught up"));
        HttpResponse<String> response = http.send("POST", "/register", "{" + ADDRESS_SHAPE.replace('\'', '"') + "}");
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(http.json(response).get("reason").asText()).isEqualTo("NOT_READY");
        assertThat(http.get("/services").statusCode()).isEqualTo(503);
        assertNothingSubmitted();
    }

    private void assertField(HttpResponse<String> response, String field) throws Exception {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
        assertThat(response.headers().firstValue("content-type")).contains("application/problem+json");
        JsonNode problem = http.json(response);
        assertThat(problem.at("/particulars/field").asText())
                .as(response.body())
                .isEqualTo(field);
        assertThat(problem.get("detail").asText()).startsWith(field + ": ");
        assertNothingSubmitted();
    }

    private void assertNothingSubmitted() {
        assertThat(http.log.submitted())
                .extracting(RecordingWrites.Submitted::command)
                .isEmpty();
    }
}
