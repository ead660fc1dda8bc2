package io.serviceregistry.bench.robustness.checker.linearizability;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityChecker.Verdict;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Condition;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.Content;
import io.serviceregistry.bench.robustness.checker.linearizability.LinearizabilityOperation.ObservedInstance;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

/** Tests the linearizability search against a brute-force search and on specific histories. */
class LinearizabilityCheckerTest {
    private static final int HISTORIES = 6_000;
    private static final long MAX_STEPS = 1_000_000;
    private static final ServiceSequentialModel SERVICE = ServiceSequentialModel.of(
            List.of(new LinearizabilityOperation.Renew("a", 1, ""), new LinearizabilityOperation.Renew("b", 1, "")));

    @Test
    void agreesWithBruteForceSearch() {
        SplittableRandom random = new SplittableRandom(7);
        int linearizable = 0;
        int optional = 0;
        for (int i = 0; i < HISTORIES; i++) {
            List<TimedOperation<LinearizabilityOperation>> calls = randomHistory(random);
            boolean expected = hasOrder(calls, new BitSet(), SERVICE.initial());
            assertThat(LinearizabilityChecker.check(SERVICE, calls, MAX_STEPS).verdict())
                    .as("history %s: %s", i, calls)
                    .isEqualTo(expected ? Verdict.LINEARIZABLE : Verdict.NOT_LINEARIZABLE);
            linearizable += expected ? 1 : 0;
            optional += calls.stream().anyMatch(TimedOperation::isOptional) ? 1 : 0;
        }
        assertThat(linearizable).isBetween(HISTORIES / 10, HISTORIES * 9 / 10);
        assertThat(optional).isGreaterThan(HISTORIES / 4);
    }

    /** Searches for a linearization by brute force, trying every operation that no remaining operation precedes in real time. */
    private static boolean hasOrder(
            List<TimedOperation<LinearizabilityOperation>> calls, BitSet done, LinearizabilityState state) {
        long by = TimedOperation.NEVER; // the next operation takes effect before the earliest remaining return
        for (int i = done.nextClearBit(0); i < calls.size(); i = done.nextClearBit(i + 1)) {
            by = Math.min(by, calls.get(i).returnNanos());
        }
        if (by == TimedOperation.NEVER) {
            return true;
        }
        for (int i = done.nextClearBit(0); i < calls.size(); i = done.nextClearBit(i + 1)) {
            TimedOperation<LinearizabilityOperation> call = calls.get(i);
            if (isFirst(call, calls, done)) {
                for (LinearizabilityState next : SERVICE.next(state, call.operation(), call.callNanos(), by)) {
                    BitSet more = (BitSet) done.clone();
                    more.set(i);
                    if (hasOrder(calls, more, next)) {
                        return true;
                    }
                }
            }
        }
        return false;
    }

    private static boolean isFirst(
            TimedOperation<LinearizabilityOperation> call,
            List<TimedOperation<LinearizabilityOperation>> calls,
            BitSet done) {
        for (int i = done.nextClearBit(0); i < calls.size(); i = done.nextClearBit(i + 1)) {
            if (calls.get(i).returnNanos() < call.callNanos()) {
                return false;
            }
        }
        return true;
    }

