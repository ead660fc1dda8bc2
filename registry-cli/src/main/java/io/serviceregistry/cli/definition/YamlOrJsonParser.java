package io.serviceregistry.cli.definition;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import io.serviceregistry.cli.text.SecretRedactor;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses YAML or JSON into {@link YamlValue}s. JSON uses the streaming parser, as Jackson's tree drops line numbers and turns 1.10 into 1.1. */
public final class YamlOrJsonParser {
    private static final int MAX_DEPTH = 16; // the format needs six levels
    /** Maximum number of tokens in a file. The densest real definitions of the maximum size have about half as many. */
    static final int MAX_FILE_TOKENS = 1_000_000;

    /** Maximum number of tokens in a request, which defines one instance. */
    static final int MAX_REQUEST_TOKENS = 32_768;

    static final String TOO_MANY_VALUES = "too many values (expected: at most %s names, values and brackets)";

    private static final JsonFactory REQUEST = limitedJson(MAX_REQUEST_TOKENS);
    private static final JsonFactory FILE = limitedJson(MAX_FILE_TOKENS);

    /** Formats the locations in a file. The values of one line share their location, which is larger than most values. */
    private static final class LineLocations implements IntFunction<String> {
        private final String file;
        private String lastLocation = "";
        private int lastLine = Integer.MIN_VALUE;

        LineLocations(String file) {
            this.file = file;
        }

        @Override
        public String apply(int line) {
            if (line != lastLine) {
                lastLine = line;
                lastLocation = file + ":" + line;
            }
            return lastLocation;
        }
    }

    private YamlOrJsonParser() {}

    /** Parses JSON that does not come from a file, such as a request body. */
    public static YamlValue json(String location, String text) {
        return single(readJson(REQUEST, text, line -> location), location);
    }

    /** Parses the JSON text of a file, whatever its name. */
    public static YamlValue json(Path file, String text) {
        return single(readJson(FILE, text, new LineLocations(file.toString())), file + ":1");
    }

    /** Parses a definition file, which has one document. */
    public static YamlValue ofFile(Path file, String text, DefinitionLinter linter) {
        return single(documents(file, text, linter, new YamlReferences()), file + ":1");
    }

    /**
     * Parses a file that may have several documents. Omits empty documents, and fails if there is no other. A .json file needs the JSON
     * parser, because the YAML parser rejects indentation with tabs.
     */
    public static List<YamlValue> documents(
            Path file, String text, DefinitionLinter linter, YamlReferences references) {
        List<YamlValue> roots = file.toString().toLowerCase(Locale.ROOT).endsWith(".json")
                ? readJson(FILE, text, new LineLocations(file.toString()))
                : new YamlReader(new LineLocations(file.toString()), linter, references).read(text);
        return withContent(roots, file + ":1");
    }

    /** Like {@link #documents}, for a stream, whose name does not reveal its format. */
    public static List<YamlValue> stream(String name, String text, DefinitionLinter linter, YamlReferences references) {
        List<YamlValue> roots;
        try {
            roots = readJson(FILE, text, new LineLocations(name));
        } catch (DefinitionException notJson) {
            roots = new YamlReader(new LineLocations(name), linter, references).read(text);
        }
        return withContent(roots, name + ":1");
    }

    private static YamlValue single(List<YamlValue> roots, String start) {
        if (roots.isEmpty()) {
            throw empty(start);
        }
        for (YamlValue other : roots.subList(1, roots.size())) {
            if (!other.isNull()) {
                throw new DefinitionException(other.location(), "a second document (expected: one)");
            }
        }
        return roots.get(0);
    }

    private static List<YamlValue> withContent(List<YamlValue> roots, String start) {
        // A "---" without content yields null.
        List<YamlValue> documents =
                roots.stream().filter(root -> !root.isNull()).toList();
        if (documents.isEmpty()) {
            throw empty(start);
        }
        return documents;
    }

    private static DefinitionException empty(String location) {
        return new DefinitionException(location, "is empty (expected: keys and values)");
    }

    private static JsonFactory limitedJson(int maxTokens) {
        return new JsonFactory()
                .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
                .setStreamReadConstraints(
                        StreamReadConstraints.builder().maxTokenCount(maxTokens).build());
    }

    private static List<YamlValue> readJson(JsonFactory format, String text, IntFunction<String> lineLocation) {
        try (JsonParser parser = format.createParser(text)) {
            List<YamlValue> roots = new ArrayList<>();
            while (parser.nextToken() != null) {
                roots.add(jsonValue(parser, lineLocation, "document", 0));
            }
            return roots;
        } catch (JsonProcessingException e) {
            int line = e.getLocation() == null ? 1 : e.getLocation().getLineNr();
            throw new DefinitionException(lineLocation.apply(line), syntaxError(e) + invisibleCharacter(text));
        } catch (IOException e) {
            throw new DefinitionException(lineLocation.apply(1), e.toString());
        }
    }

    /** Reads the value that starts at the current token. If that is a field name, the value has its name and line. */
    private static YamlValue jsonValue(JsonParser parser, IntFunction<String> lineLocation, String parentKey, int depth)
            throws IOException {
        String location = lineLocation.apply(parser.currentTokenLocation().getLineNr());
        checkDepth(location, depth);
        String key = parentKey;
        if (parser.hasToken(JsonToken.FIELD_NAME)) {
            key = parser.currentName();
            parser.nextToken();
        }
        JsonToken start = parser.currentToken();
        if (start.isScalarValue()) {
            YamlValue.Shape shape = start == JsonToken.VALUE_NULL ? YamlValue.Shape.NOTHING : YamlValue.Shape.TEXT;
            return new YamlValue(location, key, shape, parser.getText(), List.of());
        }
        List<YamlValue> children = new ArrayList<>();
        while (!parser.nextToken().isStructEnd()) {
            children.add(jsonValue(parser, lineLocation, key, depth + 1));
        }
        return start == JsonToken.START_OBJECT
                ? YamlValue.ofMapping(location, key, children)
                : YamlValue.ofList(location, key, children);
    }

    /** Returns the parser's error message without the offending token, which may be a secret, and without Jackson's configuration hints. */
    private static String syntaxError(JsonProcessingException e) {
        return SecretRedactor.message(e.getOriginalMessage())
                .replaceFirst("^Token count .*allowed \\((\\d+).*", TOO_MANY_VALUES.formatted("$1"))
                .replaceFirst("(?s)^Unrecognized token '.*?':", "Text without quotes:")
                .replaceFirst("\\[Source: [^;]*; line: (\\d+), column: (\\d+)]", "line $1, column $2")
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

    static void checkDepth(String location, int depth) {
        if (depth > MAX_DEPTH) {
            throw new DefinitionException(location, "nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
        }
    }
}
