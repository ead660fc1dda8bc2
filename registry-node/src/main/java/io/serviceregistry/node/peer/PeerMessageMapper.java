package io.serviceregistry.node.peer;

import io.serviceregistry.node.codec.CommandCodec;
import io.serviceregistry.node.codec.OutcomeCodec;
import io.serviceregistry.node.core.command.CommandPosition;
import io.serviceregistry.node.core.command.CommandResult;
import io.serviceregistry.node.replication.NotProposedException.Reason;
import io.serviceregistry.node.replication.PeerTransport.ForwardedCommand;
import io.serviceregistry.node.replication.PeerTransport.ForwardedOutcome;
import io.serviceregistry.node.replication.PeerTransport.ReadIndexResult;
import io.serviceregistry.node.replication.WritePriority;
import io.serviceregistry.proto.peer.v1.Applied;
import io.serviceregistry.proto.peer.v1.Lane;
import io.serviceregistry.proto.peer.v1.NotProposed;
import io.serviceregistry.proto.peer.v1.ReadIndexResponse;
import java.time.Duration;

/** Converts forwarded writes and read index responses to and from the peer schema. Commands and outcomes use the encoding of the log. */
final class PeerMessageMapper {
    private PeerMessageMapper() {}

    static io.serviceregistry.proto.peer.v1.ForwardedCommand toSchema(ForwardedCommand command) {
        return io.serviceregistry.proto.peer.v1.ForwardedCommand.newBuilder()
                .setCommand(CommandCodec.toProto(command.command()))
                .setLane(lane(command.priority()))
                .setRemainingMillis((int) Math.min(command.remaining().toMillis(), Integer.MAX_VALUE))
                .build();
    }

    static ForwardedCommand fromSchema(io.serviceregistry.proto.peer.v1.ForwardedCommand command) {
        return new ForwardedCommand(
                lane(command.getLane()),
                CommandCodec.fromProto(command.getCommand()),
                Duration.ofMillis(Integer.toUnsignedLong(command.getRemainingMillis())));
    }

    static io.serviceregistry.proto.peer.v1.ForwardedOutcome toSchema(ForwardedOutcome outcome) {
        var mapped = io.serviceregistry.proto.peer.v1.ForwardedOutcome.newBuilder();
        CommandResult result = outcome.result();
        Reason notProposed = outcome.notProposed();
        if (result != null) {
            return mapped.setApplied(applied(result)).build();
        }
        return notProposed == null
                ? mapped.setIndeterminate(true).build()
                : mapped.setNotProposed(reason(notProposed)).build();
    }

    static ForwardedOutcome fromSchema(io.serviceregistry.proto.peer.v1.ForwardedOutcome outcome) {
        return switch (outcome.getResultCase()) {
            case APPLIED -> new ForwardedOutcome(result(outcome.getApplied()), null);
            case NOT_PROPOSED -> notProposed(outcome.getNotProposed());
            case INDETERMINATE, RESULT_NOT_SET -> ForwardedOutcome.INDETERMINATE;
        };
    }

    static ReadIndexResponse toSchema(ReadIndexResult result) {
        ReadIndexResponse.Builder response = ReadIndexResponse.newBuilder();
        if (result instanceof ReadIndexResult.Index index) {
            return response.setCommitIndex(index.commitIndex()).build();
        }
        return result instanceof ReadIndexResult.UseLogBarrier
                ? response.setUseLogBarrier(true).build()
                : response.setRetry(true).build();
    }

    static ReadIndexResult fromSchema(ReadIndexResponse response) {
        return switch (response.getResultCase()) {
            case COMMIT_INDEX -> new ReadIndexResult.Index(response.getCommitIndex());
            case USE_LOG_BARRIER -> new ReadIndexResult.UseLogBarrier();
            case RETRY, RESULT_NOT_SET -> new ReadIndexResult.Retry();
        };
    }

    private static Applied applied(CommandResult result) {
        CommandPosition position = result.position();
        return Applied.newBuilder()
                .setRevision(position.revision())
                .setLogIndex(position.logIndex())
                .setCommandIndex(position.commandIndex())
                .setTimeMillis(position.timeMillis())
                .setOutcome(OutcomeCodec.toProto(result.outcome()))
                .build();
    }

    private static CommandResult result(Applied applied) {
        CommandPosition position = new CommandPosition(
                applied.getRevision(), applied.getLogIndex(), applied.getCommandIndex(), applied.getTimeMillis());
        return new CommandResult(position, OutcomeCodec.fromProto(applied.getOutcome()));
    }

    private static NotProposed reason(Reason reason) {
        return switch (reason) {
            // For the forwarding node, all three mean that it must find the leader again.
            case NOT_LEADER, NO_LEADER, STOPPING -> NotProposed.NOT_PROPOSED_NOT_LEADER;
            case KEY_WRITE_RATE_LIMIT -> NotProposed.NOT_PROPOSED_KEY_WRITE_RATE_LIMIT;
            case OVERLOADED -> NotProposed.NOT_PROPOSED_OVERLOADED;
            case DEADLINE_PASSED -> NotProposed.NOT_PROPOSED_DEADLINE_PASSED;
        };
    }

    private static ForwardedOutcome notProposed(NotProposed reason) {
        return switch (reason) {
            case NOT_PROPOSED_NOT_LEADER -> new ForwardedOutcome(null, Reason.NOT_LEADER);
            case NOT_PROPOSED_KEY_WRITE_RATE_LIMIT -> new ForwardedOutcome(null, Reason.KEY_WRITE_RATE_LIMIT);
            case NOT_PROPOSED_OVERLOADED -> new ForwardedOutcome(null, Reason.OVERLOADED);
            case NOT_PROPOSED_DEADLINE_PASSED -> new ForwardedOutcome(null, Reason.DEADLINE_PASSED);
            // An unknown reason from a newer version does not prove that the command was not proposed.
            case NOT_PROPOSED_UNSPECIFIED, UNRECOGNIZED -> ForwardedOutcome.INDETERMINATE;
        };
    }

    private static Lane lane(WritePriority lane) {
        return switch (lane) {
            case RENEWAL -> Lane.LANE_RENEWAL;
            case LEAVE -> Lane.LANE_LEAVE;
            case READ -> Lane.LANE_READ;
            case REGISTRATION -> Lane.LANE_REGISTRATION;
            case KEY_VALUE -> Lane.LANE_KEY_VALUE;
        };
    }

    private static WritePriority lane(Lane lane) {
        return switch (lane) {
            case LANE_RENEWAL -> WritePriority.RENEWAL;
            case LANE_LEAVE -> WritePriority.LEAVE;
            case LANE_KEY_VALUE -> WritePriority.KEY_VALUE;
            case LANE_READ -> WritePriority.READ;
            // An unknown write queue from a newer version gets the lowest priority.
            case LANE_REGISTRATION, LANE_UNSPECIFIED, UNRECOGNIZED -> WritePriority.REGISTRATION;
        };
    }
}
