package io.serviceregistry.node.protocol.rest;

import com.google.protobuf.Message;
import com.linecorp.armeria.common.AggregatedHttpRequest;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.QueryParams;
import com.linecorp.armeria.common.util.TimeoutMode;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.common.ApiErrors.CallKind;
import io.serviceregistry.node.protocol.common.ApiMethodInvoker;
import io.serviceregistry.node.protocol.http.HttpCallerResolver;
import io.serviceregistry.node.protocol.http.MemoryLimitedResponses;
import io.serviceregistry.node.protocol.http.ProblemMapper;
import io.serviceregistry.node.protocol.http.RequestMetricsDecorator;
import io.serviceregistry.proto.v1.ResumePoint;
import io.serviceregistry.proto.v1.WatchRequest;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Serves watches by long polling: each request opens a watch and closes it after the first complete update. */
final class LongPollWatchHandler implements HttpService {
    static final String AFTER = "after";
    static final String CLUSTER_ID = "cluster_id";
    static final String FOUNDING_ID = "founding_id";
    static final String WAIT = "wait";

    private static final Pattern TIME = Pattern.compile("(\\d{1,6})(ms|s)");
    private static final Duration MAX_WAIT = Duration.ofSeconds(60);

    /** Longest actual wait of a poll. It is below the usual server timeouts of HAProxy (50 s), nginx and load balancers (60 s). */
    private static final Duration WAIT_CAP = Duration.ofSeconds(45);

    private static final String DEFAULT_WAIT = "30s";

    /** Time allowed for the watch to start, which may require a quorum. */
    private static final Duration START_TIMEOUT = Duration.ofSeconds(15);

    private final RestBinding binding;
    private final RestRequestReader reader;
    private final ApiMethodInvoker calls;
    private final ResponseJsonPrinter printer;
    private final String clusterId;

    LongPollWatchHandler(RestBinding binding, ApiMethodInvoker calls, ResponseJsonPrinter printer, String clusterId) {
        this.binding = binding;
        this.reader = new RestRequestReader(binding);
        this.calls = calls;
        this.printer = printer;
        this.clusterId = clusterId;
    }

    @Override
    public HttpResponse serve(ServiceRequestContext ctx, HttpRequest request) {
        return HttpResponse.of(request.aggregate().thenApply(whole -> open(ctx, whole)));
    }

    private HttpResponse open(ServiceRequestContext ctx, AggregatedHttpRequest request) {
        Message message;
        Duration wait;
        try {
            reader.requireNoBody(request);
            QueryParams query = reader.query(ctx);
            wait = parseWait(singleValue(query, WAIT, DEFAULT_WAIT));
            message = message(ctx, query);
        } catch (FieldValidationException e) {
            return ProblemMapper.response(e, CallKind.READ).toHttpResponse();
        }
        RequestMetricsDecorator.markLongLived(ctx);
        ctx.setRequestTimeout(TimeoutMode.SET_FROM_NOW, START_TIMEOUT.plus(wait));
        LongPollResponse poll = new LongPollResponse(ctx, printer, new ResumePointTracker((WatchRequest) message));
        poll.start(calls.open(
                HttpCallerResolver.of(ctx), MemoryLimitedResponses.reservation(ctx), binding.method(), message, poll));
        var timeout = ctx.eventLoop().schedule(poll::onWaitElapsed, wait.toMillis(), TimeUnit.MILLISECONDS);
        var unused = poll.response().whenComplete().handle((done, failure) -> timeout.cancel(false));
        return poll.response();
    }

    private Message message(ServiceRequestContext ctx, QueryParams query) {
        Message.Builder message = calls.newRequest(binding.method());
        reader.read(ctx.rawPath(), query, message);
        String after = singleValue(query, AFTER, "");
        String cluster = singleValue(query, CLUSTER_ID, clusterId);
        String founding = singleValue(query, FOUNDING_ID, "0");
        if (after.isEmpty()) {
            return message.build();
        }
        return ((WatchRequest.Builder) message)
                .setResume(ResumePoint.newBuilder()
                        .setClusterId(cluster)
                        .setFoundingId(number(FOUNDING_ID, founding))
                        .setRevision(number(AFTER, after)))
                .build();
    }

    private static long number(String name, String text) {
        var uint64 = ResumePoint.getDescriptor().findFieldByNumber(ResumePoint.REVISION_FIELD_NUMBER);
        return (long) FieldValueParser.parse(uint64, name, text);
    }

    private static String singleValue(QueryParams query, String name, String defaultValue) {
        List<String> values = query.getAll(name);
        if (values.size() > 1) {
            throw FieldValidationException.describing(name, values.size() + " of them", "at most one");
        }
        return values.isEmpty() ? defaultValue : values.get(0);
    }

    /** Parses the {@code parseWait} parameter, and caps it at 45 s. */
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
