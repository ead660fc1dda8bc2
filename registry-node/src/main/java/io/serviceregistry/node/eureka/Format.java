package io.serviceregistry.node.eureka;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import java.util.Locale;

/**
 * The JSON and XML formats of Eureka responses, as the text fragments that surround the encoded instances. Application names and hash codes
 * need no escaping.
 */
enum Format {
    JSON,
    XML;

    /** Returns JSON if the {@code Accept} header mentions it, and otherwise XML, because Prometheus expects XML without requesting it. */
    static Format accepted(RequestHeaders headers) {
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
    String openSingle(String what) {
        return either("{\"" + what + "\":", "");
    }

    String closeSingle() {
        return either("}", "");
    }

    /**
     * Returns the text that precedes an instance of {@code app}. {@code previous} is the application of the preceding instance, or empty
     * for the first one.
     */
    String between(String previous, String app) {
        String comma = either(",", "");
        if (app.equals(previous)) {
            return comma;
        }
        return (previous.isEmpty() ? "" : closeApp() + comma)
                + either("{\"name\":\"" + app + "\",\"instance\":[", "<application><name>" + app + "</name>");
    }

    String closeApp() {
        return either("]}", "</application>");
    }

    String instance(Listed listed) {
        return this == JSON ? listed.json().toString() : XmlWriter.instance(listed.json());
    }

    private String either(String json, String xml) {
        return this == JSON ? json : xml;
    }
}
