package io.serviceregistry.node.protocol.eureka.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import java.util.Map;

/** Converts Eureka's JSON to its XML form. Outside of metadata, {@code @name} becomes an attribute and {@code $} the element's text. */
public final class EurekaXmlWriter {
    /** Maximum length of an element name. The JDK's parser rejects a document with a longer name, so such a metadata key is omitted. */
    private static final int MAX_NAME_LENGTH = 1_000;

    /**
     * Maximum number of named entity references, such as {@code &amp;}, per instance; further ones are numeric. Since Java 24, the JDK's
     * parser rejects a document with more than 100,000 named references. The first few keep Eureka's spelling, which Prometheus copies into
     * labels.
     */
    private static final int MAX_NAMED_REFERENCES = 8;

    private final StringBuilder xml = new StringBuilder();
    private int namedReferences;

    private EurekaXmlWriter() {}

    public static String instance(JsonNode json) {
        EurekaXmlWriter writer = new EurekaXmlWriter();
        writer.element("instance", json);
        return writer.xml.toString();
    }

    /** Escapes text outside an instance. It uses no named references, because each instance may already have the maximum. */
    public static String escape(String text) {
        EurekaXmlWriter writer = new EurekaXmlWriter();
        writer.namedReferences = MAX_NAMED_REFERENCES;
        writer.text(TextNode.valueOf(text));
        return writer.xml.toString();
    }

    private void element(String name, JsonNode value) {
        if (name.length() > MAX_NAME_LENGTH) {
            return;
        }
        boolean isMetadata = name.equals("metadata");
        xml.append('<').append(name);
        if (isMetadata && value.isObject() && !hasWritableKey(value)) {
            // Write empty metadata as Eureka does. Without an attribute, Netflix's Jackson codec misreads the rest of
            // the document.
            xml.append(" class=\"java.util.Collections$EmptyMap\"");
        }
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            if (!isMetadata && field.getKey().startsWith("@")) {
                xml.append(' ').append(field.getKey().substring(1)).append("=\"");
                text(field.getValue());
                xml.append('"');
            }
        }
        xml.append('>');
        text(value);
        for (Map.Entry<String, JsonNode> field : value.properties()) {
            String key = field.getKey();
            if (isMetadata) {
                element(EurekaXmlNames.escape(key), field.getValue());
            } else if (key.equals("$")) {
                text(field.getValue());
            } else if (!key.startsWith("@")) {
                element(key.equals("overriddenStatus") ? "overriddenstatus" : key, field.getValue());
            }
        }
        xml.append("</").append(name).append('>');
    }

    private static boolean hasWritableKey(JsonNode metadata) {
        return metadata.properties().stream()
                .anyMatch(entry -> EurekaXmlNames.escape(entry.getKey()).length() <= MAX_NAME_LENGTH);
    }

    /** Appends escaped text. Replaces the characters that XML 1.0 cannot represent, such as most control characters, with U+FFFD. */
    private void text(JsonNode value) {
        String text = value.asText();
        for (int i = 0; i < text.length(); i++) {
            char character = text.charAt(i);
            switch (character) {
                case '<' -> reference(character, "&lt;");
                case '>' -> reference(character, "&gt;");
                case '&' -> reference(character, "&amp;");
                case '"' -> reference(character, "&quot;");
                case '\t', '\n', '\r' -> xml.append(numeric(character));
                default -> xml.append(character < ' ' || character > '\uFFFD' ? '\uFFFD' : character);
            }
        }
    }

    private void reference(char character, String named) {
        xml.append(namedReferences++ < MAX_NAMED_REFERENCES ? named : numeric(character));
    }

    private static String numeric(char character) {
        return "&#" + (int) character + ';';
    }
}
