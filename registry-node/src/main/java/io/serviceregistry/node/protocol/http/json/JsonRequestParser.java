package io.serviceregistry.node.protocol.http.json;

import com.fasterxml.jackson.core.ErrorReportConfiguration;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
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
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Parses the JSON body of an HTTP request.
 *
 * <p>The content type may be missing or a client's default: curl and PowerShell send the form type, and {@code fetch} sends plain text. Any
 * web page can send these types cross-origin, so {@link CrossOriginPolicy} rejects such pages before the body is parsed. A charset in the
 * content type is ignored, as RFC 8259 specifies.
 */
public final class JsonRequestParser {
    /** Maximum nesting depth of a JSON body: ten times the depth of any valid request, and safe for the stack. */
    private static final int MAX_DEPTH = 64;

    /** Maximum number of tokens in a JSON body. A megabyte of the densest real requests, Eureka's replication batches, has about 100,000. */
    static final int MAX_TOKENS = 131_072;

    /** Size up to which a body is parsed without counting its tokens first. Its tree takes at most about 100 KiB. */
    private static final int MAX_UNCOUNTED_BYTES = 2 << 10;

    /** Maximum number of characters of an unquoted word that an error repeats, because the word may be a secret. */
    private static final int MAX_REPEATED_LENGTH = 4;

    private static final JsonFactory FORMAT = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(MAX_DEPTH)
                    .maxTokenCount(MAX_TOKENS)
                    .build())
            .errorReportConfiguration(ErrorReportConfiguration.builder()
                    .maxErrorTokenLength(MAX_REPEATED_LENGTH)
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .build();

    /** Preserves numbers as written, because {@code 1.10} may be a version. */
    private static final ObjectReader READER = JsonMapper.builder()
            .enable(DeserializationFeature.USE_BIG_INTEGER_FOR_INTS)
            .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build()
            .reader();

    private static final String RULE =
            "one JSON value in UTF-8, nested at most " + MAX_DEPTH + " deep, without a name twice in one object";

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
        byte[] body = request.content().array();
        if (body.length == 0) {
            return MissingNode.getInstance();
        }
        try (JsonParser parser = newParser(body)) {
            if (body.length > MAX_UNCOUNTED_BYTES) {
                memory.accept(body.length + ParsedRequestPool.VALUE_BYTES * countTokens(body));
            }
            return read(parser);
        } catch (IOException e) { // bytes that Jackson takes for malformed UTF-32
            throw FieldValidationException.describing("body", "not text", RULE);
        }
    }

    /**
     * Returns a parser with its own factory. A shared one retains thousands of field names of any length, and copies them all for each body
     * with a new name. If its table of names is disabled instead, malformed UTF-8 is silently replaced.
     */
    private static JsonParser newParser(byte[] body) throws IOException {
        return FORMAT.copy().createParser(body);
    }

    /** Returns the number of tokens up to the first syntax error, which the parse that follows reports. */
    private static long countTokens(byte[] body) throws IOException {
        try (JsonParser parser = newParser(body).disable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)) {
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

    private static JsonNode read(JsonParser parser) throws IOException {
        try {
            JsonNode json = READER.readTree(parser);
            if (parser.nextToken() != null) {
                throw invalid(parser.currentTokenLocation(), "unexpected content after the JSON value");
            }
            return json == null ? MissingNode.getInstance() : json;
        } catch (JsonProcessingException e) {
            throw invalid(
                    Objects.requireNonNullElse(e.getLocation(), parser.currentLocation()), e.getOriginalMessage());
        } catch (NumberFormatException e) { // Jackson does not wrap BigDecimal's exception
            throw invalid(parser.currentTokenLocation(), "the exponent of a number is too large");
        }
    }

    private static FieldValidationException invalid(JsonLocation at, String problem) {
        return FieldValidationException.describing(
                "body", "line " + at.getLineNr() + ", column " + at.getColumnNr() + ": " + problem, RULE);
    }
}
