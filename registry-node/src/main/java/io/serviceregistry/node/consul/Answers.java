package io.serviceregistry.node.consul;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import java.io.ByteArrayOutputStream;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the JSON of answers on one thread, and keeps the latest: a change that wakes a thousand callers is written once. Thread-safe. */
final class Answers {
    private static final JsonMapper JSON = new JsonMapper();

    /** Beside its key and its JSON. */
    private static final int BYTES_OF_AN_ENTRY = 200;

    /** An answer and its index; {@code json} is empty while a refusal for its size is kept. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Kept(long index, byte[] json) {}

    /** {@code value} is {@link Rows}, or anything that Jackson writes. */
    record Made(long index, Object value) {}

    /** Rows that are written one by one, so that a long list is never in memory as a tree. */
    record Rows(Stream<? extends JsonNode> stream) {}

    private final Executor thread;
    private final long maxBytes;
    private final Map<String, Kept> kept = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;

    /** {@code maxBytes} is for one answer, and for all that are kept. */
    Answers(Executor thread, long maxBytes) {
        this.thread = thread;
        this.maxBytes = maxBytes;
    }

    /** An answer of at least this index. It is made of the newest state, so one serves all who are queued, whatever each has seen. */
    CompletableFuture<Kept> shared(String key, long leastIndex, Supplier<Made> newest) {
        return single(() -> {
            Kept found = kept.get(key);
            if (found == null || found.index() < leastIndex) {
                Made made = newest.get();
                found = new Kept(made.index(), write(made.value()));
                keep(key, found);
            }
            if (found.json().length == 0) {
                throw new Refusal(
                        429, "The answer takes more than " + maxBytes + " bytes: ask by service, tag or filter");
            }
            return found;
        });
    }

    /** Runs what is for one caller alone. */
    <T> CompletableFuture<T> single(Supplier<T> answer) {
        return CompletableFuture.supplyAsync(answer, thread);
    }

    static HttpResponse json(HttpStatus status, Object answer) {
        return HttpResponse.of(status, MediaType.JSON, bytes(answer));
    }

    static byte[] bytes(Object value) {
        try {
            return JSON.writeValueAsBytes(value);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e); // of plain values into memory
        }
    }

    private byte[] write(Object answer) {
        if (!(answer instanceof Rows rows)) {
            return bytes(answer);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write('[');
        rows.stream().takeWhile(row -> out.size() <= maxBytes).forEach(row -> {
            if (out.size() > 1) {
                out.write(',');
            }
            out.writeBytes(bytes(row));
        });
        out.write(']');
        return out.size() > maxBytes ? new byte[0] : out.toByteArray();
    }

    private void keep(String key, Kept answer) {
        bytes += size(key, answer) - size(key, kept.put(key, answer));
        while (bytes > maxBytes) {
            String eldest = kept.keySet().iterator().next();
            bytes -= size(eldest, kept.remove(eldest));
        }
    }

    private static long size(String key, @Nullable Kept answer) {
        return answer == null ? 0 : BYTES_OF_AN_ENTRY + 2L * key.length() + answer.json().length;
    }
}
