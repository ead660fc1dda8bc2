package io.serviceregistry.spring.internal;

import feign.Capability;
import feign.Client;
import java.io.IOException;

/** Adds failover to OpenFeign clients. One with a fixed URL chooses no instance, and is unaffected. Public for Feign's reflection. */
public final class FeignFailover implements Capability {
    private final BalancedServices services;

    FeignFailover(BalancedServices services) {
        this.services = services;
    }

    @Override
    public Client enrich(Client client) {
        return (request, options) -> {
            CallAttempts call = new CallAttempts();
            while (true) {
                try (var scope = call.bindToThread()) {
                    return client.execute(request, options);
                } catch (IOException failure) {
                    if (!call.failOver(services, request.httpMethod().name(), failure)) {
                        throw failure;
                    }
                }
            }
        };
    }
}