    private static List<TimedOperation<LinearizabilityOperation>> randomHistory(SplittableRandom random) {
        List<TimedOperation<LinearizabilityOperation>> calls = new ArrayList<>();
        long leases = 0;
        for (int i = 2 + random.nextInt(5); i > 0; i--) {
            long call = random.nextInt(20);
            long end = random.nextInt(5) == 0 ? TimedOperation.NEVER : call + random.nextInt(12);
            boolean completed = end != TimedOperation.NEVER;
            String instance = random.nextInt(3) == 0 ? "b" : "a";
            long lease = 1L + random.nextInt(3);
            switch (random.nextInt(6)) {
                case 0, 1 ->
                    calls.add(new TimedOperation<>(register(instance, random, completed, ++leases), call, end));
                case 2 ->
                    calls.add(new TimedOperation<>(
                            new LinearizabilityOperation.Renew(
                                    instance, lease, completed ? random.nextInt(4) == 0 ? "UNKNOWN" : "RENEWED" : ""),
                            call,
                            end));
                case 3 ->
                    calls.add(new TimedOperation<>(
                            new LinearizabilityOperation.Deregister(
                                    instance,
                                    random.nextBoolean() ? 0 : lease,
                                    completed,
                                    completed && random.nextInt(3) == 0 ? "INSTANCE_NOT_FOUND" : ""),
                            call,
                            end));
                case 4 ->
                    calls.add(new TimedOperation<>(
                            new LinearizabilityOperation.Update(
                                    instance,
                                    0,
                                    0,
                                    Optional.of("v" + random.nextInt(3)),
                                    Optional.empty(),
                                    completed,
                                    "",
                                    completed ? 10 + random.nextInt(3) : 0),
                            call,
                            end));
                default -> calls.add(new TimedOperation<>(read(random, lease), call, call + random.nextInt(12)));
            }
        }
        return calls;
    }

    private static LinearizabilityOperation.Register register(
            String instance, SplittableRandom random, boolean completed, long lease) {
        boolean rejected = completed && random.nextInt(5) == 0;
        return new LinearizabilityOperation.Register(
                instance,
                new Content("v" + random.nextInt(3), "UP"),
                rejected ? Condition.IF_ABSENT : Condition.NONE,
                0,
                random.nextBoolean() ? 0 : 4,
                2,
                completed,
                rejected ? "INSTANCE_EXISTS" : "",
                completed ? lease : 0);
    }

    private static LinearizabilityOperation.Read read(SplittableRandom random, long lease) {
        ObservedInstance seen = new ObservedInstance(
                lease, 10 + random.nextInt(3), new Content("v" + random.nextInt(3), "UP"), false, false);
        return switch (random.nextInt(5)) {
            case 0, 1 -> new LinearizabilityOperation.Read(Map.of(), true, Optional.of("a"));
            case 2 ->
                new LinearizabilityOperation.Read(
                        Map.of(
                                "a",
                                seen,
                                "b",
                                new ObservedInstance(
                                        lease + 1, 10, new Content("v" + random.nextInt(3), "UP"), false, false)),
                        true,
                        Optional.empty());
            default -> new LinearizabilityOperation.Read(Map.of("a", seen), random.nextBoolean(), Optional.empty());
        };
    }

    @Test
    void reportsUndecidedAtTheStepLimit() {
        List<TimedOperation<LinearizabilityOperation>> calls = new ArrayList<>();
        for (int i = 1; i <= 14; i++) {
            calls.add(new TimedOperation<>(register("a", new SplittableRandom(i), false, i), 0, TimedOperation.NEVER));
        }
        ObservedInstance never = new ObservedInstance(99, 99, new Content("never written", "UP"), false, false);
        calls.add(new TimedOperation<>(
                new LinearizabilityOperation.Read(Map.of("a", never), true, Optional.empty()), 10, 20));
        assertThat(LinearizabilityChecker.check(SERVICE, calls, 20).verdict()).isEqualTo(Verdict.UNDECIDED);
    }

