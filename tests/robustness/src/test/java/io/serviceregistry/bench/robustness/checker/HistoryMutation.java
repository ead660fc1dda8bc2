package io.serviceregistry.bench.robustness.checker;

import com.google.protobuf.InvalidProtocolBufferException;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.Outcome;
import io.serviceregistry.bench.history.proto.WatchPiece;
import io.serviceregistry.bench.robustness.history.ExportedLog;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import io.serviceregistry.proto.log.v1.ExportedEntry;
import io.serviceregistry.proto.v1.EffectiveStatus;
import io.serviceregistry.proto.v1.GetInstanceResponse;
import io.serviceregistry.proto.v1.RegisterResponse;
import io.serviceregistry.proto.v1.RenewResponse;
import io.serviceregistry.proto.v1.RenewalStatus;
import io.serviceregistry.proto.v1.UpdateResponse;
import io.serviceregistry.proto.v1.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Mutations of a valid simulated run, each of which violates a guarantee on its own. */
enum HistoryMutation {
    /** A read returns a value that was never written. */
    SWAPPED_VALUE {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            return change(run, random, op -> op.isSuccess() && op.kind() == HistoryOp.Kind.GET, operation -> {
                GetInstanceResponse.Builder got = got(operation);
                got.getInstanceBuilder().getSpecBuilder().putMetadata("value", "v-1");
                return operation.setResponse(got.build().toByteString());
            });
        }
    },
    /** A read returns a live instance as expired. */
    WRONG_EXPIRY {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            return change(
                    run,
                    random,
                    op -> op.isSuccess()
                            && op.response() instanceof GetInstanceResponse got
                            && got.getInstance().getStatus() == EffectiveStatus.EFFECTIVE_STATUS_UP,
                    operation -> {
                        GetInstanceResponse.Builder got = got(operation);
                        got.getInstanceBuilder().setStatus(EffectiveStatus.EFFECTIVE_STATUS_LAPSED);
                        return operation.setResponse(got.build().toByteString());
                    });
        }
    },
    /** A read returns the state from before the last acknowledged write. */
    STALE_READ {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            List<HistoryOp> operations = run.operations();
            List<Integer> positions = new ArrayList<>();
            for (int late = 1; late < operations.size(); late++) {
                if (older(operations, late).isPresent()) {
                    positions.add(late);
                }
            }
            if (positions.isEmpty()) {
                return Optional.empty();
            }
            int late = positions.get(random.nextInt(positions.size()));
            HistoryOp stale = older(operations, late).orElseThrow();
            return Optional.of(with(
                    run,
                    late,
                    stale.record().toBuilder()
                            .setCallNanos(operations.get(late).callNanos())
                            .setReturnNanos(operations.get(late).returnNanos())));
        }

        /**
         * Returns an earlier read of the same instance, such that an update was acknowledged between it and the read at index {@code late}.
         */
        private Optional<HistoryOp> older(List<HistoryOp> operations, int late) {
            HistoryOp read = operations.get(late);
            if (read.kind() != HistoryOp.Kind.GET) {
                return Optional.empty();
            }
            return operations.stream()
                    .filter(op -> op.kind() == HistoryOp.Kind.GET && op.get().equals(read.get()))
                    .filter(op -> operations.stream()
                            .anyMatch(write -> write.isSuccess()
                                    && write.kind() == HistoryOp.Kind.UPDATE
                                    && write.update().getKey().equals(read.get().getKey())
                                    && ResponseOrderChecker.position(write).compareTo(ResponseOrderChecker.position(op))
                                            > 0
                                    && write.returnNanos() < read.callNanos()))
                    .findFirst();
        }
    },
    /** An acknowledged write is missing from all logs. */
    LOST_WRITE {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            return pick(run, random, op -> op.isOk() && op.kind().isWrite()).map(position -> {
                int index = (int) run.operations().get(position).record().getLogIndex();
                ExportedEntry entry = run.entries().get(index);
                List<ExportedEntry> entries = new ArrayList<>(run.entries());
                entries.set(
                        index,
                        entry.toBuilder()
                                .setEntry(entry.getEntry().toBuilder().clearCommands())
                                .build());
                return new MutatedRun(SimulatedRun.history(run.operations(), run.watch()), SimulatedRun.logs(entries));
            });
        }
    },
    /** A write that was applied is reported as not applied. */
    FALSE_NOT_APPLIED {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            return change(
                    run,
                    random,
                    op -> op.isSuccess() && op.kind().isWrite() && op.kind() != HistoryOp.Kind.RENEW,
                    operation -> operation
                            .setOutcome(Outcome.OUTCOME_NOT_APPLIED)
                            .setReason("NO_LEADER")
                            .clearResponse());
        }
    },
    /** Two registrations receive the same lease id. */
    SHARED_LEASE {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            return change(run, random, op -> op.isSuccess() && op.kind() == HistoryOp.Kind.REGISTER, operation -> {
                long lease =
                        ((RegisterResponse) SimulatedRun.op(operation.build()).response()).getLeaseId();
                return operation.setResponse(RegisterResponse.newBuilder()
                        .setLeaseId(lease - 1)
                        .build()
                        .toByteString());
            });
        }
    },
    /** A renewal succeeds for an unknown or replaced lease, or fails for a valid one. */
    WRONG_RENEWAL {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            return change(run, random, op -> op.isSuccess() && op.kind() == HistoryOp.Kind.RENEW, operation -> {
                RenewResponse renewed =
                        (RenewResponse) SimulatedRun.op(operation.build()).response();
                RenewalStatus status = renewed.getRenewals(0).getStatus();
                boolean dead = status == RenewalStatus.RENEWAL_STATUS_UNKNOWN
                        || status == RenewalStatus.RENEWAL_STATUS_REPLACED;
                RenewResponse.Builder wrong = renewed.toBuilder();
                wrong.getRenewalsBuilder(0)
                        .setStatus(dead ? RenewalStatus.RENEWAL_STATUS_RENEWED : RenewalStatus.RENEWAL_STATUS_UNKNOWN);
                return operation.setResponse(wrong.build().toByteString());
            });
        }
    },
    /** An update returns the wrong revision. */
    WRONG_REVISION {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            return change(run, random, op -> op.isSuccess() && op.kind() == HistoryOp.Kind.UPDATE, operation -> {
                UpdateResponse updated =
                        (UpdateResponse) SimulatedRun.op(operation.build()).response();
                return operation.setResponse(updated.toBuilder()
                        .setModifiedRevision(updated.getModifiedRevision() + 1)
                        .build()
                        .toByteString());
            });
        }
    },
    /** An operation's call time is moved after the completion of operations that follow it in the log. */
    SHIFTED_TIME {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            int early = run.operations().size() / 2;
            return change(
                    run,
                    random,
                    op -> op.isOk() && run.operations().indexOf(op) < early,
                    operation -> operation
                            .setCallNanos(operation.getCallNanos() + 600_000_000_000L)
                            .setReturnNanos(operation.getReturnNanos() + 600_000_000_000L));
        }
    },
    /** A watch misses an event. */
    LOST_EVENT {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            List<WatchPiece> watch = new ArrayList<>(run.watch());
            watch.remove(changes(run, random)); // the next response then leaves a revision gap
            return Optional.of(
                    new MutatedRun(SimulatedRun.history(run.operations(), watch), SimulatedRun.logs(run.entries())));
        }
    },
    /** A watch receives an event twice. */
    REPEATED_EVENT {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            List<WatchPiece> watch = new ArrayList<>(run.watch());
            int position = changes(run, random);
            watch.add(position, watch.get(position));
            return Optional.of(
                    new MutatedRun(SimulatedRun.history(run.operations(), watch), SimulatedRun.logs(run.entries())));
        }
    },
    /** A watch receives an event for the wrong instance. */
    WRONG_EVENT {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            List<WatchPiece> watch = new ArrayList<>(run.watch());
            int position = changes(run, random);
            try {
                WatchResponse.Builder response =
                        WatchResponse.parseFrom(watch.get(position).getReceived()).toBuilder();
                response.getChangesBuilder().getEventsBuilder(0).getKeyBuilder().setInstanceId("i9");
                watch.set(
                        position,
                        watch.get(position).toBuilder()
                                .setReceived(response.build().toByteString())
                                .build());
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
            return Optional.of(
                    new MutatedRun(SimulatedRun.history(run.operations(), watch), SimulatedRun.logs(run.entries())));
        }
    },
    /** One node's log differs from the others in one entry. */
    DIVERGED_LOG {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            List<ExportedEntry> other = new ArrayList<>(run.entries());
            int position = random.nextInt(other.size() - 1);
            other.set(position, other.get(position).toBuilder().setTerm(2).build());
            List<ExportedLog> logs = new ArrayList<>(SimulatedRun.logs(run.entries()));
            logs.set(2, new ExportedLog("n3", List.of(), other));
            return Optional.of(new MutatedRun(SimulatedRun.history(run.operations(), run.watch()), logs));
        }
    },
    /** One node reports a different state digest. */
    DIVERGED_STATE {
        @Override
        Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random) {
            List<ExportedEntry> entries = new ArrayList<>(run.entries());
            for (int i = 0; i < entries.size(); i++) {
                ExportedEntry.Builder entry = entries.get(i).toBuilder();
                if (entry.getEntry().getCommandsCount() > 0
                        && entry.getEntry().getCommands(0).hasCompareStates()) {
                    entry.getEntryBuilder()
                            .getCommandsBuilder(0)
                            .getCompareStatesBuilder()
                            .getReportsBuilder(1)
                            .setDigest(-1);
                    entries.set(i, entry.build());
                    return Optional.of(new MutatedRun(
                            SimulatedRun.history(run.operations(), run.watch()), SimulatedRun.logs(entries)));
                }
            }
            return Optional.empty();
        }
    };

    /** The history and the logs of a run after a mutation. */
    record MutatedRun(OperationHistory history, List<ExportedLog> logs) {}

    /** Returns the run with this mutation applied, or empty if the run has no suitable operation. */
    abstract Optional<MutatedRun> apply(SimulatedRun run, SplittableRandom random);

    private static GetInstanceResponse.Builder got(Operation.Builder operation) {
        return ((GetInstanceResponse) SimulatedRun.op(operation.build()).response()).toBuilder();
    }

    private static Optional<MutatedRun> change(
            SimulatedRun run,
            SplittableRandom random,
            Predicate<HistoryOp> where,
            UnaryOperator<Operation.Builder> change) {
        return pick(run, random, where)
                .map(position ->
                        with(run, position, change.apply(run.operations().get(position).record().toBuilder())));
    }

    private static Optional<Integer> pick(SimulatedRun run, SplittableRandom random, Predicate<HistoryOp> where) {
        List<Integer> positions = new ArrayList<>();
        for (int i = 0; i < run.operations().size(); i++) {
            if (where.test(run.operations().get(i))) {
                positions.add(i);
            }
        }
        return positions.isEmpty() ? Optional.empty() : Optional.of(positions.get(random.nextInt(positions.size())));
    }

    private static MutatedRun with(SimulatedRun run, int position, Operation.Builder operation) {
        List<HistoryOp> operations = new ArrayList<>(run.operations());
        operations.set(position, SimulatedRun.op(operation.build()));
        return new MutatedRun(SimulatedRun.history(operations, run.watch()), SimulatedRun.logs(run.entries()));
    }

    /** Returns the index of a random watch response with events, other than the last one. */
    private static int changes(SimulatedRun run, SplittableRandom random) {
        return 2 + random.nextInt(run.watch().size() - 3);
    }
}
