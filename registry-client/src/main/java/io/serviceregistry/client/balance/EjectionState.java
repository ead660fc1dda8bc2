package io.serviceregistry.client.balance;

/**
 * The immutable failure history of one registration since its last successful call, for outlier ejection.
 *
 * <pre>
 * counting --enough consecutive failures--> ejected --ejection ends--> on probation --failure--> ejected for twice as long
 * any state --success--> history cleared
 * </pre>
 *
 * @param failures the number of consecutive failures before the first ejection
 * @param ejections the number of consecutive ejections, or 0 before the first
 * @param untilNanos the monotonic time at which the last ejection ends
 * @param onTrial true if the ejection was extended only to await the result of a trial call
 */
record EjectionState(int failures, int ejections, long untilNanos, boolean onTrial) {

    /** The state of a registration without recent failures. */
    static final EjectionState CLEAN = new EjectionState(0, 0, 0, false);

    /** Returns true if the ejection is in effect at the given time. The instance may still be called if too many others are ejected. */
    boolean isEjected(long nowNanos) {
        return ejections > 0 && nowNanos - untilNanos < 0;
    }

    /** Returns the state after one more failed call. Failures during an ejection are ignored, because those calls started before it. */
    EjectionState afterFailure(long nowNanos, OutlierLimits limits) {
        if (isEjected(nowNanos) && !onTrial) {
            return this;
        }
        boolean onProbation = ejections > 0;
        if (!onProbation && failures + 1 < limits.consecutiveFailures()) {
            return new EjectionState(failures + 1, 0, 0, false);
        }
        int number = ejections + 1;
        return new EjectionState(0, number, nowNanos + limits.ejectionNanos(number), false);
    }

    /** Returns the state after the start of a trial call. If that call never reports a result, another one follows. */
    EjectionState afterTrialStart(long nowNanos, OutlierLimits limits) {
        return new EjectionState(0, ejections, nowNanos + limits.ejectionNanos(1), true);
    }
}