    @Test
    void decidesManyIndeterminateWritesInFewSteps() {
        List<TimedOperation<LinearizabilityOperation>> calls = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            for (String instance : List.of("a", "b")) {
                Content content = new Content("v" + i, "UP");
                calls.add(new TimedOperation<>(
                        new LinearizabilityOperation.Register(
                                instance, content, Condition.NONE, 0, 0, -1, false, "", 0),
                        i,
                        TimedOperation.NEVER));
            }
        }
        calls.add(new TimedOperation<>(seesBoth("v3", "v20", 7), 100, 110));
        calls.add(new TimedOperation<>(seesBoth("v11", "v20", 7), 120, 130));
        assertThat(LinearizabilityChecker.check(SERVICE, calls, 5_000).verdict())
                .isEqualTo(Verdict.LINEARIZABLE);
        calls.add(new TimedOperation<>(
                seesBoth("v11", "v20", 8), 140, 150)); // a new lease needs a second write of the value
        assertThat(LinearizabilityChecker.check(SERVICE, calls, 5_000).verdict())
                .isEqualTo(Verdict.NOT_LINEARIZABLE);
    }

    private static LinearizabilityOperation seesBoth(String a, String b, long lease) {
        return new LinearizabilityOperation.Read(
                Map.of(
                        "a", new ObservedInstance(lease + a.hashCode(), lease, new Content(a, "UP"), false, false),
                        "b", new ObservedInstance(lease, lease, new Content(b, "UP"), false, false)),
                true,
                Optional.empty());
    }

    @Test
    void rejectsAStaleRead() {
        List<TimedOperation<LinearizabilityOperation>> calls = new ArrayList<>();
        calls.add(new TimedOperation<>(write("old", 1), 0, 10));
        calls.add(new TimedOperation<>(write("new", 2), 20, 30));
        calls.add(new TimedOperation<>(sees("old", 1), 25, 40));
        assertThat(LinearizabilityChecker.check(SERVICE, calls, MAX_STEPS).verdict())
                .isEqualTo(Verdict.LINEARIZABLE);
        calls.add(new TimedOperation<>(sees("old", 1), 41, 50));
        assertThat(LinearizabilityChecker.check(SERVICE, calls, MAX_STEPS).verdict())
                .isEqualTo(Verdict.NOT_LINEARIZABLE);
    }

    @Test
    void anIndeterminateRenewalMayRecoverAnExpiredLease() {
        Content content = new Content("v", "UP");
        List<TimedOperation<LinearizabilityOperation>> calls = new ArrayList<>();
        calls.add(new TimedOperation<>(
                new LinearizabilityOperation.Register("a", content, Condition.NONE, 0, 4, -1, true, "", 1), 0, 1));
        calls.add(new TimedOperation<>(sees(new ObservedInstance(1, 10, content, true, false)), 5, 6));
        calls.add(new TimedOperation<>(sees(new ObservedInstance(1, 11, content, false, false)), 8, 9));
        assertThat(LinearizabilityChecker.check(SERVICE, calls, MAX_STEPS).verdict())
                .isEqualTo(Verdict.NOT_LINEARIZABLE);
        calls.add(new TimedOperation<>(new LinearizabilityOperation.Renew("a", 1, ""), 7, TimedOperation.NEVER));
        assertThat(LinearizabilityChecker.check(SERVICE, calls, MAX_STEPS).verdict())
                .isEqualTo(Verdict.LINEARIZABLE);
    }

    @Test
    void selfPreservationMayAdvanceTheRevisionOfAnExpiredInstanceUnobserved() {
        Content content = new Content("v", "UP");
        List<TimedOperation<LinearizabilityOperation>> calls = new ArrayList<>();
        calls.add(new TimedOperation<>(
                new LinearizabilityOperation.Register("a", content, Condition.NONE, 0, 4, -1, true, "", 1), 0, 1));
        calls.add(new TimedOperation<>(sees(new ObservedInstance(1, 10, content, true, false)), 5, 6));
        calls.add(new TimedOperation<>(sees(new ObservedInstance(1, 12, content, true, false)), 7, 8));
        assertThat(LinearizabilityChecker.check(SERVICE, calls, MAX_STEPS).verdict())
                .isEqualTo(Verdict.LINEARIZABLE);
        calls.add(new TimedOperation<>(sees(new ObservedInstance(1, 10, content, true, false)), 9, 10));
        assertThat(LinearizabilityChecker.check(SERVICE, calls, MAX_STEPS).verdict())
                .isEqualTo(Verdict.NOT_LINEARIZABLE);
    }

    private static LinearizabilityOperation write(String value, long lease) {
        return new LinearizabilityOperation.Register(
                "a", new Content(value, "UP"), Condition.NONE, 0, 0, -1, true, "", lease);
    }

    private static LinearizabilityOperation sees(String value, long lease) {
        return sees(new ObservedInstance(lease, lease, new Content(value, "UP"), false, false));
    }

    private static LinearizabilityOperation sees(ObservedInstance seen) {
        return new LinearizabilityOperation.Read(Map.of("a", seen), true, Optional.of("a"));
    }
}
