package io.serviceregistry.client;

/**
 * A precondition of a registration.
 *
 * @param absent if true, the registration fails with {@link InstanceExistsException} if the instance exists, even with an expired lease
 * @param previousLeaseId the caller's previous lease, or 0 for no such condition. The registration fails with
 *     {@link LeaseReplacedException} if the instance has since been granted a newer lease
 */
public record RegisterCondition(boolean absent, long previousLeaseId) {

    private static final RegisterCondition NONE = new RegisterCondition(false, 0);
    private static final RegisterCondition IF_ABSENT = new RegisterCondition(true, 0);

    public RegisterCondition {
        if (absent && previousLeaseId != 0) {
            throw new IllegalArgumentException("previousLeaseId: " + previousLeaseId + " (expected: 0 when absent)");
        }
    }

    /** Returns the empty condition: the registration replaces any existing one and fences the previous lease holder. */
    public static RegisterCondition none() {
        return NONE;
    }

    /** Returns the condition that the instance is not registered yet. */
    public static RegisterCondition ifAbsent() {
        return IF_ABSENT;
    }

    /** Returns the condition that the instance has not been granted a newer lease than {@code leaseId}. */
    public static RegisterCondition previousLease(long leaseId) {
        return new RegisterCondition(false, leaseId);
    }
}
