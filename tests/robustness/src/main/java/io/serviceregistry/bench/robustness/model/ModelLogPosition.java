package io.serviceregistry.bench.robustness.model;

/** The position of a command in the Raft log: the index of its entry, and its zero-based index within that entry. */
public record ModelLogPosition(long logIndex, int commandIndex) implements Comparable<ModelLogPosition> {
    /** Returns the position after all commands of an entry, which is the position of a read served from the resulting state. */
    public static ModelLogPosition after(long logIndex) {
        return new ModelLogPosition(logIndex, Integer.MAX_VALUE);
    }

    @Override
    public int compareTo(ModelLogPosition other) {
        return logIndex == other.logIndex
                ? Integer.compare(commandIndex, other.commandIndex)
                : Long.compare(logIndex, other.logIndex);
    }

    @Override
    public String toString() {
        return commandIndex == Integer.MAX_VALUE ? "after entry " + logIndex : logIndex + "." + commandIndex;
    }
}
