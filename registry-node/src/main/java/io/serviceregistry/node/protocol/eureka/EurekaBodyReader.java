package io.serviceregistry.node.protocol.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import io.serviceregistry.internal.file.InvalidTextException;
import io.serviceregistry.internal.file.TextFileReader;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.eureka.model.EurekaXmlReader;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.LongConsumer;
import java.util.zip.GZIPInputStream;

/** Parses a Eureka request body in UTF-8. Detects from its first bytes whether it is JSON or XML, and whether it is gzipped. */
final class EurekaBodyReader {
    private EurekaBodyReader() {}

    /**
     * Returns the body as a JSON tree, or throws {@link FieldValidationException}.
     *
     * @param maxBytes limits the decompressed size
     * @param memory reserves the estimated size of the tree in bytes before it is built, or throws
     */
    static JsonNode read(AggregatedHttpRequest request, int maxBytes, LongConsumer memory) {
        byte[] body = request.content().array();
        byte[] bytes = MemoryLimitedRequests.isGzip(request.content()) ? decompress(body, maxBytes) : body;
        String text = decode(bytes).stripLeading();
        return text.startsWith("<")
                ? EurekaXmlReader.read(text, memory)
                : JsonRequestParser.read(AggregatedHttpRequest.of(request.headers(), HttpData.wrap(bytes)), memory);
    }

    /** The JDK's XML parser does not get the bytes, because it reports malformed ones on standard error. */
    private static String decode(byte[] body) {
        try {
            return TextFileReader.decode(body);
        } catch (InvalidTextException e) {
            throw FieldValidationException.describing("body", e.problem(), "JSON or XML in UTF-8");
        }
    }

    private static byte[] decompress(byte[] body, int maxBytes) {
        String rule = "gzip of at most " + maxBytes + " bytes";
        try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(body))) {
            byte[] bytes = gzip.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw FieldValidationException.describing("body", "too large after decompression", rule);
            }
            return bytes;
        } catch (IOException | StackOverflowError e) { // the JDK recurses for each empty gzip member
            throw FieldValidationException.describing("body", "cannot be decompressed", rule);
        }
    }
}
