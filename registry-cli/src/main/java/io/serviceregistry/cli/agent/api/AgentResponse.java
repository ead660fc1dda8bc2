package io.serviceregistry.cli.agent.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A response of the agent's API: an HTTP status and a JSON body.
 *
 * @param instances the encoded JSON of the body's last field, {@code instances}, shared by all responses for the same snapshot; null if the
 *     body has no such field
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record AgentResponse(int status, ObjectNode body, byte @Nullable [] instances) {
    AgentResponse(int status, ObjectNode body) {
        this(status, body, null);
    }

    static AgentResponse error(int status, String reason, @Nullable String message) {
        return new AgentResponse(
                status,
                JsonNodeFactory.instance.objectNode().put("reason", reason).put("message", message));
    }

    /** Returns the encoded body as several arrays, so that the shared instances are not copied. */
    private List<byte[]> parts() {
        String json = body.toString();
        return instances == null
                ? List.of((json + '\n').getBytes(UTF_8))
                : List.of(
                        (json.substring(0, json.length() - 1) + ",\"instances\":").getBytes(UTF_8),
                        instances,
                        "}\n".getBytes(UTF_8));
    }

    CompletableFuture<AgentResponse> asFuture() {
        return CompletableFuture.completedFuture(this);
    }

    FullHttpResponse toHttpResponse(boolean keepAlive) {
        ByteBuf content = Unpooled.wrappedBuffer(parts().toArray(byte[][]::new));
        FullHttpResponse response =
                new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), content);
        response.headers()
                .set("Content-Type", "application/json")
                .setInt("Content-Length", content.readableBytes())
                .set("Cache-Control", "no-store")
                .set("X-Content-Type-Options", "nosniff")
                .set("Connection", keepAlive ? "keep-alive" : "close");
        if (response.status().equals(HttpResponseStatus.UNAUTHORIZED)) {
            response.headers().set("WWW-Authenticate", "Bearer");
        }
        return response;
    }
}
