package io.serviceregistry.bench.robustness.checker.linearizability;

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
 * skips configurations that it has already visited ({@link VisitedSearchStates}). Three more optimizations prune the search without losing any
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
public final class LinearizabilityChecker<S, O> {
    public enum Verdict {
        LINEARIZABLE,
        NOT_LINEARIZABLE,
        /** The search reached its step limit. */
        UNDECIDED
    }

    /**
     * The verdict of a linearizability search, with diagnostics.
     *
     * @param steps the number of search steps
     * @param furthest the number of completed operations in the longest linearizable prefix
     * @param stuck the candidate after that prefix that returned first; empty if the history is linearizable
     */
    public record SearchResult<O>(Verdict verdict, long steps, int furthest, List<TimedOperation<O>> stuck) {}

    /**
     * A configuration of the linearizability search.
     *
     * @param required the completed operations linearized so far; must not be modified
     * @param optional the indeterminate operations linearized so far; must not be modified
     * @param current the index of the partly linearized operation, or {@link #NONE} between operations
     * @param part the index of that operation's next part
     */
    private record SearchNode<S>(BitSet required, BitSet optional, S state, int current, int part) {}

    private static final int NONE = -1;

    private final SequentialSpecification<S, O> specification;
    private final List<TimedOperation<O>> calls;
    private final List<List<O>> parts;
    private final long maxSteps;
    private final VisitedSearchStates<S> tried = new VisitedSearchStates<>();
    private final int required;
    private long stepCount;
    private int furthest = -1;
    private List<TimedOperation<O>> stuck = List.of();

    private LinearizabilityChecker(
            SequentialSpecification<S, O> specification, List<TimedOperation<O>> calls, long maxSteps) {
        this.specification = specification;
        this.calls = calls.stream()
                .sorted(Comparator.comparingLong(TimedOperation::callNanos))
                .toList();
        this.parts = this.calls.stream()
                .map(call -> specification.parts(call.operation()))
                .toList();
        this.maxSteps = maxSteps;
        this.required = (int) calls.stream().filter(call -> !call.isOptional()).count();
    }

    /** Checks whether a history is linearizable with respect to a specification, within a limit of search steps. */
    public static <S, O> SearchResult<O> check(
            SequentialSpecification<S, O> specification, List<TimedOperation<O>> calls, long maxSteps) {
        return new LinearizabilityChecker<>(specification, calls, maxSteps).search();
    }

    private SearchResult<O> search() {
        Deque<Iterator<SearchNode<S>>> open = new ArrayDeque<>();
        SearchNode<S> position = new SearchNode<>(new BitSet(), new BitSet(), specification.initial(), NONE, 0);
        while (position.required().cardinality() < required) {
            if (position.current() != NONE || tried.add(position.required(), position.optional(), position.state())) {
                open.push(successors(position));
            }
            while (!open.isEmpty() && stepCount <= maxSteps && !open.element().hasNext()) {
                open.pop();
            }
            if (stepCount > maxSteps) {
                return new SearchResult<>(Verdict.UNDECIDED, stepCount, furthest, stuck);
            }
            if (open.isEmpty()) {
                return new SearchResult<>(Verdict.NOT_LINEARIZABLE, stepCount, furthest, stuck);
            }
            position = open.element().next();
        }
        return new SearchResult<>(Verdict.LINEARIZABLE, stepCount, required, List.of());
    }

    private Iterator<SearchNode<S>> successors(SearchNode<S> position) {
        if (position.current() != NONE) {
            return new PartSuccessors(position);
        }
        List<Integer> candidates = candidates(position.required());
        trackProgress(position, candidates);
        for (int candidate : candidates) {
            if (changesNothing(position, candidate)) {
                return List.of(done(position, candidate)).iterator();
            }
        }
        return candidates.stream()
                .map(candidate ->
                        new SearchNode<>(position.required(), position.optional(), position.state(), candidate, 0))
                .iterator();
    }

