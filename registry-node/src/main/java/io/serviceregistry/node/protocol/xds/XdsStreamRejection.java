package io.serviceregistry.node.protocol.xds;

import static io.serviceregistry.node.protocol.xds.XdsMessageWriter.message;

import com.google.protobuf.ByteString;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.protocol.common.BidiStreamMethod;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Rejects a stream, without leaving timers behind in gRPC for Node.js. That library reports a resource as missing 15 s after it asked for it,
 * unless the same stream delivers it, and does so even if another node has delivered it meanwhile. An invalid resource stops the timer, and
 * leaves the client's cache as it is. Its methods must be called by one thread at a time.
 */
public final class XdsStreamRejection implements BidiStreamMethod.Listener {
    /** Bounds the responses to a caller that may be anonymous. A client needs a second one for names that it adds during the first. */
    private static final int MAX_RESPONSES = 3;

    /** Bounds the memory of a node that waits for its cluster, and has no response memory limit. Further streams are closed at once. */
    private static final int MAX_UNCOUNTED_STREAMS = 100;

    private final BidiStreamMethod.Call call;
    private final Throwable cause;
    private final Runnable onClose;
    private int requests;
    private int responses;
    private int answeredNames;
    private boolean closed;

    XdsStreamRejection(BidiStreamMethod.Call call, Throwable cause, Runnable onClose) {
        this.onClose = onClose;
        this.call = call;
        this.cause = cause;
    }

    /** Returns the xDS method of a node that cannot serve at all. */
    public static Function<BidiStreamMethod.Call, BidiStreamMethod.Listener> ofEveryStream(
            Supplier<? extends Throwable> cause) {
        AtomicInteger open = new AtomicInteger();
        return call -> {
            XdsStreamRejection rejection = new XdsStreamRejection(call, cause.get(), open::decrementAndGet);
            if (open.incrementAndGet() > MAX_UNCOUNTED_STREAMS) {
                rejection.close();
            } else {
                call.requestNext();
            }
            return rejection;
        };
    }

    /** Returns an endpoint list that stops the timer of its name. It is invalid, because its group has no locality. */
    static XdsResource invalidEndpoints(String name) {
        return XdsResource.of(
                XdsResourceType.ENDPOINTS,
                message().add(XdsField.ASSIGNMENT_CLUSTER, name).add(XdsField.ASSIGNMENT_GROUPS, message()));
    }

    @Override
    public void onRequest(ByteString encoded) {
        try {
            XdsMessageReader request = new XdsMessageReader(encoded);
            if (requests > 0
                    || XdsClientInfo.Library.of(request.message(XdsField.REQUEST_NODE))
                            == XdsClientInfo.Library.GRPC_NODE_JS) {
                answer(XdsRequest.parse(request));
            } else {
                close();
            }
        } catch (FieldValidationException e) {
            close();
        }
    }

    /** Answers a request of gRPC for Node.js, and closes the stream once the client has seen a listener for each of its names. */
    void answer(XdsRequest request) {
        boolean listeners = request.type() == XdsResourceType.LISTENER;
        if (closed || ++requests > XdsRequest.MAX_NAMES) {
            close();
        } else if (responses > 0 && !(listeners && request.nonce().equals(Integer.toString(responses)))) {
            call.requestNext();
        } else if (listeners && request.names().size() > answeredNames && responses < MAX_RESPONSES && call.isReady()) {
            XdsResponse response = new XdsResponse(request.type(), 0);
            request.names()
                    .forEach(name -> response.add(
                            XdsResource.of(request.type(), message().add(XdsField.LISTENER_NAME, name)), 0));
            answeredNames = request.names().size();
            call.send(response.encode(Integer.toString(++responses)));
            call.requestNext();
        } else {
            close();
        }
    }

    @Override
    public void onReady() {}

    @Override
    public void onHalfClose() {
        close();
    }

    @Override
    public void onClose() {
        closed = true;
        onClose.run();
    }

    private void close() {
        if (!closed) {
            closed = true;
            call.close(cause);
        }
    }
}
