package io.serviceregistry.node.protocol.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.common.ResponseHeaders;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.ResponseMemoryFixtures;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the compression of the responses of a {@link SharedResponseCache}. */
class ResponseCompressionTest {
    private static final byte[] LARGE = new byte[2 << 20];

    private final ResponseMemoryPool budget = ResponseMemoryFixtures.of(32 << 20, new ManualClock());
    private final Queue<Runnable> thread = new ArrayDeque<>();
    private final ResponseCompression compression = new ResponseCompression(thread::add);
    private final SharedResponseCache responses = new SharedResponseCache(Runnable::run);
    private final List<Long> built = new ArrayList<>();

    @ParameterizedTest
    @ValueSource(ints = {0, 4_095, 4_096, 32 << 10, (32 << 10) + 1, 256 << 10, 600_000})
    void incompressibleContentSurvivesWithAPrefix(int bytes) throws IOException {
        byte[] content = new byte[bytes];
        new Random(bytes).nextBytes(content);
        var response = get("key", 1, content);
        runAll();

        ResponseBody body = response.join().body().withPrefix("start");
        byte[] sent = body.toResponse(ResponseHeaders.of(200))
                .aggregate()
                .join()
                .content()
                .array();
        assertThat(sent).hasSize((int) body.length());
        assertThat(body.isCompressed()).isEqualTo(bytes >= ResponseCompression.MIN_BYTES);
        assertThat(body.chunks()).allMatch(chunk -> chunk.length() <= ResponseMemoryPool.CHUNK_BYTES);
        assertThat(new String(body.isCompressed() ? GzipClient.gunzip(sent) : sent, ISO_8859_1))
                .isEqualTo("start" + new String(content, ISO_8859_1));
    }

    @Test
    void allReadersShareOneCompressionAndRetainOnlyItsResult() {
        var all = List.of(get("key", 1, LARGE), get("key", 1, LARGE));
        runAll();

        assertThat(all)
                .allSatisfy(each -> assertThat(each)
                        .isCompletedWithValue(get("key", 1, LARGE).getNow(null)));
        assertThat(built).containsExactly(1L);
        assertThat(budget.usedBytes()).isBetween(1L, LARGE.length / 50L);
    }

    @Test
    void aReaderWithoutGzipGetsItsOwnResponse() {
        var unused = get("key", 1, LARGE);
        runAll();

        var plain = responses.get(reserve(), "key", 1, LARGE.length, () -> content(1, LARGE), null);
        assertThat(plain.join().body().length()).isEqualTo(LARGE.length);
    }

    @Test
    void changesDuringACompressionCauseOneMore() {
        var all = List.of(get("key", 1, LARGE), get("key", 2, LARGE), get("key", 3, LARGE));
        runAll();

        assertThat(all).extracting(each -> each.join().version()).containsExactly(1L, 3L, 3L);
        assertThat(built).containsExactly(1L, 3L);
    }

    @Test
    void smallerResponsesOvertakeALargeOne() {
        var large = get("large", 1, LARGE);
        var medium = get("medium", 1, new byte[100_000]);
        assertThat(get("small", 1, new byte[20_000])).isCompleted();

        thread.remove().run();
        thread.remove().run();
        assertThat(medium).isCompleted();
        assertThat(large).isNotDone();
    }

    @Test
    void stopsWhenTheLastReaderHasLeft() {
        get("key", 1, LARGE).cancel(false);
        var next = get("key", 1, new byte[1]);
        thread.remove().run();

        assertThat(thread).isEmpty();
        assertThat(next).isCompleted();
        assertThat(budget.usedBytes()).isLessThan(10_000);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {"gzip|true", "br, GZIP;q=0.5|true", "gzip;q=0|false", "gzip; q=0.0, br|false", "identity|false"})
    void readsAcceptEncoding(String header, boolean accepted) {
        assertThat(ResponseCompression.acceptsGzip(RequestHeaders.of(HttpMethod.GET, "/", "accept-encoding", header)))
                .isEqualTo(accepted);
    }

    private CompletableFuture<SharedResponseCache.Response> get(String key, long version, byte[] body) {
        return responses.get(reserve(), key, version, body.length, () -> content(version, body), compression);
    }

    private MemoryReservation reserve() {
        return budget.open("caller", () -> {});
    }

    private SharedResponseCache.Content content(long version, byte[] body) {
        built.add(version);
        return new SharedResponseCache.Content(version, ResponseHeaders.of(HttpStatus.OK), out -> out.write(body));
    }

    private void runAll() {
        while (!thread.isEmpty()) {
            thread.remove().run();
        }
    }
}
