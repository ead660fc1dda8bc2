package io.serviceregistry.cli.agent.api;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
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
}
