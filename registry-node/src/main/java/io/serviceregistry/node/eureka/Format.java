package io.serviceregistry.node.eureka;

import com.linecorp.armeria.common.HttpHeaderNames;
import com.linecorp.armeria.common.RequestHeaders;
import java.util.Locale;

/** The two forms of answers, as the texts between which instances stand. Names of applications and hashes need no escapes. */
enum Format {
    JSON,
    XML;

    /** XML unless JSON is named: Prometheus names nothing. */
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

    /** Before an application or instance that is the whole answer. */
    String openSingle(String what) {
        return either("{\"" + what + "\":", "");
    }

    String closeSingle() {
        return either("}", "");
    }

    /** What leads to an instance of an application from one of the previous, which is empty at the beginning. */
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
