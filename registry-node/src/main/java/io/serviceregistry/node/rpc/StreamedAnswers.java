package io.serviceregistry.node.rpc;

import com.google.protobuf.MessageLite;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.ServerCall;
import io.serviceregistry.node.door.AnswerRoom;
import io.serviceregistry.node.door.AnswerRoom.Place;
import io.serviceregistry.node.door.TooManyAnswersException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A stream in which the caller asks again and again: renewals, and reflection. He chooses the size of the answers, and can leave them
 * untaken on each of his streams. So what was sent since the stream was last ready has places in the room, once it is more than a small
 * answer; a stream that finds none is cut. Thread-safe.
 */
final class StreamedAnswers<Q, R> extends SimpleForwardingServerCall<Q, R> {
    /**
     * A stream is ready while fewer bytes wait; 64 ordinary answers to renewals are fewer. gRPC's 32 KiB would be thousands of the smallest
     * answers, each with a buffer and a promise of its own.
     */
    private static final int READY_BYTES = 4 << 10;

    private final AnswerRoom room;
    private final Runnable cut;
    private final List<Place> places = new ArrayList<>();
    private long untaken;
    private long placed;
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
                end().forEach(Place::leave);
                super.onComplete();
            }

            /** The answers are there until the reset has left. */
            @Override
            public void onCancel() {
                List<Place> held = end();
                if (!held.isEmpty()) {
                    Objects.requireNonNull(getAttributes().get(ClientConnections.UNTAKEN))
                            .reset()
                            .addListener(done -> held.forEach(Place::leave));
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
        untaken += ((MessageLite) message).getSerializedSize();
        if (untaken > AnswerRoom.SMALL_BYTES) {
            try {
                places.add(room.take(untaken - placed, cut));
                placed = untaken;
            } catch (TooManyAnswersException e) {
                over = true; // an error would wait behind the answers before it
                cut.run();
                return;
            }
        }
        super.sendMessage(message);
    }

    private synchronized void leaveIfTaken() {
        if (!over && isReady()) {
            places.forEach(Place::leave);
            places.clear();
            untaken = 0;
            placed = 0;
        }
    }

    private synchronized List<Place> end() {
        over = true;
        return List.copyOf(places);
    }
}
