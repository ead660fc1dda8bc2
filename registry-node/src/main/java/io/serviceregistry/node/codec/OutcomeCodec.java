package io.serviceregistry.node.codec;

import static io.serviceregistry.node.codec.DecodedFieldValidator.byNumber;
import static io.serviceregistry.node.codec.DecodedFieldValidator.corrupt;
import static io.serviceregistry.node.codec.DecodedFieldValidator.rejectUnknown;
import static io.serviceregistry.node.codec.DecodedFieldValidator.require;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.ExceededLimit;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.Rejected;
import io.serviceregistry.proto.log.v1.Renewed;

/** Converts command outcomes to and from protobuf, for snapshots and for responses between nodes. Thread-safe. */
public final class OutcomeCodec {
    private static final RejectionReason[] REJECTIONS = RejectionReason.values();
    private static final ExceededLimit[] LIMITS = ExceededLimit.values();

    private OutcomeCodec() {}

    public static Outcome toProto(CommandOutcome outcome) {
        var proto = Outcome.newBuilder();
        if (outcome instanceof CommandOutcome.Registered registered) {
            proto.setRegisteredLeaseId(registered.leaseId());
        } else if (outcome instanceof CommandOutcome.Updated updated) {
            proto.setUpdatedRevision(updated.modifiedRevision()).setUnchanged(updated.unchanged());
        } else if (outcome instanceof CommandOutcome.Done) {
            proto.setDone(true);
        } else if (outcome instanceof CommandOutcome.Rejected rejected) {
            proto.setRejected(Rejected.newBuilder()
                    .setReason(rejected.reason().number())
                    .setDetail(rejected.detail())
                    .setLimit(rejected.limit().number()));
        } else if (outcome instanceof CommandOutcome.Renewed renewed) {
            proto.setRenewed(Renewed.newBuilder()
                    .addAllRecovered(renewed.recovered())
                    .addAllReplaced(renewed.replaced())
                    .addAllUnknown(renewed.unknown()));
        } else {
            throw new IllegalArgumentException("outcome: " + outcome + " (expected: one with an encoding)");
        }
        return proto.build();
    }

    public static CommandOutcome fromProto(Outcome proto) {
        rejectUnknown(proto);
        return switch (proto.getOutcomeCase()) {
            case REGISTERED_LEASE_ID -> new CommandOutcome.Registered(proto.getRegisteredLeaseId());
            case UPDATED_REVISION -> new CommandOutcome.Updated(proto.getUpdatedRevision(), proto.getUnchanged());
            case DONE -> {
                require(proto.getDone(), proto, "done: true");
                yield CommandOutcome.DONE;
            }
            case REJECTED -> rejected(proto.getRejected());
            case RENEWED -> renewed(proto.getRenewed());
            case OUTCOME_NOT_SET -> throw corrupt(proto, "outcome is missing");
        };
    }

    private static CommandOutcome rejected(Rejected proto) {
        rejectUnknown(proto);
        RejectionReason reason = byNumber(REJECTIONS, RejectionReason::number, proto.getReason(), proto, "reason");
        ExceededLimit limit = byNumber(LIMITS, ExceededLimit::number, proto.getLimit(), proto, "limit");
        return new CommandOutcome.Rejected(reason, proto.getDetail(), limit);
    }

    private static CommandOutcome renewed(Renewed proto) {
        rejectUnknown(proto);
        return new CommandOutcome.Renewed(proto.getRecoveredList(), proto.getReplacedList(), proto.getUnknownList());
    }
}
