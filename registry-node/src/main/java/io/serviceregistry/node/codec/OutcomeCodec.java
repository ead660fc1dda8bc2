package io.serviceregistry.node.codec;

import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.proto.log.v1.Rejected;
import io.serviceregistry.proto.log.v1.Renewed;

/** Converts command outcomes to and from protobuf, for snapshots and for responses between nodes. Thread-safe. */
public final class OutcomeCodec {
    private static final RejectionReason[] REJECTIONS = RejectionReason.values();

    private OutcomeCodec() {}

    public static io.serviceregistry.proto.log.v1.Outcome toProto(CommandOutcome outcome) {
        io.serviceregistry.proto.log.v1.Outcome.Builder proto = io.serviceregistry.proto.log.v1.Outcome.newBuilder();
        if (outcome instanceof CommandOutcome.Registered registered) {
            proto.setRegisteredLeaseId(registered.leaseId());
        } else if (outcome instanceof CommandOutcome.Updated updated) {
            proto.setUpdatedRevision(updated.modifiedRevision());
        } else if (outcome instanceof CommandOutcome.Done) {
            proto.setDone(true);
        } else if (outcome instanceof CommandOutcome.Rejected rejected) {
            proto.setRejected(
                    Rejected.newBuilder().setReason(rejected.reason().number()).setDetail(rejected.detail()));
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

    public static CommandOutcome fromProto(io.serviceregistry.proto.log.v1.Outcome proto) {
        FieldChecks.rejectUnknown(proto);
        return switch (proto.getOutcomeCase()) {
            case REGISTERED_LEASE_ID -> new CommandOutcome.Registered(proto.getRegisteredLeaseId());
            case UPDATED_REVISION -> new CommandOutcome.Updated(proto.getUpdatedRevision());
            case DONE -> {
                FieldChecks.require(proto.getDone(), proto, "done: true");
                yield CommandOutcome.DONE;
            }
            case REJECTED -> rejected(proto.getRejected());
            case RENEWED -> renewed(proto.getRenewed());
            case OUTCOME_NOT_SET -> throw FieldChecks.corrupt(proto, "outcome is missing");
        };
    }

    private static CommandOutcome rejected(Rejected proto) {
        FieldChecks.rejectUnknown(proto);
        for (RejectionReason reason : REJECTIONS) {
            if (reason.number() == proto.getReason()) {
                return new CommandOutcome.Rejected(reason, proto.getDetail());
            }
        }
        throw FieldChecks.corrupt(proto, "reason: " + proto.getReason() + " (expected: a known one)");
    }

    private static CommandOutcome renewed(Renewed proto) {
        FieldChecks.rejectUnknown(proto);
        return new CommandOutcome.Renewed(proto.getRecoveredList(), proto.getReplacedList(), proto.getUnknownList());
    }
}
