package io.serviceregistry.cli.command.kv;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.apply.KeyResource;
import io.serviceregistry.cli.outcome.CliException;
import io.serviceregistry.cli.outcome.CliExitCode;
import io.serviceregistry.cli.output.json.WriteResultJson;
import io.serviceregistry.client.kv.StoredKey;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigInteger;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads and writes the format of {@code consul kv export}: a JSON array of objects with a key, unsigned flags and a value in Base64. Error
 * messages never quote a value, which may be confidential.
 */
final class ConsulExportFile {

    /** The highest possible {@code kv.max-size} and {@code kv.max-keys}, which bound the memory of an import. */
    private static final long MAX_TOTAL_BYTES = 256 << 20;

    private static final int MAX_KEYS = 200_000;

    /** Maximum length of a string: the largest value in Base64 with line breaks, and room to report by how much a larger one is over. */
    private static final int MAX_STRING_LENGTH = 4 * KeyResource.MAX_VALUE_BYTES;

    /** Maximum number of fields of an entry. Consul's have at most nine. */
    private static final int MAX_FIELDS = 64;

    private ConsulExportFile() {}

    static ObjectNode toJson(StoredKey entry) {
        return WriteResultJson.empty()
                .put("key", entry.key())
                .put("flags", new BigInteger(Long.toUnsignedString(entry.flags())))
                .put("value", Base64.getEncoder().encodeToString(entry.value()));
    }

    static boolean isUnsignedLong(BigInteger number) {
        return number.signum() >= 0 && number.bitLength() <= Long.SIZE;
    }

    /**
     * Reads and validates all entries, in UTF-8 or UTF-16, and prepends {@code prefix} to their keys. If a key appears twice, its last
     * entry counts, as in Consul.
     *
     * @throws CliException if the content is invalid
     */
    static List<StoredKey> read(InputStream in, String prefix) throws IOException {
        Map<String, StoredKey> entries = new LinkedHashMap<>();
        // Not a constant: 'kv get' and 'kv put' also use this class, and the first mapper of a JVM takes 30 ms.
        ObjectMapper json = new ObjectMapper(JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                        .maxStringLength(MAX_STRING_LENGTH)
                        .build())
                .build());
        try (JsonParser parser = json.createParser(in)) {
            if (parser.nextToken() != JsonToken.START_ARRAY) {
                throw invalid("the file", "expected: a JSON array, as printed by 'consul kv export'");
            }
            long bytes = 0;
            for (int number = 1; parser.nextToken() != JsonToken.END_ARRAY; number++) {
                String where = "entry " + number + " in line "
                        + parser.currentTokenLocation().getLineNr();
                StoredKey entry = entry(readFields(parser, where), prefix, where);
                entries.put(entry.key(), entry);
                bytes += entry.value().length;
                if (bytes > MAX_TOTAL_BYTES || entries.size() > MAX_KEYS) {
                    throw invalid(where, "no store can hold more than " + MAX_KEYS + " keys or 256 MiB");
                }
            }
            if (parser.nextToken() != null) {
                throw invalid(
                        "line " + parser.currentTokenLocation().getLineNr(), "unexpected content after the array");
            }
        } catch (JsonProcessingException e) {
            throw invalid(
                    e.getLocation() == null
                            ? "the file"
                            : "line " + e.getLocation().getLineNr(),
                    "not valid JSON in UTF-8, or truncated");
        } catch (CharConversionException e) {
            throw invalid("the file", "not valid UTF-8 or UTF-16");
        }
        return List.copyOf(entries.values());
    }

    /** Reads the fields of an entry that an import uses. Nested content is skipped, so that an entry cannot become a large tree. */
    private static JsonNode readFields(JsonParser parser, String where) throws IOException {
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        if (!parser.isExpectedStartObjectToken()) {
            return fields;
        }
        try {
            for (String name = parser.nextFieldName(); name != null; name = parser.nextFieldName()) {
                if (fields.has(name)) {
                    throw new JsonParseException(parser, "duplicate field");
                }
                if (fields.size() == MAX_FIELDS) {
                    throw invalid(where, "expected: at most " + MAX_FIELDS + " fields");
                }
                boolean used = parser.nextToken().isScalarValue() && name.matches("(?i)key|flags|value");
                fields.set(name, used ? parser.readValueAsTree() : JsonNodeFactory.instance.objectNode());
                parser.skipChildren();
            }
        } catch (StreamConstraintsException e) {
            throw invalid(where, "too large or nested too deeply (expected: a value of at most 512 KiB)");
        }
        return fields;
    }

    private static StoredKey entry(JsonNode object, String prefix, String where) {
        JsonNode name = field(object, "key");
        if (!name.isTextual() || name.textValue().isEmpty()) {
            throw invalid(where, "expected: an object with a non-empty \"key\"");
        }
        String key = prefix + name.textValue();
        if (!KeyResource.isValidKey(key)) {
            throw invalid(
                    where,
                    "the key must have at most " + KeyResource.MAX_KEY_BYTES
                            + " bytes of text without control characters");
        }
        String ofKey = where + " (" + key + ')';
        JsonNode flags = field(object, "flags");
        if (!flags.isMissingNode()
                && !flags.isNull()
                && !(flags.isIntegralNumber() && isUnsignedLong(flags.bigIntegerValue()))) {
            throw invalid(ofKey, "\"flags\" must be an unsigned 64-bit number");
        }
        return new StoredKey(key, value(field(object, "value"), ofKey), flags.longValue(), 0, 0, 0);
    }

    private static byte[] value(JsonNode value, String where) {
        if (!value.isTextual() && !value.isNull()) {
            throw invalid(where, "expected: a \"value\" in Base64");
        }
        // Like Consul, ignore line breaks and require the padding, without which many plain words would pass as Base64.
        String text = value.asText("").replace("\r", "").replace("\n", "");
        byte[] bytes;
        try {
            bytes = Base64.getDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw invalid(where, "\"value\" is not Base64");
        }
        if (text.length() % 4 != 0) {
            throw invalid(where, "\"value\" is not Base64");
        }
        if (bytes.length > KeyResource.MAX_VALUE_BYTES) {
            throw invalid(where, "the value has " + bytes.length + " bytes (expected: at most 512 KiB)");
        }
        return bytes;
    }

    /** Returns a field regardless of its case, as Consul does. This also accepts the response of Consul's {@code GET /v1/kv/?recurse}. */
    private static JsonNode field(JsonNode object, String name) {
        return object.properties().stream()
                .filter(field -> field.getKey().equalsIgnoreCase(name))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(MissingNode.getInstance());
    }

    private static CliException invalid(String where, String problem) {
        return new CliException(CliExitCode.USAGE, "INVALID_IMPORT", where + ": " + problem + "; nothing was imported");
    }
}
