package io.serviceregistry.node.config;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import io.serviceregistry.node.config.value.ConfigException;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.yaml.snakeyaml.error.MarkedYAMLException;

/**
 * A YAML file with a single document, in which every scalar is its literal text or null. YAML 1.1 would otherwise convert 1.10 to 1.1, 010
 * to 8 and no to false. Values are identified by paths such as {@code cluster.members[0].id}.
 */
final class YamlDocument {
    private static final int MAX_DEPTH = 16; // a valid configuration has four levels
    private static final Set<String> STANDARD_TAGS = Set.of("str", "int", "float", "bool", "null", "map", "seq");
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final Map<String, String> tags = new LinkedHashMap<>();
    private JsonNode root = MissingNode.getInstance();

    private YamlDocument() {}

    /**
     * Parses YAML text.
     *
     * @throws ConfigException if the text is not YAML, or has several documents or an alias
     */
    static YamlDocument parse(String yaml) {
        YamlDocument document = new YamlDocument();
        YAMLFactory factory = new YAMLFactory();
        factory.enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION);
        try (YAMLParser parser = factory.createParser(yaml)) {
            document.read(parser);
            return document;
        } catch (JsonProcessingException e) {
            throw new ConfigException(null, syntaxError(e) + invisibleCharacter(yaml));
        } catch (IOException e) {
            throw new ConfigException(null, "cannot be read: " + e.getMessage());
        }
    }

    /** Returns the root of the document, or a {@code MissingNode} if the file is empty. */
    JsonNode root() {
        return root;
    }

    /** Returns the custom YAML tags, such as {@code !env}, by path. They have no effect. */
    Map<String, String> tags() {
        return tags;
    }

    private void read(YAMLParser parser) throws IOException {
        while (parser.nextToken() != null) {
            int line = line(parser);
            JsonNode document = value(parser, "", 0);
            if (document.isNull()) {
                continue; // an empty document: only a "---" line
            }
            if (!root.isMissingNode()) {
                throw new ConfigException(
                        null, "line " + line + ": a second document, after a line '---' (expected: one)");
            }
            root = document;
        }
    }

    private JsonNode value(YAMLParser parser, String path, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new ConfigException(
                    null, "line " + line(parser) + ": nested too deeply (expected: at most " + MAX_DEPTH + " levels)");
        }
        if (parser.isCurrentAlias()) { // the parser would return the alias name as the value
            throw new ConfigException(
                    null,
                    "line " + line(parser) + ": *" + parser.getText()
                            + " is a YAML alias (expected: the value itself)");
        }
        if (parser.hasToken(JsonToken.START_OBJECT)) {
            ObjectNode object = NODES.objectNode();
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                object.set(name, value(parser, path.isEmpty() ? name : path + '.' + name, depth + 1));
            }
            return object;
        }
        if (parser.hasToken(JsonToken.START_ARRAY)) {
            ArrayNode array = NODES.arrayNode();
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                array.add(value(parser, path + '[' + array.size() + ']', depth + 1));
            }
            return array;
        }
        return scalar(parser, path);
    }

    private JsonNode scalar(YAMLParser parser, String path) throws IOException {
        String tag = parser.getTypeId();
        if (tag != null && !tag.isEmpty() && !STANDARD_TAGS.contains(tag.replace("tag:yaml.org,2002:", ""))) {
            tags.put(path, tag);
        }
        return parser.hasToken(JsonToken.VALUE_NULL) ? NODES.nullNode() : NODES.textNode(parser.getText());
    }

    private static int line(YAMLParser parser) {
        return parser.currentTokenLocation().getLineNr();
    }

    /** Describes a syntax error without the parser's full message, which quotes lines of the file that may contain a password. */
    private static String syntaxError(JsonProcessingException e) {
        if (e.getCause() instanceof MarkedYAMLException yaml) {
            var at = yaml.getProblemMark();
            String context = yaml.getContextMark() == null || yaml.getContext() == null
                    ? ""
                    : ", " + yaml.getContext() + " from line "
                            + (yaml.getContextMark().getLine() + 1);
            return "line " + (at.getLine() + 1) + ", column " + (at.getColumn() + 1) + ": " + yaml.getProblem()
                    + context;
        }
        var at = e.getLocation();
        return (at == null ? "" : "line " + at.getLineNr() + ", column " + at.getColumnNr() + ": ")
                + ConfigException.redacted(e.getOriginalMessage().strip().replaceAll("\\s+", " "));
    }

    /**
     * Returns a hint if the text has an invisible character or a space that YAML does not recognize, as text copied from a web page or a
     * word processor may. Returns an empty string otherwise.
     */
    private static String invisibleCharacter(String yaml) {
        Matcher space = Pattern.compile("[\\p{Cf}\\p{Z}&&[^ ]]").matcher(yaml);
        return space.find()
                ? "; line " + yaml.substring(0, space.start()).split("\\R", -1).length + " has a character "
                        + space.group() + " that looks like a space or nothing"
                : "";
    }
}
