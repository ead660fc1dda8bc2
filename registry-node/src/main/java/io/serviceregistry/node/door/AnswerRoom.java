package io.serviceregistry.node.door;

import io.serviceregistry.node.time.Clock;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Room for answers that are made and not yet taken: what readers who are slow, or do not read at all, cost a node at most, whichever door
 * they use. Thread-safe.
 *
 * <p>An answer has its place until its call has ended. Who has not taken it by then is cut after {@link #PATIENCE}, and as soon as another
 * answer needs the room after {@link #SHARE}. Only when all who hold the room are quicker than that, the new one is refused. One that is
 * larger than the whole room goes when it is the only one.
 *
 * <p>Whoever is cut gives way at once, but his answer is there until his call has ended, which takes seconds when he has frozen. What is so
 * on its way out has as much room again; when that is full, new answers are refused.
 *
 * <p>Watches and backups send when their readers take, and have places only once they are given up. Answers to the requests of a stream have places
 * until they are taken.
 */
public final class AnswerRoom {
    /** Up to here an answer needs no place while it fits into the {@link AnswerAllowance} of its connection. */
    public static final int SMALL_BYTES = 64 << 10;

    /** Enough for 100 MB over a slow line. */
    static final Duration PATIENCE = Duration.ofSeconds(60);

    static final Duration SHARE = Duration.ofSeconds(5);

    private static final Logger LOG = LoggerFactory.getLogger(AnswerRoom.class);

    private final long maxBytes;
    private final Clock clock;
    /** Of those who have time, the oldest first. */
    private final Set<Place> places = new LinkedHashSet<>();

    private long waiting;
    /** Of those who have been cut, until their calls have ended. */
    private long leaving;

    /** A free room of so many bytes. */
    public AnswerRoom(long maxBytes, Clock clock) {
        this.maxBytes = maxBytes;
        this.clock = clock;
    }

    /** What one answer has of the room. */
    public final class Place {
        private final long bytes;
        private final Runnable cut;
        private final long sinceNanos = clock.monotonicNanos();
        private boolean isLeaving;

        private Place(long bytes, Runnable cut) {
            this.bytes = bytes;
            this.cut = cut;
        }

        private boolean isOlderThan(Duration age) {
            return clock.monotonicNanos() - sinceNanos >= age.toNanos();
        }

        /** The call has ended, whether the answer was taken or not; may be told more than once. */
        public void leave() {
            synchronized (AnswerRoom.this) {
                if (places.remove(this)) {
                    waiting -= bytes;
                } else if (isLeaving) {
                    leaving -= bytes;
                    isLeaving = false;
                }
            }
        }
    }

    /**
     * A place for an answer that is about to be sent.
     *
     * @param cut ends its call; must not block
     * @throws TooManyAnswersException when there is none
     */
    public Place take(long bytes, Runnable cut) {
        List<Place> slow = new ArrayList<>();
        Place place = new Place(bytes, cut);
        boolean fits;
        synchronized (this) {
            fits = fits(bytes);
            while (!fits && leaving <= maxBytes && removeOldest(SHARE, slow)) {
                fits = fits(bytes);
            }
            if (fits) {
                places.add(place);
                waiting += bytes;
            }
        }
        cut(slow);
        if (!fits) {
            throw new TooManyAnswersException(maxBytes);
        }
        return place;
    }

    /** Cuts who has had his time; to be called every second or so. */
    public void tick() {
        List<Place> slow = new ArrayList<>();
        synchronized (this) {
            boolean more;
            do {
                more = removeOldest(PATIENCE, slow);
            } while (more);
        }
        cut(slow);
    }

    /** How many bytes are not yet taken, of calls that are cut and have not ended, too. */
    public synchronized long taken() {
        return waiting + leaving;
    }

    private boolean fits(long bytes) {
        return leaving <= maxBytes && (places.isEmpty() || waiting + bytes <= maxBytes);
    }

    private boolean removeOldest(Duration age, List<Place> removed) {
        Iterator<Place> oldest = places.iterator();
        if (!oldest.hasNext()) {
            return false;
        }
        Place place = oldest.next();
        if (!place.isOlderThan(age)) {
            return false;
        }
        oldest.remove();
        place.isLeaving = true;
        waiting -= place.bytes;
        leaving += place.bytes;
        removed.add(place);
        return true;
    }

    /** Without the lock: to end a call is to hear of its end. */
    private static void cut(List<Place> slow) {
        for (Place place : slow) {
            try {
                place.cut.run();
            } catch (RuntimeException e) {
                LOG.error("A call whose answer is not taken could not be ended", e);
                place.leave();
            }
        }
    }
}
