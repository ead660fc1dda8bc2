package io.serviceregistry.node.protocol.eureka.model;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.net.limits.ParsedRequestPool;
import java.io.StringReader;
import java.util.function.LongConsumer;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamConstants;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** Converts Eureka's XML to its JSON form; the inverse of {@link EurekaXmlWriter}. */
public final class EurekaXmlReader {
    /** Maximum nesting depth of XML elements. A valid instance has four levels. */
    private static final int MAX_DEPTH = 16;

    /** Maximum number of start and end tags: twice as many as the largest instance can have. The JDK's parser has no such limit. */
    private static final int MAX_TAGS = 32_768;

    /** Maximum number of attributes of an element. Eureka uses one. */
    private static final int MAX_ATTRIBUTES = 16;

    private static final String RULE = "XML without a DOCTYPE, nested at most " + MAX_DEPTH + " deep";

    private EurekaXmlReader() {}

    /**
     * Returns the content of the root element as JSON, or throws {@link FieldValidationException}.
     *
     * @param memory reserves the estimated size of the tree in bytes before it is built, or throws
     */
    public static JsonNode read(String text, LongConsumer memory) {
        if (text.contains("<!DOCTYPE")) { // rules out external entities (XXE) and entity expansion
            throw FieldValidationException.describing("body", "a DOCTYPE", RULE);
        }
        long tags = text.chars().filter(each -> each == '<').count();
        if (tags > MAX_TAGS) {
            throw FieldValidationException.describing("body", "too many elements", "at most " + MAX_TAGS + " XML tags");
        }
        memory.accept(text.length() + ParsedRequestPool.VALUE_BYTES * tags);
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty("jdk.xml.elementAttributeLimit", MAX_ATTRIBUTES);
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_NAMESPACE_AWARE, false); // metadata keys may contain a colon
        try {
            XMLStreamReader xml = factory.createXMLStreamReader(new StringReader(text));
            xml.nextTag();
            JsonNode root = element(xml, 1);
            while (xml.hasNext()) {
                xml.next();
            }
            return root;
        } catch (XMLStreamException e) {
            throw FieldValidationException.describing(
                    "body", String.valueOf(e.getMessage()).replace('\n', ' '), RULE);
        }
    }

    private static JsonNode element(XMLStreamReader xml, int depth) throws XMLStreamException {
        if (depth > MAX_DEPTH) {
            throw new XMLStreamException("nested too deep");
        }
        ObjectNode fields = JsonNodeFactory.instance.objectNode();
        String enabled = xml.getAttributeValue(null, "enabled"); // the only attribute that carries data
        StringBuilder text = new StringBuilder();
        while (xml.next() != XMLStreamConstants.END_ELEMENT) {
            if (xml.isStartElement()) {
                fields.set(EurekaXmlNames.unescape(xml.getLocalName()), element(xml, depth + 1));
            } else if (xml.isCharacters()) {
                text.append(xml.getText());
            }
        }
        if (enabled != null) {
            return fields.put("$", text.toString()).put("@enabled", enabled);
        }
        return fields.isEmpty() ? TextNode.valueOf(text.toString()) : fields;
    }
}
