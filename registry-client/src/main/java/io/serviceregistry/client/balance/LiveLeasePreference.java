package io.serviceregistry.client.balance;

import io.serviceregistry.client.Instance;
import java.util.List;

/**
 * Prefers instances with a valid lease while a service is in self-preservation. The registry then reports expired instances as healthy,
 * because a network failure is the likely cause, but some of them may really be dead.
 *
 * <p>Only instances with a valid lease are called if each then gets at most {@value #MAX_LOAD_FACTOR} times its normal load, that is, if they
 * are at least a quarter of the healthy ones. Otherwise all are called, so that a few survivors are not overloaded.
 */
final class LiveLeasePreference {
    private static final int MAX_LOAD_FACTOR = 4;

    private LiveLeasePreference() {}

    static List<Instance> of(List<Instance> healthy) {
        List<Instance> live =
                healthy.stream().filter(instance -> !instance.held()).toList();
        return live.size() * MAX_LOAD_FACTOR >= healthy.size() ? live : healthy;
    }
}
