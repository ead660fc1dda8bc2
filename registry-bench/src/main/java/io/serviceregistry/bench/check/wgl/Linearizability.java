package io.serviceregistry.bench.check.wgl;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;

/**
 * Searches for a linearization: an order of operations that respects both real time and a sequential specification.
 *
 * <p>The search is depth-first over the operations that may come next, which are those called before any remaining operation returned. It
 * skips configurations that it has already visited ({@link Tried}). Three more optimizations prune the search without losing any
 * linearization:
 *
 * <ul>
 *   <li>An operation that is valid now and does not change the state is linearized immediately, since deferring it cannot help.
 *   <li>An indeterminate operation is only tried directly before a completed operation on the same key.
 *   <li>A multi-key operation is split, so that indeterminate operations are tried for each key separately.
 * </ul>
 *
 * <p>The search is still exponential in the number of concurrent operations, so its steps are limited. At the limit the verdict is
 * {@link Verdict#UNDECIDED}, which does not mean that the history is correct. Single-use and not thread-safe.
 */
public final class Linearizability<S, O> {
    /** The verdict of a linearizability search. */
    public enum Verdict {
        /** The history has a valid linearization. */
        LINEARIZABLE,
        /** The history has no valid linearization. */
        NOT_LINEARIZABLE,
        /** The search reached its step limit. */
        UNDECIDED
    }

    /**
     * The verdict of a linearizability search, with diagnostics.
     *
     * @param tried the number of search steps
     * @param furthest the number of completed operations in the longest linearizable prefix
     * @param stuck the candidate after that prefix that returned first; empty if the history is linearizable
     */
    public record Finding<O>(Verdict verdict, long tried, int furthest, List<Call<O>> stuck) {}

    /**
     * A configuration of the linearizability search.
     *
     * @param required the completed operations linearized so far; must not be modified
     * @param optional the indeterminate operations linearized so far; must not be modified
     * @param underway the index of the partly linearized operation, or {@link #NONE} between operations
     * @param part the index of that operation's next part
     */
    private record Position<S>(BitSet required, BitSet optional, S state, int underway, int part) {}

    private static final int NONE = -1;

    private final Specification<S, O> specification;
    private final List<Call<O>> calls;
    private final List<List<O>> parts;
    private final long maxTries;
    private final Tried<S> tried = new Tried<>();
    private final int required;
    private long tries;
    private int furthest = -1;
    private List<Call<O>> stuck = List.of();

    private Linearizability(Specification<S, O> specification, List<Call<O>> calls, long maxTries) {
        this.specification = specification;
        this.calls =
                calls.stream().sorted(Comparator.comparingLong(Call::callNanos)).toList();
        this.parts = this.calls.stream()
                .map(call -> specification.parts(call.operation()))
                .toList();
        this.maxTries = maxTries;
        this.required = (int) calls.stream().filter(call -> !call.isOptional()).count();
    }

    /** Checks whether a history is linearizable with respect to a specification, within a limit of search steps. */
    public static <S, O> Finding<O> check(Specification<S, O> specification, List<Call<O>> calls, long maxTries) {
        return new Linearizability<>(specification, calls, maxTries).search();
    }

    private Finding<O> search() {
        Deque<Iterator<Position<S>>> open = new ArrayDeque<>();
        Position<S> position = new Position<>(new BitSet(), new BitSet(), specification.initial(), NONE, 0);
        while (position.required().cardinality() < required) {
            if (position.underway() != NONE || tried.add(position.required(), position.optional(), position.state())) {
                open.push(following(position));
            }
            while (!open.isEmpty() && tries <= maxTries && !open.element().hasNext()) {
                open.pop();
            }
            if (tries > maxTries) {
                return new Finding<>(Verdict.UNDECIDED, tries, furthest, stuck);
            }
            if (open.isEmpty()) {
                return new Finding<>(Verdict.NOT_LINEARIZABLE, tries, furthest, stuck);
            }
            position = open.element().next();
        }
        return new Finding<>(Verdict.LINEARIZABLE, tries, required, List.of());
    }

    private Iterator<Position<S>> following(Position<S> position) {
        if (position.underway() != NONE) {
            return new Ways(position);
        }
        List<Integer> candidates = candidates(position.required());
        note(position, candidates);
        for (int candidate : candidates) {
            if (changesNothing(position, candidate)) {
                return List.of(done(position, candidate)).iterator();
            }
        }
        return candidates.stream()
                .map(candidate ->
                        new Position<>(position.required(), position.optional(), position.state(), candidate, 0))
                .iterator();
    }

