package io.serviceregistry.cli.definition;

import io.serviceregistry.cli.text.SecretRedactor;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.composer.Composer;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.CollectionEndEvent;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;
import org.yaml.snakeyaml.parser.Parser;
import org.yaml.snakeyaml.parser.ParserImpl;
import org.yaml.snakeyaml.reader.StreamReader;
import org.yaml.snakeyaml.resolver.Resolver;

/**
 * Converts the nodes that SnakeYAML composes into {@link YamlValue}s. A node has its literal text and its line, and a reference is the node
 * of its anchor. One instance reads one text.
 */
final class YamlReader {
    private static final String UNKNOWN_REFERENCE =
            "an unknown reference (expected: an earlier anchor of this document; put text that starts with * in quotes)";

    private final IntFunction<String> lineLocation;
    private final DefinitionLinter linter;
    private final YamlReferences references;
    private final Map<Node, YamlValue> anchored = new IdentityHashMap<>();
    private int tokens;
    private int parsedLine = 1;

    YamlReader(IntFunction<String> lineLocation, DefinitionLinter linter, YamlReferences references) {
        this.lineLocation = lineLocation;
        this.linter = linter;
        this.references = references;
    }

    /** Returns all documents, or throws {@link DefinitionException}. */
    List<YamlValue> read(String text) {
        return compose(text).stream()
                .map(root -> value(root, location(root), "document", 0))
                .toList();
    }

    private List<Node> compose(String text) {
        LoaderOptions options = new LoaderOptions();
        options.setMaxAliasesForCollections(Integer.MAX_VALUE); // YamlReferences limits their size instead
        options.setTagInspector(tag -> true); // no object is constructed, and the linter reports tags
        Parser events = new ParserImpl(new StreamReader(text), options) {
            @Override
            public Event getEvent() {
                return count(super.getEvent());
            }
        };
        List<Node> roots = new ArrayList<>();
        try {
            for (Composer composer = new Composer(events, new Resolver(), options); composer.checkNode(); ) {
                roots.add(composer.getNode());
            }
            return roots;
        } catch (MarkedYAMLException e) {
            // The full message quotes lines of the file, and the name of a reference may be a password.
            throw new DefinitionException(
                    lineLocation.apply(e.getProblemMark().getLine() + 1),
                    e.getProblem().startsWith("found undefined alias")
                            ? UNKNOWN_REFERENCE
                            : e.getProblem() + YamlOrJsonParser.invisibleCharacter(text));
        } catch (YAMLException | IllegalArgumentException e) { // the latter for a malformed escape or tag
            throw new DefinitionException(
                    lineLocation.apply(parsedLine), e.getMessage() + YamlOrJsonParser.invisibleCharacter(text));
        }
    }

    /** Applies the limit on values before their nodes take memory. */
    private Event count(Event event) {
        parsedLine = event.getStartMark().getLine() + 1;
        if ((event instanceof NodeEvent || event instanceof CollectionEndEvent)
                && ++tokens > YamlOrJsonParser.MAX_FILE_TOKENS) {
            throw new YAMLException(YamlOrJsonParser.TOO_MANY_VALUES.formatted(YamlOrJsonParser.MAX_FILE_TOKENS));
        }
        return event;
    }

    private YamlValue value(Node node, String location, String key, int depth) {
        YamlOrJsonParser.checkDepth(location, depth);
        if (node.isTwoStepsConstruction()) { // contains a reference to itself
            throw new DefinitionException(location, key + ": " + UNKNOWN_REFERENCE);
        }
        YamlValue original = anchored.get(node);
        if (original != null) {
            return references.copy(original, location, key, depth);
        }
        YamlValue value = content(node, location, key, depth);
        if (node.getAnchor() != null) {
            anchored.put(node, value);
        }
        return value;
    }

    private YamlValue content(Node node, String location, String key, int depth) {
        if (node instanceof MappingNode mapping) {
            return YamlValue.ofMapping(location, key, pairs(mapping, depth));
        }
        if (node instanceof SequenceNode list) {
            // A reference has no line of its own, so it gets that of its list.
            List<YamlValue> items = list.getValue().stream()
                    .map(item -> value(item, anchored.containsKey(item) ? location : location(item), key, depth + 1))
                    .toList();
            return YamlValue.ofList(location, key, items);
        }
        Tag tag = node.getTag();
        if (!tag.equals(Tag.TIMESTAMP) && !tag.equals(Tag.MERGE)) { // SnakeYAML infers these two from the text
            linter.checkTag(location, key, tag.getValue().replaceFirst("^!+", ""));
        }
        YamlValue.Shape shape = tag.equals(Tag.NULL) ? YamlValue.Shape.NOTHING : YamlValue.Shape.TEXT;
        return new YamlValue(location, key, shape, ((ScalarNode) node).getValue(), List.of());
    }

    /**
     * Returns a mapping's own values, and then those of the merged mappings. SnakeYAML's own merging copies them before any limit applies,
     * and never ends for a mapping that merges itself.
     */
    private List<YamlValue> pairs(MappingNode mapping, int depth) {
        Map<String, YamlValue> values = new LinkedHashMap<>();
        YamlValue merged = null;
        for (NodeTuple pair : mapping.getValue()) {
            String location = location(pair.getKeyNode());
            if (!(pair.getKeyNode() instanceof ScalarNode key)) {
                throw new DefinitionException(location, "a list or mapping as a key (expected: a name)");
            }
            YamlValue value = value(pair.getValueNode(), location, key.getValue(), depth + 1);
            if (values.put(value.key(), value) != null) {
                throw new DefinitionException(
                        location, SecretRedactor.message("Duplicate field '" + value.key() + "'"));
            }
            if (key.getTag().equals(Tag.MERGE) && !value.isText()) {
                merged = value;
            }
        }
        if (merged != null) {
            if (depth == 0) { // one list of entries would silently replace another
                throw merged.invalid("a merge key only below the top level");
            }
            values.remove(merged.key());
            for (YamlValue source : merged.list(Integer.MAX_VALUE)) {
                source.pairs(Integer.MAX_VALUE).forEach(value -> values.putIfAbsent(value.key(), value));
            }
        }
        return List.copyOf(values.values());
    }

    private String location(Node node) {
        return lineLocation.apply(node.getStartMark().getLine() + 1);
    }
}
