package io.serviceregistry.node.api.incident;

import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;

/** A state machine at the newest feature level, in which leases expire on time unless they have no TTL. */
final class OutageFixture {
    final StateMachineDriver registry = StateMachineDriver.started();

    OutageFixture() {
        registry.stampWallTime(0);
    }

    /** Registers an instance that never renews, on a host that is named after its id. */
    LeaseExpiryCandidate register(String path, String zone, long ttlMillis, long removeAfterMillis) {
        Endpoint endpoint =
                new Endpoint("", "http://ana:secret@" + Fixtures.key(path).instanceId() + ":80/a@b?token=secret");
        return registry.register(Fixtures.register(Fixtures.spec(path, ttlMillis, removeAfterMillis).toBuilder()
                .zone(zone)
                .endpoints(List.of(endpoint))
                .build()));
    }

    void registerLive(String path, String zone) {
        register(path, zone, InstanceSpec.NO_TTL, 0);
    }

    void runSeconds(int seconds) {
        for (int i = 0; i < seconds; i++) {
            registry.advance(1_000);
            registry.expireAll();
        }
    }

    CatalogView view() {
        return new CatalogView(registry.image());
    }
}
