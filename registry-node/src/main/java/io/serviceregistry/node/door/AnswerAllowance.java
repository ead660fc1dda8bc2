package io.serviceregistry.node.door;

import io.serviceregistry.node.door.AnswerRoom.Place;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * What one connection may have of small answers under way without places in the {@link AnswerRoom}. Thread-safe, and without a lock.
 *
 * <p>Small answers cannot all go without a place: a caller who keeps his windows shut has a thousand calls on each connection, and so 64 MiB.
 * Nor can they all have one: they would share the lock of the room, and be refused while others have filled it. So each connection has an
 * allowance of its own, and only what exceeds it needs places. An answer within the allowance is not cut.
 */
public final class AnswerAllowance {
    /**
     * An answer up to here is not counted at all, and so never refused: ordinary lookups, renewals and errors. The thousand calls of a
     * connection make a mebibyte of them.
     */
    public static final int TINY_BYTES = 1 << 10;

    /** Sixteen of the largest small answers at once, or the news of 100,000 leases at 9 bytes each. */
    static final int MAX_BYTES = 1 << 20;

    private final AtomicInteger used = new AtomicInteger();

    /** What one answer has: a part of the allowance, or a place in the room. */
    public final class Claim {
        private final AtomicInteger allowed;
        private final @Nullable Place place;

        private Claim(int allowed, @Nullable Place place) {
            this.allowed = new AtomicInteger(allowed);
            this.place = place;
        }

        /** Whether others may wait for what it has. */
        public boolean isInRoom() {
            return place != null;
        }

        /** The answer is gone, whether it was taken or not; may be told more than once. */
        public void leave() {
            if (place != null) {
                place.leave();
            } else {
                used.addAndGet(-allowed.getAndSet(0));
            }
        }
    }

    /**
     * Counts an answer that is about to be sent.
     *
     * @param smallBytes a larger answer needs a place in any case
     * @param cut ends its call, should it get a place; must not block
     * @throws TooManyAnswersException when it needs a place, and there is none
     */
    public Claim claim(int bytes, int smallBytes, AnswerRoom room, Runnable cut) {
        return bytes <= smallBytes && use(bytes) ? new Claim(bytes, null) : new Claim(0, room.take(bytes, cut));
    }

    private boolean use(int bytes) {
        for (int before = used.get(); before + bytes <= MAX_BYTES; before = used.get()) {
            if (used.compareAndSet(before, before + bytes)) {
                return true;
            }
        }
        return false;
    }
}