    /**
     * Returns the completed operations that may be linearized next: those called before the earliest remaining return, ordered by return
     * time.
     */
    private List<Integer> candidates(BitSet linearized) {
        long firstReturn = firstReturn(linearized);
        List<Integer> candidates = new ArrayList<>();
        for (int i = linearized.nextClearBit(0);
                i < calls.size() && calls.get(i).callNanos() <= firstReturn; ) {
            if (!calls.get(i).isOptional()) {
                candidates.add(i);
            }
            i = linearized.nextClearBit(i + 1);
        }
        candidates.sort(Comparator.comparingLong(i -> calls.get(i).returnNanos()));
        return candidates;
    }

    /** Returns the earliest return time of the remaining operations, by which the next operation must have taken effect. */
    private long firstReturn(BitSet linearized) {
        long first = Long.MAX_VALUE;
        for (int i = linearized.nextClearBit(0);
                i < calls.size() && calls.get(i).callNanos() <= first; ) {
            first = Math.min(first, calls.get(i).returnNanos());
            i = linearized.nextClearBit(i + 1);
        }
        return first;
    }

    private boolean changesNothing(SearchNode<S> position, int candidate) {
        long by = firstReturn(position.required());
        for (O part : parts.get(candidate)) {
            if (!next(position.state(), part, calls.get(candidate), by).contains(position.state())) {
                return false;
            }
        }
        return true;
    }

    private SearchNode<S> done(SearchNode<S> position, int operation) {
        return new SearchNode<>(with(position.required(), operation), position.optional(), position.state(), NONE, 0);
    }

    private List<S> next(S state, O operation, TimedOperation<O> call, long by) {
        stepCount++;
        return specification.next(state, operation, call.callNanos(), by);
    }

    private static BitSet with(BitSet set, int bit) {
        BitSet more = (BitSet) set.clone();
        more.set(bit);
        return more;
    }

    private void trackProgress(SearchNode<S> position, List<Integer> candidates) {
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
    private final class PartSuccessors implements Iterator<SearchNode<S>> {
        private final SearchNode<S> from;
        private final O part;
        private final long by;
        private final List<Integer> indeterminate = new ArrayList<>();
        private final VisitedSearchStates<S> before = new VisitedSearchStates<>();
        private final Deque<SearchNode<S>> unexplored = new ArrayDeque<>();
        private final Deque<SearchNode<S>> found = new ArrayDeque<>();

        private PartSuccessors(SearchNode<S> from) {
            this.from = from;
            this.part = parts.get(from.current()).get(from.part());
            this.by = firstReturn(from.required());
            for (int i = 0; i < calls.size() && calls.get(i).callNanos() <= by; i++) {
                if (calls.get(i).isOptional()
                        && !from.optional().get(i)
                        && specification.sameKey(calls.get(i).operation(), part)) {
                    indeterminate.add(i);
                }
            }
            before.add(from.required(), from.optional(), from.state());
            unexplored.add(from);
            step(from);
        }

        @Override
        public boolean hasNext() {
            while (found.isEmpty() && !unexplored.isEmpty() && stepCount <= maxSteps) {
                expand(unexplored.remove());
            }
            return !found.isEmpty();
        }

        @Override
        public SearchNode<S> next() {
            return found.remove();
        }

        private void expand(SearchNode<S> position) {
            for (int index : indeterminate) {
                if (position.optional().get(index)) {
                    continue;
                }
                TimedOperation<O> call = calls.get(index);
                for (S state : LinearizabilityChecker.this.next(position.state(), call.operation(), call, by)) {
                    SearchNode<S> expanded = new SearchNode<>(
                            position.required(), with(position.optional(), index), state, from.current(), from.part());
                    if (before.add(expanded.required(), expanded.optional(), state)) {
                        unexplored.add(expanded);
                        step(expanded);
                    }
                }
            }
        }

        /** Applies the operation's part to a configuration, and queues the resulting configurations. */
        private void step(SearchNode<S> position) {
            boolean last = from.part() + 1 == parts.get(from.current()).size();
            for (S state : LinearizabilityChecker.this.next(position.state(), part, calls.get(from.current()), by)) {
                SearchNode<S> next = new SearchNode<>(
                        position.required(), position.optional(), state, from.current(), from.part() + 1);
                found.add(last ? done(next, from.current()) : next);
            }
        }
    }
}
