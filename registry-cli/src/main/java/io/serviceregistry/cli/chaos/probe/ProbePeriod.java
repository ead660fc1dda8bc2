package io.serviceregistry.cli.chaos.probe;

import java.util.List;

/** The calls that started between two Unix times. */
public record ProbePeriod(long fromMillis, long toMillis, List<ProbeCall> calls) {
    public static final ProbePeriod NONE = new ProbePeriod(0, 0, List.of());

    public ProbeSummary summary() {
        return ProbeSummary.of(calls, fromMillis, toMillis);
    }
}
