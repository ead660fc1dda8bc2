package io.serviceregistry.node.protocol.rest;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ResponseBody;
import io.serviceregistry.node.protocol.http.ResponseCompression;
import io.serviceregistry.node.protocol.http.SharedResponseCache;
import io.serviceregistry.proto.v1.DiscoveryServiceGrpc;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.util.concurrent.CompletableFuture;

/**
 * Sends large catalog reads with gzip. Every response has its own {@code header} field, but the ETag is a digest of all other fields. These
 * are therefore printed and compressed once for each ETag, and the header is put in front of them. Thread-safe.
 */
record CompressedCatalogReads(SharedResponseCache shared, ResponseJsonPrinter printer) {
    private record Key(String method, String tag) {}

    /**
     * A response in two parts.
     *
     * @param otherFields writes the JSON object of the other fields, without its opening brace
     * @param encodedBytes the size of the response as a protobuf message
     */
    record Parts(ResponseHeader header, ResponseBody.Writer otherFields, int encodedBytes) {}

    /** Returns true if a response is to be compressed. Other services than discovery return tokens, sessions and the values of keys. */
    static boolean appliesTo(ServiceRequestContext ctx, RestBinding binding, Parts response) {
        return binding.method().getService().getFullName().equals(DiscoveryServiceGrpc.SERVICE_NAME)
                && ResponseCompression.negotiate(ctx).isPresent()
                && response.encodedBytes() >= ResponseCompression.MIN_BYTES;
    }

    CompletableFuture<HttpResponse> send(
            ServiceRequestContext ctx, RestBinding binding, String tag, ResponseHeaders headers, Parts response) {
        String start = "{\"header\":" + printer.withoutLeaseState(response.header()) + ',';
        // The estimate is 0, because the call has reserved the memory already, and must not wait for more while it
        // holds that.
        return shared.getCompressible(
                        ctx,
                        new Key(binding.method().getName(), tag),
                        0,
                        0,
                        () -> new SharedResponseCache.Content(0, headers, response.otherFields()))
                .thenCompose(rest -> MemoryLimitedResponses.sendShared(
                        ctx, headers, rest.body().withPrefix(start)));
    }
}
