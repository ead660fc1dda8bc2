package io.serviceregistry.node.testkit;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.error.ApiException;
import org.assertj.core.api.Condition;

/** AssertJ conditions for the errors that clients receive. */
public final class ErrorConditions {
    private ErrorConditions() {}

    /** Matches an {@link ApiException} with the given reason. */
    public static Condition<Throwable> errorCode(ErrorCode code) {
        return new Condition<>(
                thrown -> thrown instanceof ApiException error && error.code() == code, "the reason %s", code);
    }
}
