package io.serviceregistry.cli.agent.definition;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.serviceregistry.cli.text.SecretRedactor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** Parses YAML or JSON into {@link YamlValue}s. Uses the streaming parser, as Jackson's tree drops line numbers and turns 1.10 into 1.1. */
public final class YamlOrJsonParser {
    private static final int MAX_DEPTH = 16; // the format needs six levels
    private static final JsonFactory JSON = new JsonFactory();
    private static final JsonFactory YAML = new YAMLFactory();

    private final JsonParser parser;
    private final IntFunction<String> lineLocation;
    private final DefinitionLinter linter;

    private YamlOrJsonParser(JsonParser parser, IntFunction<String> lineLocation, DefinitionLinter linter) {
        this.linter = linter;
        this.parser = parser;
        this.lineLocation = lineLocation;
    }

    /** Parses JSON that does not come from a file, such as a request body. */
    public static YamlValue json(String location, String text) {
        return read(JSON, text, line -> location, new DefinitionLinter());
    }

    /** Parses the JSON text of a file, whatever its name. */
    public static YamlValue json(Path file, String text) {
        return read(JSON, text, line -> file + ":" + line, new DefinitionLinter());
    }

    /** Parses a definition file. A .json file needs the JSON parser, because the YAML parser rejects indentation with tabs. */
    public static YamlValue ofFile(Path file, String text, DefinitionLinter linter) {
        boolean json = file.toString().toLowerCase(Locale.ROOT).endsWith(".json");
        return read(json ? JSON : YAML, text, line -> file + ":" + line, linter);
    }

    private static YamlValue read(
            JsonFactory format, String text, IntFunction<String> lineLocation, DefinitionLinter linter) {
        try (JsonParser parser = format.createParser(text)) {
            return new YamlOrJsonParser(
                            parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION), lineLocation, linter)
                    .root();
        } catch (JsonProcessingException e) {
            // Use SnakeYAML's error: Jackson reports the last valid token's location, and quotes lines that may contain
            // secrets.
            if (e.getCause() instanceof MarkedYAMLException yaml) {
                throw new DefinitionException(
                        lineLocation.apply(yaml.getProblemMark().getLine() + 1),
                        yaml.getProblem() + invisibleCharacter(text));
            }
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
            throw new DefinitionException(lineLocation.apply(line), syntaxError(e) + invisibleCharacter(text));
        } catch (IOException e) {
            throw new DefinitionException(lineLocation.apply(1), e.toString());
        }
    }

    /** Returns the parser's error message without the offending token, which may be a secret, and without Jackson's configuration hints. */
    private static String syntaxError(JsonProcessingException e) {
        return SecretRedactor.message(e.getOriginalMessage())
                .replaceFirst("(?s)^Unrecognized token '.*?':", "Text without quotes:")
                .replaceFirst("(?s): enable `.*| \\(not recognized as one .*", "");
    }

    /**
     * Returns a hint if the text has an invisible character that the parsers reject, as in text copied from a web page or word processor.
     */
    public static String invisibleCharacter(String text) {
        Matcher found = Pattern.compile("[\\p{Cf}\\p{Z}&&[^ ]]").matcher(text);
        return found.find()
                ? "; line %d has the invisible character U+%04X"
                        .formatted(
                                text.substring(0, found.start()).split("\\R", -1).length,
                                found.group().codePointAt(0))
                : "";
    }

    private YamlValue root() throws IOException {
        if (parser.nextToken() == null) {
            throw new DefinitionException(lineLocation.apply(1), "is empty (expected: keys and values)");
        }
        YamlValue root = value(location(), "document", 0);
        while (parser.nextToken() != null) {
            if (!parser.hasToken(JsonToken.VALUE_NULL)) { // a trailing "---" yields null
                throw new DefinitionException(location(), "a second document (expected: one)");
            }
        }
        return root;
    }

    private YamlValue value(String location, String name, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new DefinitionException(location, "nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
        }
        if (parser instanceof YAMLParser yaml && yaml.isCurrentAlias()) { // the parser would return the alias name
            throw new DefinitionException(
                    location, "*" + parser.getText() + " is a reference (expected: the value itself)");
        }
        List<YamlValue> parts = new ArrayList<>();
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String keyLocation = location();
                String key = parser.currentName();
                parser.nextToken();
                parts.add(value(keyLocation, key, depth + 1));
            }
            return new YamlValue(location, name, YamlValue.Shape.PAIRS, "", parts);
        }
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                parts.add(value(location(), name, depth + 1));
            }
            return new YamlValue(location, name, YamlValue.Shape.LIST, "", parts);
        }
        if (parser instanceof YAMLParser yaml && yaml.getTypeId() != null) {
            linter.checkTag(location, name, yaml.getTypeId());
        }
        return parser.hasToken(JsonToken.VALUE_NULL)
                ? new YamlValue(location, name, YamlValue.Shape.NOTHING, parser.getText(), parts)
                : YamlValue.of(location, name, parser.getText());
    }

    private String location() {
        return lineLocation.apply(parser.currentTokenLocation().getLineNr());
    }
}
