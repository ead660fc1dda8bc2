package io.serviceregistry.bench.robustness.model;

import io.serviceregistry.proto.log.v1.Outcome;
import io.serviceregistry.proto.log.v1.Rejected;
import io.serviceregistry.proto.v1.ErrorReason;

/** Factories for command outcomes in the log schema. */
final class ModelOutcomes {
    static final Outcome DONE = Outcome.newBuilder().setDone(true).build();

    static final int UNCHANGED_LEVEL = 14;

    private ModelOutcomes() {}

    static Outcome unchanged(long revision) {
        return updated(revision).toBuilder().setUnchanged(true).build();
    }

    static Outcome updated(long revision) {
        return Outcome.newBuilder().setUpdatedRevision(revision).build();
    }

    static Outcome rejected(ErrorReason reason) {
        return rejected(reason, 0);
    }

    static Outcome rejected(ErrorReason reason, long detail) {
        return Outcome.newBuilder()
                .setRejected(Rejected.newBuilder().setReason(reason.getNumber()).setDetail(detail))
                .build();
    }
}