    /**
     * Returns the completed operations that may be linearized next: those called before the earliest remaining return, ordered by return
     * time.
     */
    private List<Integer> candidates(BitSet happened) {
        long firstReturn = firstReturn(happened);
        List<Integer> candidates = new ArrayList<>();
        for (int i = happened.nextClearBit(0); i < calls.size() && calls.get(i).callNanos() <= firstReturn; ) {
            if (!calls.get(i).isOptional()) {
                candidates.add(i);
            }
            i = happened.nextClearBit(i + 1);
        }
        candidates.sort(Comparator.comparingLong(i -> calls.get(i).returnNanos()));
        return candidates;
    }

    /** Returns the earliest return time of the remaining operations, by which the next operation must have taken effect. */
    private long firstReturn(BitSet happened) {
        long first = Long.MAX_VALUE;
        for (int i = happened.nextClearBit(0); i < calls.size() && calls.get(i).callNanos() <= first; ) {
            first = Math.min(first, calls.get(i).returnNanos());
            i = happened.nextClearBit(i + 1);
        }
        return first;
    }

    private boolean changesNothing(Position<S> position, int candidate) {
        long by = firstReturn(position.required());
        for (O part : parts.get(candidate)) {
            if (!next(position.state(), part, calls.get(candidate), by).contains(position.state())) {
                return false;
            }
        }
        return true;
    }

    private Position<S> done(Position<S> position, int operation) {
        return new Position<>(with(position.required(), operation), position.optional(), position.state(), NONE, 0);
    }

    private List<S> next(S state, O operation, Call<O> call, long by) {
        tries++;
        return specification.next(state, operation, call.callNanos(), by);
    }

    private static BitSet with(BitSet set, int bit) {
        BitSet more = (BitSet) set.clone();
        more.set(bit);
        return more;
    }

    private void note(Position<S> position, List<Integer> candidates) {
        int length = position.required().cardinality();
        if (length > furthest) {
            furthest = length;
            stuck = candidates.stream().limit(1).map(calls::get).toList();
        }
    }

    /**
     * Iterates over the ways to linearize one part of an operation, starting with those that need the fewest indeterminate operations
     * before it.
     */
    private final class Ways implements Iterator<Position<S>> {
        private final Position<S> from;
        private final O part;
        private final long by;
        private final List<Integer> helpers = new ArrayList<>();
        private final Tried<S> before = new Tried<>();
        private final Deque<Position<S>> unexplored = new ArrayDeque<>();
        private final Deque<Position<S>> found = new ArrayDeque<>();

        private Ways(Position<S> from) {
            this.from = from;
            this.part = parts.get(from.underway()).get(from.part());
            this.by = firstReturn(from.required());
            for (int i = 0; i < calls.size() && calls.get(i).callNanos() <= by; i++) {
                if (calls.get(i).isOptional()
                        && !from.optional().get(i)
                        && specification.meet(calls.get(i).operation(), part)) {
                    helpers.add(i);
                }
            }
            before.add(from.required(), from.optional(), from.state());
            unexplored.add(from);
            step(from);
        }

        @Override
        public boolean hasNext() {
            while (found.isEmpty() && !unexplored.isEmpty() && tries <= maxTries) {
                help(unexplored.remove());
            }
            return !found.isEmpty();
        }

        @Override
        public Position<S> next() {
            return found.remove();
        }

        private void help(Position<S> position) {
            for (int helper : helpers) {
                if (position.optional().get(helper)) {
                    continue;
                }
                Call<O> call = calls.get(helper);
                for (S state : Linearizability.this.next(position.state(), call.operation(), call, by)) {
                    Position<S> helped = new Position<>(
                            position.required(),
                            with(position.optional(), helper),
                            state,
                            from.underway(),
                            from.part());
                    if (before.add(helped.required(), helped.optional(), state)) {
                        unexplored.add(helped);
                        step(helped);
                    }
                }
            }
        }

        /** Applies the operation's part to a configuration, and queues the resulting configurations. */
        private void step(Position<S> position) {
            boolean last = from.part() + 1 == parts.get(from.underway()).size();
            for (S state : Linearizability.this.next(position.state(), part, calls.get(from.underway()), by)) {
                found.add(
                        last
                                ? new Position<>(
                                        with(position.required(), from.underway()), position.optional(), state, NONE, 0)
                                : new Position<>(
                                        position.required(),
                                        position.optional(),
                                        state,
                                        from.underway(),
                                        from.part() + 1));
            }
        }
    }
}
