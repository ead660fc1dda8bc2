package io.serviceregistry.node.protocol.rest;

import static io.serviceregistry.node.protocol.rest.RestServerFixture.PAYMENTS;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.protocol.http.GzipClient;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CompressedCatalogReadsTest {
    private static RestServerFixture rest;

    @BeforeAll
    static void open() throws Exception {
        rest = RestServerFixture.open();
        for (int i = 0; i < 60; i++) {
            rest.register("payments", "p" + i, "ü".repeat(100));
            rest.register("s".repeat(60) + i, "a", "");
        }
    }

    @AfterAll
    static void close() throws Exception {
        rest.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {PAYMENTS + "/instances", "/v1/namespaces/default/services"})
    void aCompressedResponseEqualsThePlainOneAfterEveryChange(String path) throws Exception {
        assertSameWithGzip(path);
        rest.register("payments", "new" + rest.revision(), "");
        assertSameWithGzip(path);
        // This changes only the header.
        rest.ok(rest.send("POST", "/v1/namespaces/other/services/a/instances", """
                {"instance": {"key": {"instance_id": "i%d"}}}""".formatted(rest.revision())));
        assertSameWithGzip(path);
    }

    @Test
    void smallResponsesAndTheValuesOfKeysAreNotCompressed() throws Exception {
        String keys = "/v1/namespaces/default/keys";
        rest.ok(rest.send("PUT", keys + "/value", "{\"key\": \"a\", \"text\": \"" + "secret".repeat(2_000) + "\"}"));
        for (String path : new String[] {PAYMENTS + "/instances/p1", keys + "/value?key=a", keys}) {
            assertThat(GzipClient.send(rest.request(path)).compressed())
                    .as(path)
                    .isFalse();
        }
    }

    private static void assertSameWithGzip(String path) throws Exception {
        var plain = rest.get(path);
        GzipClient.Response gzip = GzipClient.send(rest.request(path));
        assertThat(gzip.compressed()).isTrue();
        assertThat(gzip.body()).isEqualTo(plain.body());
        assertThat(gzip.headers().allValues("etag")).isEqualTo(plain.headers().allValues("etag"));
        var unchanged = rest.send(rest.request(path)
                .header("if-none-match", plain.headers().firstValue("etag").orElseThrow()));
        assertThat(unchanged.statusCode()).isEqualTo(304);
        assertThat(List.of(gzip.headers(), plain.headers(), unchanged.headers()))
                .allSatisfy(
                        headers -> assertThat(headers.allValues("vary")).containsExactly("origin", "Accept-Encoding"));
    }
}
