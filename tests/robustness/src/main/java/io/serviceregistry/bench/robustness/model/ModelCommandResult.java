package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.LockClaimRecord;
import io.serviceregistry.proto.log.v1.LoggedCommand;
import io.serviceregistry.proto.log.v1.Outcome;
import java.util.List;

/**
 * The result of applying one logged command to the model.
 *
 * @param position the log position of the command
 * @param reported the position that the response reports: the command's own or, for a retry, that of the first attempt
 * @param executed false if the command was rejected before execution, or deduplicated
 * @param changes the changes to instances, all at the revision of {@code reported}
 * @param locks the changes to sessions and locks
 */
public record ModelCommandResult(
        LoggedCommand command,
        ModelLogPosition position,
        ResponseInfo reported,
        Outcome outcome,
        boolean executed,
        List<ModelInstanceChange> changes,
        LockChanges locks) {
    public ModelCommandResult {
        changes = List.copyOf(changes);
    }

    /** The log position and registry time at which a command took effect, and the revision directly after it. */
    public record ResponseInfo(ModelLogPosition position, long revision, long timeMillis) {}

    /**
     * The changes that one command made to sessions and locks.
     *
     * @param endedSessions the ids of the sessions that were closed or expired
     * @param grants the claims that became the holders of their locks, in order
     */
    public record LockChanges(List<Long> endedSessions, List<LockClaimRecord> grants) {
        static final LockChanges NONE = new LockChanges(List.of(), List.of());
    }
}
