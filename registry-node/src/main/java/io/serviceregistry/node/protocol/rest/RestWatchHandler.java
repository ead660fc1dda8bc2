package io.serviceregistry.node.protocol.rest;

import com.fasterxml.jackson.databind.node.MissingNode;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.consumer.ConsumerProtocol;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.MemoryLimitedRequests;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.RequestMetricsDecorator;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchRequest;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves the watches of one REST binding, by long polling or as server-sent events. */
record RestWatchHandler(
        RestBinding binding, RestRequestReader reader, ApiMethodInvoker calls, ResponseJsonPrinter printer) {

    static final String AFTER = "after";
    static final String CLUSTER_ID = "cluster_id";
    static final String FOUNDING_ID = "founding_id";
    static final String RESUME_TAG = "resume_tag";
    static final String WAIT = "wait";

    private static final Pattern TIME = Pattern.compile("(\\d{1,6})(ms|s)");
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    /** Longest actual wait of a poll. It is below the usual server timeouts of HAProxy (50 s), nginx and load balancers (60 s). */
    private static final Duration WAIT_CAP = Duration.ofSeconds(45);

    private static final String DEFAULT_WAIT = "30s";

    /** Time allowed for the watch to start, which may require a quorum. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(15);

    /** Serves a stream of server-sent events. {@code jitter} is the client's position in the interval over which reconnects are spread. */
    HttpResponse stream(ServiceRequestContext ctx, HttpRequest request, double jitter) {
        return serve(request, () -> {
            WatchRequest.Builder watch = read(ctx, reader.query(ctx));
            String last = request.headers().get(SseReconnectPolicy.LAST_EVENT_ID, "");
            if (!last.isEmpty()) {
                // Last-Event-ID is newer than a resume point in the URL.
                watch.setResume(ResumePointTracker.parse(SseReconnectPolicy.LAST_EVENT_ID, last));
            }
            ctx.clearRequestTimeout(); // the stream ends when the client disconnects or stops reading
            SseReconnectPolicy reconnect = SseReconnectPolicy.of(request.headers(), jitter);
            ResumePointTracker ids = new ResumePointTracker(watch.build());
            return start(ctx, ConsumerProtocol.SSE, watch, new SseWatchResponse(ctx, printer, ids, reconnect));
        });
    }

    /** Serves a long poll, which opens a watch and closes it after the first complete update. */
    HttpResponse poll(ServiceRequestContext ctx, HttpRequest request, String clusterId) {
        return serve(request, () -> {
            QueryParams query = reader.query(ctx);
            Duration wait = parseWait(RestRequestReader.singleValue(query, WAIT, DEFAULT_WAIT));
            WatchRequest.Builder watch = read(ctx, query);
            String after = RestRequestReader.singleValue(query, AFTER, "");
            String cluster = RestRequestReader.singleValue(query, CLUSTER_ID, binding.isFederated() ? "" : clusterId);
            String founding = RestRequestReader.singleValue(query, FOUNDING_ID, "0");
            String tag = RestRequestReader.singleValue(query, RESUME_TAG, "0");
            if (!after.isEmpty()) {
                if (binding.isFederated() && cluster.isEmpty()) {
                    throw FieldValidationException.describing(
                            CLUSTER_ID, "absent", "the cluster_id of the response that had this revision");
                }
                watch.setResume(ResumePoint.newBuilder()
                        .setClusterId(cluster)
                        .setFoundingId(number(FOUNDING_ID, founding))
                        .setResumeTag(number(RESUME_TAG, tag))
                        .setRevision(number(AFTER, after)));
            }
            ctx.setRequestTimeout(TimeoutMode.SET_FROM_NOW, START_TIMEOUT.plus(wait));
            LongPollResponse poll = new LongPollResponse(ctx, printer, new ResumePointTracker(watch.build()));
            HttpResponse response = start(ctx, ConsumerProtocol.REST, watch, poll);
            var timeout = ctx.eventLoop().schedule(poll::onWaitElapsed, wait.toMillis(), TimeUnit.MILLISECONDS);
            var unused = response.whenComplete().handle((done, failure) -> timeout.cancel(false));
            return response;
        });
    }

    private HttpResponse serve(HttpRequest request, Supplier<HttpResponse> open) {
        return HttpResponse.of(MemoryLimitedRequests.aggregate(request).thenApply(whole -> {
            try {
                reader.requireNoBody(whole);
                return open.get();
            } catch (FieldValidationException e) {
                return ProblemMapper.httpResponse(e, CallKind.READ);
            }
        }));
    }

    private WatchRequest.Builder read(ServiceRequestContext ctx, QueryParams query) {
        WatchRequest.Builder watch = WatchRequest.newBuilder();
        reader.read(ctx.rawPath(), query, MissingNode.getInstance(), watch);
        return watch;
    }

    private HttpResponse start(
            ServiceRequestContext ctx,
            ConsumerProtocol protocol,
            WatchRequest.Builder watch,
            StreamedWatchResponse out) {
        RequestMetricsDecorator.markLongLived(ctx);
        var reservation = MemoryLimitedResponses.reservation(ctx);
        out.start(calls.open(HttpCallerResolver.of(ctx, protocol), reservation, binding.method(), watch.build(), out));
        return out.response();
    }

    private static long number(String name, String text) {
        var uint64 = ResumePoint.getDescriptor().findFieldByNumber(ResumePoint.REVISION_FIELD_NUMBER);
        return (long) FieldValueParser.parse(uint64, name, text);
    }

    /** Parses the {@code wait} parameter, and caps it at 45 s. */
    static Duration parseWait(String text) {
        Matcher time = TIME.matcher(text);
        if (time.matches()) {
            long count = Long.parseLong(time.group(1));
            Duration wait = time.group(2).equals("s") ? Duration.ofSeconds(count) : Duration.ofMillis(count);
            if (wait.compareTo(MAX_WAIT) <= 0) {
                return wait.compareTo(WAIT_CAP) < 0 ? wait : WAIT_CAP;
            }
        }
        throw new FieldValidationException(WAIT, text, "0s..60s, such as 30s or 500ms");
    }
}
