package io.serviceregistry.cli.agent.definition;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.serviceregistry.cli.text.Redacted;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** Parses YAML or JSON into {@link Value}s. Uses the streaming parser, as Jackson's tree drops line numbers and turns 1.10 into 1.1. */
public final class Document {
    private static final int MAX_DEPTH = 16; // the format needs six levels
    private static final JsonFactory JSON = new JsonFactory();
    private static final JsonFactory YAML = new YAMLFactory();

    private final JsonParser parser;
    private final IntFunction<String> placeOfLine;
    private final Doubts doubts;

    private Document(JsonParser parser, IntFunction<String> placeOfLine, Doubts doubts) {
        this.doubts = doubts;
        this.parser = parser;
        this.placeOfLine = placeOfLine;
    }

    /** Parses JSON that does not come from a file, such as a request body. */
    public static Value json(String place, String text) {
        return read(JSON, text, line -> place, new Doubts());
    }

    /** Parses a definition file. A .json file needs the JSON parser, because the YAML parser rejects indentation with tabs. */
    static Value ofFile(Path file, String text, Doubts doubts) {
        boolean json = file.toString().toLowerCase(Locale.ROOT).endsWith(".json");
        return read(json ? JSON : YAML, text, line -> file + ":" + line, doubts);
    }

    private static Value read(JsonFactory format, String text, IntFunction<String> placeOfLine, Doubts doubts) {
        try (JsonParser parser = format.createParser(text)) {
            return new Document(parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION), placeOfLine, doubts)
                    .root();
        } catch (JsonProcessingException e) {
            // Use SnakeYAML's error: Jackson reports the last valid token's location, and quotes lines that may contain
            // secrets.
            if (e.getCause() instanceof MarkedYAMLException yaml) {
                throw new DefinitionException(
                        placeOfLine.apply(yaml.getProblemMark().getLine() + 1),
                        yaml.getProblem() + invisibleCharacter(text));
            }
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
            throw new DefinitionException(placeOfLine.apply(line), syntaxError(e) + invisibleCharacter(text));
        } catch (IOException e) {
            throw new DefinitionException(placeOfLine.apply(1), e.toString());
        }
    }

    /** Returns the parser's error message without the offending token, which may be a secret, and without Jackson's configuration hints. */
    private static String syntaxError(JsonProcessingException e) {
        return Redacted.message(e.getOriginalMessage())
                .replaceFirst("(?s)^Unrecognized token '.*?':", "Text without quotes:")
                .replaceFirst("(?s): enable `.*| \\(not recognized as one .*", "");
    }

    /**
     * Returns a hint if the text has an invisible character that the parsers reject, as in text copied from a web page or word processor.
     */
    private static String invisibleCharacter(String text) {
        Matcher found = Pattern.compile("[\\p{Cf}\\p{Z}&&[^ ]]").matcher(text);
        return found.find()
                ? "; line %d has the invisible character U+%04X"
                        .formatted(
                                text.substring(0, found.start()).split("\\R", -1).length,
                                found.group().codePointAt(0))
                : "";
    }

    private Value root() throws IOException {
        if (parser.nextToken() == null) {
            throw new DefinitionException(placeOfLine.apply(1), "is empty (expected: keys and values)");
        }
        Value root = value(place(), "document", 0);
        while (parser.nextToken() != null) {
            if (!parser.hasToken(JsonToken.VALUE_NULL)) { // a trailing "---" yields null
                throw new DefinitionException(place(), "a second document (expected: one)");
            }
        }
        return root;
    }

    private Value value(String place, String name, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new DefinitionException(place, "nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
        }
        if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) { // the parser would return the alias name
            throw new DefinitionException(
                    place, "*" + parser.getText() + " is a reference (expected: the value itself)");
        }
        List<Value> parts = new ArrayList<>();
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String placeOfKey = place();
                String key = parser.currentName();
                parser.nextToken();
                parts.add(value(placeOfKey, key, depth + 1));
            }
            return new Value(place, name, Value.Shape.PAIRS, "", parts);
        }
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                parts.add(value(place(), name, depth + 1));
            }
            return new Value(place, name, Value.Shape.LIST, "", parts);
        }
        if (parser instanceof YAMLParser yaml && yaml.getTypeId() != null) {
            doubts.checkTag(place, name, yaml.getTypeId());
        }
        return parser.hasToken(JsonToken.VALUE_NULL)
                ? new Value(place, name, Value.Shape.NOTHING, parser.getText(), parts)
                : Value.of(place, name, parser.getText());
    }

    private String place() {
        return placeOfLine.apply(parser.currentTokenLocation().getLineNr());
    }
}
