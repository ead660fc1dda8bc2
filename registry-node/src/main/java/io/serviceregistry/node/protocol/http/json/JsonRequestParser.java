package io.serviceregistry.node.protocol.http.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.cfg.JsonNodeFeature;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.net.limits.ParsedRequestPool;
import io.serviceregistry.node.protocol.http.CrossOriginPolicy;
import io.serviceregistry.node.protocol.http.ProblemDetails;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses the JSON body of an HTTP request.
 *
 * <p>The content type may be missing or a client's default: curl and PowerShell send the form type, and {@code fetch} sends plain text. Any
 * web page can send these types cross-origin, so {@link CrossOriginPolicy} rejects such pages before the body is parsed.
 */
public final class JsonRequestParser {
    /** Maximum nesting depth of a JSON body: ten times the depth of any valid request, and safe for the stack. */
    private static final int MAX_DEPTH = 64;

    /** Maximum number of tokens in a JSON body. A megabyte of the densest real requests, Eureka's replication batches, has about 100,000. */
    static final int MAX_TOKENS = 131_072;

    /** Length up to which a text is parsed without counting its tokens first. Its tree takes at most about 100 KiB. */
    private static final int MAX_UNCOUNTED_LENGTH = 2 << 10;

    /** Preserves numbers as written, because {@code 1.10} may be a version. */
    private static final ObjectReader READER = JsonMapper.builder(JsonFactory.builder()
                    .streamReadConstraints(StreamReadConstraints.builder()
                            .maxNestingDepth(MAX_DEPTH)
                            .maxTokenCount(MAX_TOKENS)
                            .build())
                    .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                    .build())
            .enable(DeserializationFeature.USE_BIG_INTEGER_FOR_INTS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build()
            .reader();

    private static final String RULE =
            "one JSON value, nested at most " + MAX_DEPTH + " deep, without a name twice in one object";

    private JsonRequestParser() {}

    /** Returns a 415 problem if the content type or encoding is unsupported, or empty otherwise. */
    public static Optional<ProblemDetails> checkContentType(AggregatedHttpRequest request) {
        String given = request.headers().get(HttpHeaderNames.CONTENT_TYPE, "");
        String encoding = request.headers().get(HttpHeaderNames.CONTENT_ENCODING, "identity");
        if ((given.isEmpty() || isAccepted(request.contentType())) && encoding.equals("identity")) {
            return Optional.empty();
        }
        return Optional.of(ProblemDetails.of(
                HttpStatus.UNSUPPORTED_MEDIA_TYPE,
                "UNSUPPORTED_MEDIA_TYPE",
                "content-type: " + MessageEscaper.quote(given) + ", content-encoding: " + MessageEscaper.quote(encoding)
                        + " (expected: application/json, as it is)"));
    }

    private static boolean isAccepted(@Nullable MediaType type) {
        return type != null && (type.isJson() || type.is(MediaType.FORM_DATA) || type.is(MediaType.PLAIN_TEXT));
    }

    /**
     * Returns the parsed body, or a missing node if it is empty. Throws {@link FieldValidationException} if it is not valid JSON.
     *
     * @param memory reserves the estimated size of the tree in bytes before it is built, or throws
     */
    public static JsonNode read(AggregatedHttpRequest request, LongConsumer memory) {
        String text =
                JsonBodyDecoder.decode(request.contentType(), request.content().array());
        try (JsonParser parser = READER.createParser(text)) {
            if (text.length() > MAX_UNCOUNTED_LENGTH) {
                memory.accept(text.length() + ParsedRequestPool.VALUE_BYTES * countTokens(text));
            }
            return read(text, parser);
        } catch (IOException e) {
            throw new UncheckedIOException(e); // cannot happen for an in-memory string
        }
    }

    /** Returns the number of tokens up to the first syntax error, which the parse that follows reports. */
    private static long countTokens(String text) throws IOException {
        try (JsonParser parser = READER.createParser(text).disable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)) {
            try {
                parser.nextToken();
                parser.skipChildren();
            } catch (JsonProcessingException e) {
                if (parser.currentTokenCount() > MAX_TOKENS) {
                    throw FieldValidationException.describing(
                            "body", "too many values", "at most " + MAX_TOKENS + " names, values and brackets");
                }
            }
            return parser.currentTokenCount();
        }
    }

    private static JsonNode read(String text, JsonParser parser) throws IOException {
        try {
            JsonNode json = READER.readTree(parser);
            if (parser.nextToken() != null) {
                throw FieldValidationException.describing("body", JsonSyntaxErrors.trailingContent(text, parser), RULE);
            }
            return json == null ? MissingNode.getInstance() : json;
        } catch (JsonProcessingException e) {
            throw FieldValidationException.describing("body", JsonSyntaxErrors.describe(text, parser, e), RULE);
        } catch (NumberFormatException e) { // Jackson does not wrap BigDecimal's exception
            throw FieldValidationException.describing("body", JsonSyntaxErrors.exponentOverflow(text, parser), RULE);
        }
    }
}
