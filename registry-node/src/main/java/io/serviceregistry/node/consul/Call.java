package io.serviceregistry.node.consul;

import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpMethod;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.http.ObservedRequests;
import io.serviceregistry.node.http.RequestJson;
import io.serviceregistry.node.service.Caller;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * A request of a Consul client.
 *
 * @param node whose agent the caller believes he talks to
 * @param name what the path names after its route, decoded; may be empty
 */
record Call(
        ServiceRequestContext context,
        AggregatedHttpRequest request,
        QueryParams query,
        Caller caller,
        Document.Node node,
        String route,
        String name) {
    /** As much as the origin of an instance can hold. A registration may wait for a leader with it. */
    private static final int MAX_BODY_BYTES = 64 << 10;

    Call {
        // The limit of a value in KV is Consul's to enforce.
        boolean storesValues = request.method() == HttpMethod.PUT && (route.equals("kv/") || route.equals("txn"));
        if (!storesValues && request.content().length() > MAX_BODY_BYTES) {
            throw new Refusal(413, "Request body too large, max size: " + MAX_BODY_BYTES + " bytes");
        }
    }

    boolean has(String parameter) {
        return query.contains(parameter);
    }

    /** Empty when it is absent. */
    String parameter(String parameter) {
        return query.get(parameter, "");
    }

    List<String> parameters(String parameter) {
        return query.getAll(parameter).stream()
                .filter(value -> !value.isEmpty())
                .distinct()
                .toList();
    }

    /** True also without a value. */
    boolean flag(String parameter) {
        return switch (parameter(parameter).toLowerCase(Locale.ROOT)) {
            case "" -> has(parameter);
            case "1", "t", "true" -> true;
            case "0", "f", "false" -> false;
            default -> throw Refusal.invalid("Invalid value for ?" + parameter);
        };
    }

    /** Whatever its content type says. */
    Fields body() {
        return new Fields("body", RequestJson.read(request));
    }

    /** Completes a wait after some time, or fails it as soon as the caller goes. */
    CompletableFuture<Void> endAfter(long millis, CompletableFuture<Void> wait) {
        var unused = context.log().whenComplete().thenRun(() -> wait.complete(null));
        return timed(millis, wait);
    }

    /** A short one, which leaves nothing behind; fails when the caller has gone. */
    CompletableFuture<Void> pause(long millis) {
        return timed(millis, new CompletableFuture<>());
    }

    /** Gives the request time to wait for something outside this node. */
    void extendTimeout(long millis) {
        ObservedRequests.openEnded(context);
        context.setRequestTimeout(
                TimeoutMode.SET_FROM_NOW, caller.budget().multipliedBy(3).plusMillis(millis));
    }

    private CompletableFuture<Void> timed(long millis, CompletableFuture<Void> wait) {
        extendTimeout(millis);
        ScheduledExecutorService loop = context.eventLoop();
        var timer = loop.schedule(() -> wait.complete(null), millis, TimeUnit.MILLISECONDS);
        var unused = wait.whenComplete((done, failure) -> timer.cancel(false));
        return wait.thenRunAsync(
                () -> {
                    if (context.log().isComplete()) {
                        throw new Refusal(499, "The caller has gone");
                    }
                },
                loop);
    }
}
