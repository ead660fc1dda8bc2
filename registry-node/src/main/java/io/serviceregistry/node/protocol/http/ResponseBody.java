package io.serviceregistry.node.protocol.http;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.net.limits.MemoryReservation;
import io.serviceregistry.node.net.limits.ResponseMemoryPool;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * An immutable response body in chunks. A large body needs no large array, and is copied to a socket one chunk at a time.
 *
 * @param deflated the parts of the gzip file that the chunks form, or empty if the body is not compressed
 */
public record ResponseBody(List<HttpData> chunks, long length, List<DeflatedChunk> deflated) {
    public interface Writer {
        void writeTo(Output out) throws IOException;
    }

    /** Builds a response body, and grows its memory reservation as the body grows. */
    public static ResponseBody of(MemoryReservation reservation, Writer content) {
        Output out = new Output(reservation);
        try {
            content.writeTo(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        out.endChunk();
        return new ResponseBody(List.copyOf(out.chunks), out.length, List.of());
    }

    /** Returns the gzip file of the given parts, whose memory it shares. */
    static ResponseBody gzip(List<DeflatedChunk> deflated) {
        List<HttpData> chunks = new ArrayList<>();
        long length = 0;
        for (byte[] part : DeflatedChunk.gzipParts(deflated)) {
            length += part.length;
            for (int from = 0; from < part.length; from += ResponseMemoryPool.CHUNK_BYTES) {
                chunks.add(HttpData.wrap(part, from, Math.min(ResponseMemoryPool.CHUNK_BYTES, part.length - from)));
            }
        }
        return new ResponseBody(List.copyOf(chunks), length, List.copyOf(deflated));
    }

    /** Returns a body whose content starts with a short text, and that shares the memory of this one. */
    public ResponseBody withPrefix(String text) {
        byte[] prefix = text.getBytes(StandardCharsets.UTF_8);
        return isCompressed()
                ? gzip(Stream.concat(Stream.of(DeflatedChunk.stored(prefix)), deflated.stream())
                        .toList())
                : new ResponseBody(
                        Stream.concat(Stream.of(HttpData.wrap(prefix)), chunks.stream())
                                .toList(),
                        prefix.length + length,
                        deflated);
    }

    boolean isCompressed() {
        return !deflated.isEmpty();
    }

    HttpResponse toResponse(ResponseHeaders headers) {
        ResponseHeadersBuilder complete = headers.toBuilder().contentLength(length);
        if (isCompressed()) {
            complete.set(HttpHeaderNames.CONTENT_ENCODING, "gzip");
        }
        // Each chunk costs a system call, so the parts of a small gzip file are joined.
        Stream<HttpData> data = isCompressed() && length <= ResponseMemoryPool.CHUNK_BYTES
                ? Stream.of(HttpData.wrap(DeflatedChunk.gzip(deflated)))
                : chunks.stream();
        return HttpResponse.of(Stream.concat(Stream.of(complete.build()), data).toArray(HttpObject[]::new));
    }

    /** Collects the chunks. Throws {@code ResponseMemoryException} if the body becomes too large. */
    public static final class Output extends OutputStream {
        private final MemoryReservation reservation;
        private final List<HttpData> chunks = new ArrayList<>();
        private byte[] last = new byte[0];
        private int used;
        private long length;

        private Output(MemoryReservation reservation) {
            this.reservation = reservation;
        }

        @Override
        public void write(int one) {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes) {
            write(bytes, 0, bytes.length);
        }

        @Override
        public void write(byte[] bytes, int offset, int count) {
            for (int from = offset; from < offset + count; ) {
                int part = Math.min(offset + count - from, ResponseMemoryPool.CHUNK_BYTES - used);
                if (used + part > last.length) {
                    // Most bodies are small, so only the first chunk grows gradually.
                    int capacity = chunks.isEmpty() ? Math.max(used + part, 2 * used) : Integer.MAX_VALUE;
                    last = Arrays.copyOf(last, Math.min(capacity, ResponseMemoryPool.CHUNK_BYTES));
                }
                System.arraycopy(bytes, from, last, used, part);
                used += part;
                from += part;
                if (used == ResponseMemoryPool.CHUNK_BYTES) {
                    endChunk();
                }
            }
        }

        private void endChunk() {
            if (used > 0) {
                length += used;
                chunks.add(HttpData.wrap(used == last.length ? last : Arrays.copyOf(last, used)));
                last = new byte[0];
                used = 0;
                reservation.growTo(length);
                reservation.pool().requireSize(length);
            }
        }
    }
}
