package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;

/**
 * Identifies one registration of an instance by key and lease id. Call statistics do not carry over to the next registration, because that
 * is usually a new process.
 */
record RegistrationId(InstanceKey key, long leaseId) {

    static RegistrationId of(Instance instance) {
        return new RegistrationId(instance.key(), instance.leaseId());
    }
}
