package io.serviceregistry.node.protocol.http;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.util.AttributeKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/**
 * Compresses the responses of a {@link SharedResponseCache} with gzip. Large ones take turns on {@code thread}, one slice at a time, so
 * that the list of the whole catalog does not delay that of a service. Thread-safe.
 *
 * <p>Compression is never applied to a route that does not ask for it. The length of a compressed response reveals whether two of its parts
 * are equal, so a caller that can write one part and observe the traffic could guess a secret in another.
 */
public record ResponseCompression(Executor thread) implements HttpRoutes {
    /** Smaller responses take a few packets anyway, and are not worth the cost of setting up a compressor. */
    public static final int MIN_BYTES = 4 << 10;

    /** The chunks of a slice: 256 KiB, which take a few milliseconds. Each slice starts with an empty dictionary. */
    private static final int SLICE_CHUNKS = 8;

    private static final Pattern GZIP = Pattern.compile("(?i)\\bgzip\\b(?!\\s*;\\s*q=0(\\.0*)?\\s*(,|$))");
    private static final AttributeKey<ResponseCompression> ACCEPTED =
            AttributeKey.valueOf(ResponseCompression.class, "ACCEPTED");

    public static boolean acceptsGzip(RequestHeaders headers) {
        return headers.getAll(HttpHeaderNames.ACCEPT_ENCODING).stream().anyMatch(GZIP.asPredicate());
    }

    /** Returns the compression of the server if the request accepts gzip. Declares in either case that the response depends on that. */
    public static Optional<ResponseCompression> negotiate(ServiceRequestContext ctx) {
        // An additional header, because those of the origin policy replace any others of the same name.
        if (!ctx.additionalResponseHeaders().contains(HttpHeaderNames.VARY, "Accept-Encoding")) {
            ctx.addAdditionalResponseHeader(HttpHeaderNames.VARY, "Accept-Encoding");
        }
        return Optional.ofNullable(ctx.attr(ACCEPTED));
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.decorator((route, ctx, request) -> {
            if (request.headers().contains(HttpHeaderNames.ACCEPT_ENCODING) && acceptsGzip(request.headers())) {
                ctx.setAttr(ACCEPTED, this);
            }
            return route.serve(ctx, request);
        });
    }

    /** Returns the compressed body, or the same one if it is small. Fails as soon as the result is no longer {@code wanted}. */
    CompletableFuture<ResponseBody> compress(ResponseBody plain, int level, BooleanSupplier wanted) {
        if (plain.length() < MIN_BYTES) {
            return completedFuture(plain);
        }
        return plain.chunks().size() == 1
                ? completedFuture(ResponseBody.gzip(List.of(deflate(plain.chunks(), level))))
                : compressRest(plain.chunks(), level, new ArrayList<>(), wanted);
    }

    private CompletableFuture<ResponseBody> compressRest(
            List<HttpData> rest, int level, List<DeflatedChunk> slices, BooleanSupplier wanted) {
        if (rest.isEmpty()) {
            return completedFuture(ResponseBody.gzip(slices));
        }
        if (!wanted.getAsBoolean()) {
            return failedFuture(new CancellationException("all readers have disconnected"));
        }
        int count = Math.min(SLICE_CHUNKS, rest.size());
        return CompletableFuture.runAsync(() -> slices.add(deflate(rest.subList(0, count), level)), thread)
                .thenCompose(done -> compressRest(rest.subList(count, rest.size()), level, slices, wanted));
    }

    private static DeflatedChunk deflate(List<HttpData> chunks, int level) {
        return DeflatedChunk.of(chunks.stream().map(HttpData::array).toList(), level);
    }
}
