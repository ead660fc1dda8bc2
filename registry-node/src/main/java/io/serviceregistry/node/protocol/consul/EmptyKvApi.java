package io.serviceregistry.node.protocol.consul;

import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.MediaType;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.config.value.MessageEscaper;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.protocol.common.RateLimitedLog;
import io.serviceregistry.node.protocol.consul.catalog.BlockingQueryTopic;
import io.serviceregistry.node.protocol.consul.catalog.ConsulCatalogCache;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.concurrent.CompletableFuture;

/**
 * Serves Consul's KV, session and event endpoints if neither the store nor a bridge is enabled: reads find nothing, and writes are rejected. Logs a warning,
 * because an application that kept its configuration in Consul would otherwise start with its defaults unnoticed.
 */
record EmptyKvApi(ConsulCatalogCache catalogs, ConsulBlockingQueries queries, RateLimitedLog log)
        implements ConsulKvApi {
    /** Returns an empty result. A blocking query waits for its full timeout; otherwise the client would poll in a tight loop. */
    @Override
    public CompletableFuture<HttpResponse> read(ConsulRequest call) {
        boolean ofKeys = call.route().equals("kv/");
        if (ofKeys && call.name().isEmpty() && !call.has("recurse") && !call.has("keys")) {
            throw ConsulApiException.invalid("Missing key name");
        }
        boolean missing = ofKeys && !(call.name().isEmpty() && call.has("keys"));
        return queries.await(call, BlockingQueryTopic.NOTHING, RequiredPermission.ANY_GRANT)
                .thenApply(authorized -> {
                    warn(call, "found nothing");
                    ResponseHeadersBuilder headers = queries.headers(
                            missing ? HttpStatus.NOT_FOUND : HttpStatus.OK,
                            call,
                            BlockingQueryTopic.NOTHING,
                            authorized,
                            1);
                    // Spring Cloud Consul fails on a 404 that has a body.
                    return missing
                            ? HttpResponse.of(headers.build())
                            : HttpResponse.of(
                                    headers.contentType(MediaType.JSON).build(), HttpData.ofUtf8("[]"));
                });
    }

    @Override
    public CompletableFuture<HttpResponse> write(ConsulRequest call) {
        return catalogs.read(call.caller(), ReadConsistencyParameters.LOCAL, RequiredPermission.ANY_GRANT)
                .thenApply(authorized -> {
                    warn(call, "was rejected");
                    throw ConsulApiException.invalid(
                            MessageEscaper.quote("/v1/" + call.route() + call.name())
                                    + " is not supported: this registry has no KV store, sessions or events without kv.enabled or consul.bridge");
                });
    }

    private void warn(ConsulRequest call, String outcome) {
        log.warn(("%s %s from %s %s: this registry has no KV store, sessions or events."
                        + " Set kv.enabled to store them here, or consul.bridge to forward such requests to Consul")
                .formatted(
                        call.request().method(),
                        MessageEscaper.quote("/v1/" + call.route() + call.name()),
                        call.caller().address(),
                        outcome));
    }
}
