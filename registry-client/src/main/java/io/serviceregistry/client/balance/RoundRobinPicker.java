package io.serviceregistry.client.balance;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/** Picks the candidates in rotation. All threads share one counter, so the pick counts of any two candidates differ by at most one. */
final class RoundRobinPicker implements Picker {

    private final List<Candidate> candidates;
    private final AtomicLong next; // does not overflow for centuries at a billion calls per second

    RoundRobinPicker(List<Candidate> candidates, int first) {
        this.candidates = candidates;
        this.next = new AtomicLong(first);
    }

    @Override
    public Candidate pick() {
        return candidates.get((int) (next.getAndIncrement() % candidates.size()));
    }
}
