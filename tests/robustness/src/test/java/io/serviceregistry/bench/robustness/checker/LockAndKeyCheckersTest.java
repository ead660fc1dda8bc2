package io.serviceregistry.bench.robustness.checker;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.serviceregistry.bench.history.proto.HistoryHeader;
import io.serviceregistry.bench.history.proto.Operation;
import io.serviceregistry.bench.history.proto.Outcome;
import io.serviceregistry.bench.robustness.history.HistoryOp;
import io.serviceregistry.bench.robustness.history.OperationHistory;
import io.serviceregistry.bench.robustness.model.ModelCommandResult;
import io.serviceregistry.bench.robustness.model.RegistryModel;
import io.serviceregistry.proto.log.v1.Entry;
import io.serviceregistry.proto.log.v1.NameRecord;
import io.serviceregistry.proto.v1.AcquireLockRequest;
import io.serviceregistry.proto.v1.AcquireLockResponse;
import io.serviceregistry.proto.v1.TransactRequest;
import io.serviceregistry.proto.v1.TransactResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the checkers of fencing tokens, of the counter and of lock responses on short hand-written histories. */
class LockAndKeyCheckersTest {
    private final List<HistoryOp> history = new ArrayList<>();

    @Test
    void acceptsRisingTokensAndAGapThatAnIndeterminateIncrementExplains() throws Exception {
        acquired(1, 10);
        increment(10, 1, Outcome.OUTCOME_OK);
        acquired(2, 12);
        increment(12, 2, Outcome.OUTCOME_INDETERMINATE);
        increment(14, 3, Outcome.OUTCOME_OK);

        assertThat(check().isClean()).isTrue();
    }

    @Test
    void reportsATokenOfTwoSessionsAndAFallingToken() throws Exception {
        acquired(1, 10);
        acquired(2, 10);
        acquired(3, 9);

        assertThat(check().text())
                .contains(
                        "which session 1 has too",
                        "returned token 9 after token 10",
                        "UNDECIDED no lock holder has incremented");
    }

    @Test
    void reportsALostUpdateAStaleWriteAndAnUnexplainedValue() throws Exception {
        increment(12, 1, Outcome.OUTCOME_OK);
        increment(14, 1, Outcome.OUTCOME_OK);
        increment(10, 2, Outcome.OUTCOME_OK);
        increment(16, 3, Outcome.OUTCOME_NOT_APPLIED);
        increment(18, 4, Outcome.OUTCOME_OK);

        assertThat(check().text())
                .contains("lost an update", "after a write with token 14", "no increment explains", "3 violations");
    }

    @Test
    void aRunMustContinueUntilAnIncrementIsAcknowledged() throws Exception {
        acquired(1, 10);
        increment(10, 1, Outcome.OUTCOME_INDETERMINATE);
        assertThat(hasRequiredOperations()).isFalse();

        increment(12, 2, Outcome.OUTCOME_OK);
        assertThat(hasRequiredOperations()).isTrue();
    }

    @Test
    void reportsAWaiterThatOvertakesAnother() throws Exception {
        Entry.Builder entry = Entry.newBuilder().setProposerTerm(1);
        entry.addCommandsBuilder()
                .getRaiseFeatureLevelBuilder()
                .setProposerTerm(1)
                .setLevel(7);
        NameRecord lock =
                NameRecord.newBuilder().setNamespace("default").setName("a").build();
        for (int session = 1; session <= 3; session++) {
            entry.addCommandsBuilder().getOpenSessionBuilder().setName(lock);
            entry.addCommandsBuilder()
                    .getAcquireLockBuilder()
                    .setLock(lock)
                    .setSessionId(session)
                    .setEnqueue(true);
        }
        entry.addCommandsBuilder().getReleaseLockBuilder().setLock(lock).setSessionId(1);
        List<ModelCommandResult> effects = new RegistryModel().apply(1, 1, entry.build());
        List<HistoryOp> reported = new ArrayList<>();
        LockAndKeyResponseChecker checker = new LockAndKeyResponseChecker((guarantee, op, what) -> reported.add(op));
        effects.forEach(checker::track);

        checker.checkWrite(acquired(1, 2), effects.get(2).outcome());
        checker.checkWrite(acquired(2, 7), effects.get(4).outcome());
        HistoryOp overtaking = acquired(3, 7);
        checker.checkWrite(overtaking, effects.get(6).outcome());
        checker.finish();

        assertThat(reported).containsExactly(overtaking);
    }

    private HistoryOp acquired(long session, long token) throws Exception {
        return add(
                AcquireLockRequest.newBuilder()
                        .setName("a")
                        .setSessionId(session)
                        .setWaitMillis(1)
                        .build(),
                AcquireLockResponse.newBuilder()
                        .setAcquired(true)
                        .setToken(token)
                        .build(),
                Outcome.OUTCOME_OK);
    }

    private void increment(long token, long value, Outcome outcome) throws Exception {
        TransactRequest.Builder request = TransactRequest.newBuilder();
        request.addConditionsBuilder().setLock("a").setToken(token);
        request.addWritesBuilder().setKey(FencedCounterChecker.KEY).setFlags(value);
        add(
                request.build(),
                TransactResponse.newBuilder().setRevision(history.size()).build(),
                outcome);
    }

    private HistoryOp add(Message request, Message response, Outcome outcome) throws Exception {
        Operation.Builder operation = HistoryOp.Kind.of(request)
                .newOperation(request)
                .setCallNanos(2L * history.size())
                .setReturnNanos(2L * history.size() + 1)
                .setOutcome(outcome)
                .setResponse(response.toByteString());
        history.add(HistoryOp.of(operation.build()));
        return history.get(history.size() - 1);
    }

    private boolean hasRequiredOperations() {
        return HistoryChecker.hasRequiredOperations(
                new OperationHistory(HistoryHeader.getDefaultInstance(), history, new TreeMap<>(), List.of(), false));
    }

    private RobustnessReport check() {
        RobustnessReport report = new RobustnessReport();
        FencedCounterChecker.check(history, report);
        return report;
    }
}
