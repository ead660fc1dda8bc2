package io.serviceregistry.node.protocol.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.eureka.model.EurekaXmlReader;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.json.JsonBodyDecoder;
import io.serviceregistry.node.protocol.http.json.JsonRequestParser;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.function.LongConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/** Parses a Eureka request body. Detects from its first bytes whether it is JSON or XML, and whether it is gzipped. */
final class EurekaBodyReader {
    private static final Pattern XML_DECLARATION =
            Pattern.compile("\\s*<\\?xml\\s[^>]*?encoding\\s*=\\s*[\"']([A-Za-z][\\w.-]*)[\"']");
    private static final int MAX_DECLARATION_BYTES = 256;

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
        String text = JsonBodyDecoder.decode(withDeclaredCharset(request.contentType(), bytes), bytes)
                .stripLeading();
        return text.startsWith("<")
                ? EurekaXmlReader.read(text, memory)
                : JsonRequestParser.read(AggregatedHttpRequest.of(request.headers(), HttpData.wrap(bytes)), memory);
    }

    /** Returns the media type with the charset of the XML declaration, unless the content type has its own (RFC 7303, section 3.2). */
    private static @Nullable MediaType withDeclaredCharset(@Nullable MediaType type, byte[] body) {
        Matcher declared = XML_DECLARATION.matcher(
                new String(body, 0, Math.min(body.length, MAX_DECLARATION_BYTES), StandardCharsets.ISO_8859_1));
        if (!declared.lookingAt() || (type != null && type.parameters().containsKey("charset"))) {
            return type;
        }
        if (!Charset.isSupported(declared.group(1))) {
            throw new FieldValidationException("encoding", declared.group(1), "a known charset, such as UTF-8");
        }
        return MediaType.APPLICATION_XML_UTF_8.withCharset(Charset.forName(declared.group(1)));
    }

    private static byte[] decompress(byte[] body, int maxBytes) {

        String rule = "gzip of at most " + maxBytes + " bytes";
        try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(body))) {
            byte[] bytes = gzip.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw FieldValidationException.describing("body", "too large after decompression", rule);
            }
            return bytes;
        } catch (IOException | StackOverflowError e) { // Java 17 recurses for each empty gzip member
            throw FieldValidationException.describing("body", "cannot be decompressed", rule);
        }
    }
}
