package io.serviceregistry.node.protocol.http;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URLEncoder;
import java.util.List;

/** Valid keys whose characters have a meaning in a URL. */
public final class AwkwardKeys {
    public static final List<String> ALL = List.of(
            "a/../b",
            "..",
            ".",
            "./a/.",
            "a\\..\\b\\.",
            "zürich/€😀",
            "\uFFFD",
            "%FF",
            "100%",
            " a+b ",
            "a;b=c&d",
            "a?b#c",
            "a/");

    private AwkwardKeys() {}

    public static String encode(String key) {
        return URLEncoder.encode(key, UTF_8).replace("+", "%20");
    }
}
