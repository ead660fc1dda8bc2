package io.serviceregistry.node.identity;

/**
 * The last entries that a node knows to be committed. All of them have one term.
 *
 * @param startsTerm true if {@code first} is the first entry of the term; false if earlier ones may have been purged
 */
public record CommittedRange(long term, long first, long last, boolean startsTerm) {
    /** Parses the result of {@link #toString}, or throws {@link IllegalArgumentException}. */
    static CommittedRange parse(String text) {
        String[] parts = text.split(",", -1);
        if (parts.length < 4) {
            throw new IllegalArgumentException("committed range: " + text + " (expected: four fields)");
        }
        return new CommittedRange(
                Long.parseLong(parts[0]),
                Long.parseLong(parts[1]),
                Long.parseLong(parts[2]),
                Boolean.parseBoolean(parts[3]));
    }

    /** Returns true if no single log can contain both ranges. */
    boolean contradicts(CommittedRange other) {
        return excludes(other) || other.excludes(this);
    }

    private boolean excludes(CommittedRange other) {
        return term == other.term ? startsTerm && other.first < first : term < other.term && other.first <= last;
    }

    /** Returns true if a log with the given last entry is less up to date than this range, as Raft compares logs. */
    boolean isAfter(long lastTerm, long lastIndex) {
        return term == lastTerm ? last > lastIndex : term > lastTerm;
    }

    @Override
    public String toString() {
        return term + "," + first + ',' + last + ',' + startsTerm;
    }
}
