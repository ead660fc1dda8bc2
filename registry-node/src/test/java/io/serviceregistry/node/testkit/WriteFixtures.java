package io.serviceregistry.node.testkit;

import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.catalog.command.RegisterInstance;
import io.serviceregistry.node.core.catalog.command.RegisterInstance.Condition;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RequestId;

/** Factory methods for the commands that tests submit to the write path. */
public final class WriteFixtures {
    private WriteFixtures() {}

    /** Returns the spec of an instance of the service "pay". */
    public static InstanceSpec spec(String instanceId, long ttlMillis, long removeAfterMillis) {
        return InstanceSpec.builder(InstanceKey.of("default", "pay", instanceId))
                .weight(1)
                .ttlMillis(ttlMillis)
                .removeAfterMillis(removeAfterMillis)
                .build();
    }

    /** Returns an unconditional registration of an instance of the service "pay". */
    public static RegisterInstance register(String instanceId, long ttlMillis, long removeAfterMillis) {
        return new RegisterInstance(spec(instanceId, ttlMillis, removeAfterMillis), Condition.NONE, 0);
    }

    /** Returns a registration with a request id, which is safe to retry. */
    public static LoggedCommand withRequestId(String instanceId, long sequence) {
        RequestId request = new RequestId("client", sequence, 1, RequestId.ISSUED_UNKNOWN);
        return new LoggedCommand(request, LoggedCommand.NO_LIMIT, register(instanceId, 10_000, 10_000));
    }

    /** Returns a registration without a request id, which must not be retried if its outcome is unknown. */
    public static LoggedCommand withoutRequestId(String instanceId) {
        return LoggedCommand.internal(register(instanceId, 10_000, 10_000));
    }
}
