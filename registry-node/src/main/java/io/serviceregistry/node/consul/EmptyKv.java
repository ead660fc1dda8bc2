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
 * Without a bridge, reads are answered as by a Consul that has no keys, sessions or events, and writes are rejected. An application
 * that kept its configuration in Consul then starts with its defaults and reports nothing, so the node logs a warning.
 */
record EmptyKv(Catalogs catalogs, Queries queries, RateLimitedLog log) implements KvApi {
    /** A blocking query waits its full time; otherwise its client would repeat it without a pause. */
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
                    + " is not served: this registry has no KV store, sessions or events without consul.bridge");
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
