package io.serviceregistry.cli.agent.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A status of HTTP and its body. */
record Answer(int status, ObjectNode body) {
    static Answer error(int status, String reason, @Nullable String message) {
        return new Answer(
                status,
                JsonNodeFactory.instance.objectNode().put("reason", reason).put("message", message));
    }

    CompletableFuture<Answer> now() {
        return CompletableFuture.completedFuture(this);
    }

    FullHttpResponse toResponse(boolean keepAlive) {
        byte[] bytes = (body + "\n").getBytes(StandardCharsets.UTF_8);
        FullHttpResponse response = new DefaultFullHttpResponse(
                HttpVersion.HTTP_1_1, HttpResponseStatus.valueOf(status), Unpooled.wrappedBuffer(bytes));
        response.headers()
                .set("Content-Type", "application/json")
                .setInt("Content-Length", bytes.length)
                .set("Cache-Control", "no-store")
                .set("X-Content-Type-Options", "nosniff")
                .set("Connection", keepAlive ? "keep-alive" : "close");
        if (response.status().equals(HttpResponseStatus.UNAUTHORIZED)) {
            response.headers().set("WWW-Authenticate", "Bearer");
        }
        return response;
    }
}
