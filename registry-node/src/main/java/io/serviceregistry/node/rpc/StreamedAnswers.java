package io.serviceregistry.node.rpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import io.serviceregistry.node.door.AnswerAllowance;
import io.serviceregistry.node.door.AnswerAllowance.Claim;
import io.serviceregistry.node.door.AnswerRoom;
import io.serviceregistry.node.door.TooManyAnswersException;
import java.util.ArrayList;
import java.util.List;

/**
 * A stream in which the caller asks again and again: renewals, and reflection. He chooses the size of the answers, and can leave them
 * untaken on each of his streams. So each answer counts like that of a single call, in the allowance of the connection or in the room,
 * until the stream is ready again; a stream whose answer fits into neither is cut. A tiny answer to a ready stream does not count, so a
 * stream has at most {@link #READY_BYTES} and one tiny answer that count nowhere.
 *
 * <p>Thread-safe. Its lock comes after that of the service and before that of the room. The room cuts other calls while this lock is held;
 * a cut only hands a reset to the thread of a connection, and takes the lock of no stream.
 */
final class StreamedAnswers<Q, R> extends SimpleForwardingServerCall<Q, R> {
    /**
     * A stream is ready while fewer bytes wait; 64 ordinary answers to renewals are fewer. gRPC's 32 KiB would be thousands of the smallest
     * answers, each with a buffer and a promise of its own.
     */
    private static final int READY_BYTES = 4 << 10;

    /**
     * Up to here an answer may use the allowance: one that names each of the 10,000 leases of its request, as after an outage. Its holder
     * must hear of them also while others have filled the room, and a reset would take the renewals of all his leases with it.
     */
    private static final int SMALL_BYTES = 128 << 10;

    private final AnswerRoom room;
    private final Runnable cut;
    private final List<Claim> claims = new ArrayList<>();
    private boolean over;

    StreamedAnswers(ServerCall<Q, R> call, AnswerRoom room, Runnable cut) {
        super(call);
        this.room = room;
        this.cut = cut;
        call.setOnReadyThreshold(READY_BYTES);
    }

    /** The listener of this call, through which it hears that answers have left. */
    Listener<Q> around(Listener<Q> listener) {
        return new SimpleForwardingServerCallListener<>(listener) {
            @Override
            public void onReady() {
                leaveIfTaken();
                super.onReady();
            }

            @Override
            public void onComplete() {
                end().forEach(Claim::leave);
                super.onComplete();
            }

            /** The answers are there until the reset has left. */
            @Override
            public void onCancel() {
                List<Claim> held = end();
                if (!held.isEmpty()) {
                    RoomForAnswers.leaveWithReset(StreamedAnswers.this, held);
                }
                super.onCancel();
            }
        };
    }

    @Override
    public synchronized void sendMessage(R message) {
        if (over) {
            return;
        }
        leaveIfTaken();
        int bytes = ((MessageLite) message).getSerializedSize();
        if (bytes > AnswerAllowance.TINY_BYTES || !isReady()) {
            try {
                claims.add(RoomForAnswers.allowanceOf(this).claim(bytes, SMALL_BYTES, room, cut));
            } catch (TooManyAnswersException e) {
                over = true; // an error would wait behind the answers before it
                cut.run();
                return;
            }
        }
        super.sendMessage(message);
        leaveIfTaken(); // a stream that stays ready is not told so again
    }

    private synchronized void leaveIfTaken() {
        if (!over && !claims.isEmpty() && isReady()) {
            claims.forEach(Claim::leave);
            claims.clear();
        }
    }

    private synchronized List<Claim> end() {
        over = true;
        return List.copyOf(claims);
    }
}
