package io.serviceregistry.node.net.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.util.AsciiString;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Capitalizes each word of the header names of an HTTP/1 response, as Consul does. HTTP ignores case, but nginx-upsync and many scripts
 * look for {@code X-Consul-Index} in exactly this spelling.
 */
final class HeaderCapitalization {
    private HeaderCapitalization() {}

    static void apply(HttpHeaders headers) {
        List<Map.Entry<CharSequence, CharSequence>> entries = new ArrayList<>(headers.size());
        headers.iteratorCharSequence().forEachRemaining(entries::add);
        headers.clear();
        entries.forEach(entry -> headers.add(capitalize(AsciiString.of(entry.getKey())), entry.getValue()));
    }

    private static AsciiString capitalize(AsciiString name) {
        // Scripts match these names in lower case, as the manual shows them. One that found no ETag would send its
        // write without a precondition.
        if (name.contentEquals("etag") || name.startsWith("x-registry-")) {
            return name;
        }
        byte[] letters = name.toByteArray();
        for (int i = 0; i < letters.length; i++) {
            if ((i == 0 || letters[i - 1] == '-') && letters[i] >= 'a' && letters[i] <= 'z') {
                letters[i] = (byte) (letters[i] - 'a' + 'A');
            }
        }
        return new AsciiString(letters, false);
    }
}
