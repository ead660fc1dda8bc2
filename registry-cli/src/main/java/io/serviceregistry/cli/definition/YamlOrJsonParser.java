package io.serviceregistry.cli.definition;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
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
import org.jspecify.annotations.Nullable;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/** Parses YAML or JSON into {@link YamlValue}s. Uses the streaming parser, as Jackson's tree drops line numbers and turns 1.10 into 1.1. */
public final class YamlOrJsonParser {
    private static final int MAX_DEPTH = 16; // the format needs six levels
    /** Maximum number of tokens in a file. The densest real definitions of the maximum size have about half as many. */
    static final int MAX_FILE_TOKENS = 1_000_000;

    /** Maximum number of tokens in a request, which defines one instance. */
    static final int MAX_REQUEST_TOKENS = 32_768;

    private static final JsonFactory REQUEST = limited(new JsonFactory(), MAX_REQUEST_TOKENS);
    private static final JsonFactory JSON = limited(new JsonFactory(), MAX_FILE_TOKENS);
    private static final JsonFactory YAML = limited(new YamlEventParser.Factory(), MAX_FILE_TOKENS);

    private final JsonParser parser;
    private final IntFunction<String> lineLocation;
    private final DefinitionLinter linter;

    /** Null if the text must be a single document without references. */
    private final @Nullable YamlAnchors anchors;

    /** The values of one line share their location, which is larger than most values. */
    private String lastLocation = "";

    private int lastLine = Integer.MIN_VALUE;

    private YamlOrJsonParser(
            JsonParser parser,
            IntFunction<String> lineLocation,
            DefinitionLinter linter,
            @Nullable YamlAnchors anchors) {
        this.anchors = anchors;
        this.linter = linter;
        this.parser = parser;
        this.lineLocation = lineLocation;
    }

    /** Parses JSON that does not come from a file, such as a request body. */
    public static YamlValue json(String location, String text) {
        return read(REQUEST, text, line -> location, new DefinitionLinter(), null)
                .get(0);
    }

    /** Parses the JSON text of a file, whatever its name. */
    public static YamlValue json(Path file, String text) {
        return read(JSON, text, line -> file + ":" + line, new DefinitionLinter(), null)
                .get(0);
    }

    /** Parses a definition file. A .json file needs the JSON parser, because the YAML parser rejects indentation with tabs. */
    public static YamlValue ofFile(Path file, String text, DefinitionLinter linter) {
        return read(formatOf(file), text, line -> file + ":" + line, linter, null)
                .get(0);
    }

    /** Parses a file that may have several documents and references. Omits empty documents, and fails if there is no other. */
    public static List<YamlValue> documents(Path file, String text, DefinitionLinter linter, YamlAnchors anchors) {
        return read(formatOf(file), text, line -> file + ":" + line, linter, anchors);
    }

    /** Like {@link #documents}, for a stream, whose name does not reveal its format. */
    public static List<YamlValue> stream(String name, String text, DefinitionLinter linter, YamlAnchors anchors) {
        try {
            return read(JSON, text, line -> name + ":" + line, linter, anchors);
        } catch (DefinitionException notJson) {
            return read(YAML, text, line -> name + ":" + line, linter, anchors);
        }
    }

    private static JsonFactory limited(JsonFactory format, int maxTokens) {
        return format.setStreamReadConstraints(
                StreamReadConstraints.builder().maxTokenCount(maxTokens).build());
    }

    private static JsonFactory formatOf(Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(".json") ? JSON : YAML;
    }

    private static List<YamlValue> read(
            JsonFactory format,
            String text,
            IntFunction<String> lineLocation,
            DefinitionLinter linter,
            @Nullable YamlAnchors anchors) {
        try (JsonParser parser = format.createParser(text)) {
            return new YamlOrJsonParser(
                            parser.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION), lineLocation, linter, anchors)
                    .roots();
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
                .replaceFirst(
                        "^Token count .*allowed \\((\\d+).*",
                        "too many values (expected: at most $1 names, values and brackets)")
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

    static void checkDepth(String location, int depth) {
        if (depth > MAX_DEPTH) {
            throw new DefinitionException(location, "nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
        }
    }

    private List<YamlValue> roots() throws IOException {
        List<YamlValue> roots = new ArrayList<>();
        while (parser.nextToken() != null) {
            if (parser.hasToken(JsonToken.VALUE_NULL) && (anchors != null || !roots.isEmpty())) {
                continue; // a "---" without content yields null
            }
            if (anchors != null) {
                anchors.startDocument();
            } else if (!roots.isEmpty()) {
                throw new DefinitionException(location(), "a second document (expected: one)");
            }
            roots.add(value(location(), "document", 0));
        }
        if (roots.isEmpty()) {
            throw new DefinitionException(lineLocation.apply(1), "is empty (expected: keys and values)");
        }
        return roots;
    }

    private YamlValue value(String location, String name, int depth) throws IOException {
        checkDepth(location, depth);
        if (!(parser instanceof YamlEventParser yaml) || yaml.findAnchor().isEmpty()) {
            return content(location, name, depth);
        }
        String anchor = yaml.findAnchor().orElseThrow();
        if (anchors == null) {
            if (yaml.isCurrentAlias()) { // the parser would return the alias name
                throw new DefinitionException(location, "*" + anchor + " is a reference (expected: the value itself)");
            }
            return content(location, name, depth);
        }
        if (yaml.isCurrentAlias()) {
            return anchors.resolve(anchor, location, name, depth);
        }
        anchors.startValue(anchor);
        YamlValue value = content(location, name, depth);
        anchors.endValue(anchor, value);
        return value;
    }

    private List<YamlValue> pairs(int depth) throws IOException {
        List<YamlValue> own = new ArrayList<>();
        YamlValue merged = null;
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String keyLocation = location();
            String key = parser.currentName();
            boolean merges = anchors != null && parser instanceof YamlEventParser yaml && yaml.isMergeKey();
            parser.nextToken();
            YamlValue value = value(keyLocation, key, depth + 1);
            if (merges && !value.isText()) {
                merged = value;
            } else {
                own.add(value);
            }
        }
        if (merged == null) {
            return own;
        }
        if (depth == 0) { // one list of entries would silently replace another
            throw merged.invalid("a merge key only below the top level");
        }
        return YamlAnchors.merge(own, merged);
    }

    private YamlValue content(String location, String name, int depth) throws IOException {
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            return YamlValue.ofMapping(location, name, pairs(depth));
        }
        List<YamlValue> parts = new ArrayList<>();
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
        int line = parser.currentTokenLocation().getLineNr();
        if (line != lastLine) {
            lastLine = line;
            lastLocation = lineLocation.apply(line);
        }
        return lastLocation;
    }
}
