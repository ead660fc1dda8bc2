package io.serviceregistry.node.http;

import com.linecorp.armeria.common.AggregatedHttpResponse;
import com.linecorp.armeria.common.HttpData;
import com.linecorp.armeria.common.HttpObject;
import com.linecorp.armeria.common.HttpRequest;
import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.logging.RequestLogProperty;
import com.linecorp.armeria.server.HttpService;
import com.linecorp.armeria.server.ServerBuilder;
import com.linecorp.armeria.server.ServiceRequestContext;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import io.serviceregistry.node.door.AnswerAllowance;
import io.serviceregistry.node.door.AnswerAllowance.Claim;
import io.serviceregistry.node.door.AnswerRoom;
import io.serviceregistry.node.door.Failures.Kind;
import io.serviceregistry.node.door.TooManyAnswersException;
import io.serviceregistry.node.door.UntakenBytes;
import java.util.ArrayList;
import java.util.List;

/**
 * Gives the answers of every path their places in the room or in the allowance of their connection, from when they are made until their
 * requests have ended.
 *
 * <p>Those with places are sent in parts, the next when the one before has gone out. The library takes a response for done once it has
 * handed on the last part, and cannot end it any more: as a whole, an answer that nobody takes would stay for as long as its connection.
 */
public final class PacedAnswers implements HttpRoutes {
    static final int PART_BYTES = 64 << 10;

    private static final AttributeKey<Boolean> STREAM = AttributeKey.valueOf(PacedAnswers.class, "STREAM");
    private static final AttributeKey<AnswerAllowance> ALLOWANCE =
            AttributeKey.valueOf(PacedAnswers.class, "ALLOWANCE");

    private final AnswerRoom room;

    /** Those of one server; other doors may share the room. */
    public PacedAnswers(AnswerRoom room) {
        this.room = room;
    }

    /** Says of a request, before its path returns, that it is answered by a stream which sends when its reader takes. */
    public static void stream(ServiceRequestContext ctx) {
        ctx.setAttr(STREAM, true);
    }

    @Override
    public void addTo(ServerBuilder server) {
        server.decorator(this::serve);
    }

    private HttpResponse serve(HttpService path, ServiceRequestContext ctx, HttpRequest request) throws Exception {
        HttpResponse made = path.serve(ctx, request);
        if (ctx.hasAttr(STREAM)) {
            return made;
        }
        HttpResponse sent = HttpResponse.of(made.aggregate().thenApply(whole -> paced(ctx, whole)));
        var unused = sent.whenComplete().exceptionally(gone -> {
            made.abort(gone); // what waits for something to happen need not wait any more
            return null;
        });
        return sent;
    }

    private HttpResponse paced(ServiceRequestContext ctx, AggregatedHttpResponse whole) {
        HttpData content = whole.content();
        if (content.length() <= AnswerAllowance.TINY_BYTES) {
            return whole.toHttpResponse();
        }
        Claim claim;
        try {
            claim = allowanceOf(ctx).claim(content.length(), AnswerRoom.SMALL_BYTES, room, () -> cut(ctx));
        } catch (TooManyAnswersException e) {
            // Of a write too: it may be done, and must not be called "not applied".
            return Problems.response(e, Kind.READ).toHttpResponse();
        }
        var unused = ctx.log().whenComplete().thenRun(claim::leave);
        if (!claim.isInRoom()) {
            return whole.toHttpResponse();
        }
        ctx.clearRequestTimeout(); // it has its time by its place
        return HttpResponse.of(parts(whole).toArray(HttpObject[]::new));
    }

    private static AnswerAllowance allowanceOf(ServiceRequestContext ctx) {
        Attribute<AnswerAllowance> allowance = connectionOf(ctx).attr(ALLOWANCE);
        if (allowance.get() == null) {
            allowance.setIfAbsent(new AnswerAllowance());
        }
        return allowance.get();
    }

    private static Channel connectionOf(ServiceRequestContext ctx) {
        return ctx.log().ensureAvailable(RequestLogProperty.SESSION).channel();
    }

    private static void cut(ServiceRequestContext ctx) {
        Channel connection = connectionOf(ctx);
        ctx.timeoutNow();
        UntakenBytes untaken = connection.pipeline().get(UntakenBytes.class);
        if (untaken != null) { // else it has just been closed
            var unused = untaken.reset();
        }
    }

    /** The last is one byte: what the library hands on last is what it cannot take back. */
    private static List<HttpObject> parts(AggregatedHttpResponse whole) {
        byte[] bytes = whole.content().array();
        List<HttpObject> parts = new ArrayList<>();
        parts.add(whole.headers().toBuilder().contentLength(bytes.length).build());
        int last = bytes.length - 1;
        for (int from = 0; from < last; from += PART_BYTES) {
            parts.add(HttpData.wrap(bytes, from, Math.min(PART_BYTES, last - from)));
        }
        parts.add(HttpData.wrap(bytes, last, 1));
        return parts;
    }
}
