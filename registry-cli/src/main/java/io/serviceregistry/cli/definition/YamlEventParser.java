package io.serviceregistry.cli.definition;

import com.fasterxml.jackson.core.io.IOContext;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLParser;
import java.io.Reader;
import java.util.Optional;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.events.NodeEvent;
import org.yaml.snakeyaml.events.ScalarEvent;

/** A YAML parser that reveals two facts that Jackson's hides: the anchor of a scalar, and whether a key is quoted. */
final class YamlEventParser extends YAMLParser {

    /** Creates these parsers for strings. */
    static final class Factory extends YAMLFactory {
        private static final long serialVersionUID = 1L;

        @Override
        protected YAMLParser _createParser(Reader reader, IOContext context) {
            return new YamlEventParser(context, _parserFeatures, _yamlParserFeatures, reader);
        }
    }

    private YamlEventParser(IOContext context, int features, int yamlFeatures, Reader reader) {
        super(context, features, yamlFeatures, new LoaderOptions(), null, reader);
    }

    /** Returns the anchor that the current token defines or refers to. */
    Optional<String> findAnchor() {
        return _lastEvent instanceof NodeEvent node ? Optional.ofNullable(node.getAnchor()) : Optional.empty();
    }

    boolean isMergeKey() {
        return _lastEvent instanceof ScalarEvent key
                && key.isPlain()
                && key.getValue().equals("<<");
    }
}
