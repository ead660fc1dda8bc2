package io.serviceregistry.node.consul;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.config.Quoted;
import io.serviceregistry.node.core.access.Need;
import java.util.concurrent.CompletableFuture;

/**
 * Serves Consul's KV, session and event endpoints if no bridge is configured: reads find nothing, and writes are rejected. Logs a warning,
 * because an application that kept its configuration in Consul would otherwise start with its defaults unnoticed.
 */
record EmptyKv(Catalogs catalogs, Queries queries, RateLimitedLog log) implements KvApi {
    /** Returns an empty result. A blocking query waits for its full timeout; otherwise the client would poll in a tight loop. */
    @Override
    public CompletableFuture<HttpResponse> read(Call call) {
        boolean ofKeys = call.route().equals("kv/");
        if (ofKeys && call.name().isEmpty() && !call.has("recurse") && !call.has("keys")) {
            throw Refusal.invalid("Missing key name");
        }
        boolean missing = ofKeys && !(call.name().isEmpty() && call.has("keys"));
        return queries.await(call, Topic.NOTHING, Need.ANY_GRANT).thenApply(seen -> {
            warn(call, "found nothing");
            ResponseHeadersBuilder headers =
                    queries.headers(missing ? HttpStatus.NOT_FOUND : HttpStatus.OK, call, Topic.NOTHING, seen, 1);
            // Spring Cloud Consul fails on a 404 that has a body.
            return missing
                    ? HttpResponse.of(headers.build())
                    : HttpResponse.of(headers.contentType(MediaType.JSON).build(), HttpData.ofUtf8("[]"));
        });
    }

    @Override
    public CompletableFuture<HttpResponse> write(Call call) {
        return catalogs.read(call.caller(), Catalogs.LOCAL, Need.ANY_GRANT).thenApply(seen -> {
            warn(call, "was rejected");
            throw Refusal.invalid(Quoted.of("/v1/" + call.route() + call.name())
                    + " is not supported: this registry has no KV store, sessions or events without consul.bridge");
        });
    }

    private void warn(Call call, String outcome) {
        log.warn(("%s %s from %s %s: this registry has no KV store, sessions or events."
                        + " Set consul.bridge to forward such requests to Consul, or move the data elsewhere")
                .formatted(
                        call.request().method(),
                        Quoted.of("/v1/" + call.route() + call.name()),
                        call.caller().address(),
                        outcome));
    }
}
