package io.serviceregistry.node.eureka;

import com.fasterxml.jackson.databind.JsonNode;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpData;
import io.serviceregistry.node.http.BodyText;
import io.serviceregistry.node.http.RequestJson;
import io.serviceregistry.node.service.InvalidFieldException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;

/** The body of a request, told by what it begins with: JSON or XML, plain or gzipped. */
final class Bodies {
    private Bodies() {}

    /** As JSON; throws {@link InvalidFieldException}. {@code maxBytes} holds for what is unpacked. */
    static JsonNode read(AggregatedHttpRequest request, int maxBytes) {
        byte[] bytes = unpacked(request.content().array(), maxBytes);
        String text = BodyText.of(request.contentType(), bytes).stripLeading();
        return text.startsWith("<")
                ? XmlReader.read(text)
                : RequestJson.read(AggregatedHttpRequest.of(request.headers(), HttpData.wrap(bytes)));
    }

    private static byte[] unpacked(byte[] body, int maxBytes) {
        if (body.length < 2 || body[0] != 0x1F || body[1] != (byte) 0x8B) {
            return body;
        }
        String rule = "gzip of at most " + maxBytes + " bytes";
        try (InputStream gzip = new GZIPInputStream(new ByteArrayInputStream(body))) {
            byte[] bytes = gzip.readNBytes(maxBytes + 1);
            if (bytes.length > maxBytes) {
                throw InvalidFieldException.noting("body", "more than that", rule);
            }
            return bytes;
        } catch (IOException | StackOverflowError e) { // Java 17 recurses for each empty member of the file
            throw InvalidFieldException.noting("body", "cannot be unpacked", rule);
        }
    }
}
