package io.serviceregistry.node.protocol.eureka;

import com.fasterxml.jackson.databind.node.TextNode;
import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import io.serviceregistry.node.protocol.eureka.model.EurekaListEntry;
import io.serviceregistry.node.protocol.eureka.model.EurekaXmlWriter;
import java.util.Locale;

/**
 * The JSON and XML formats of Eureka responses, as the text fragments that surround the encoded instances. Hash codes need no
 * escaping.
 */
enum EurekaResponseFormat {
    JSON,
    XML;

    /** Returns JSON if the {@code Accept} header mentions it, and otherwise XML, because Prometheus expects XML without requesting it. */
    static EurekaResponseFormat accepted(RequestHeaders headers) {
        String accepted = String.join(",", headers.getAll(HttpHeaderNames.ACCEPT));
        return accepted.toLowerCase(Locale.ROOT).contains("json") ? JSON : XML;
    }

    String contentType() {
        return either("application/json", "application/xml");
    }

    String openList(long version, String hash) {
        return either(
                "{\"applications\":{\"versions__delta\":\"" + version + "\",\"apps__hashcode\":\"" + hash
                        + "\",\"application\":[",
                "<applications><versions__delta>" + version + "</versions__delta><apps__hashcode>" + hash
                        + "</apps__hashcode>");
    }

    String closeList() {
        return either("]}}", "</applications>");
    }

    /** Returns the prefix of a response that consists of a single application or instance. */
    String openSingle(String rootName) {
        return either("{\"" + rootName + "\":", "");
    }

    String closeSingle() {
        return either("}", "");
    }

    /**
     * Returns the text that precedes an instance of {@code app}. {@code previous} is the application of the preceding instance, or empty
     * for the first one.
     */
    String separator(String previous, String app) {
        String comma = either(",", "");
        if (app.equals(previous)) {
            return comma;
        }
        return (previous.isEmpty() ? "" : closeApp() + comma)
                + (this == JSON
                        ? "{\"name\":" + TextNode.valueOf(app) + ",\"instance\":["
                        : "<application><name>" + EurekaXmlWriter.escape(app) + "</name>");
    }

    String closeApp() {
        return either("]}", "</application>");
    }

    String instance(EurekaListEntry listed) {
        return this == JSON ? listed.json().toString() : EurekaXmlWriter.instance(listed.json());
    }

    private String either(String json, String xml) {
        return this == JSON ? json : xml;
    }
}
