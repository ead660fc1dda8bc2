package interop;

import java.time.Duration;
import java.util.List;
import org.kiwiproject.consul.AgentClient;
import org.kiwiproject.consul.Consul;
import org.kiwiproject.consul.cache.ServiceHealthCache;
import org.kiwiproject.consul.config.CacheConfig;
import org.kiwiproject.consul.config.ClientConfig;
import org.kiwiproject.consul.model.agent.ImmutableRegistration;
import org.kiwiproject.consul.model.agent.Registration.RegCheck;

/** Test driver for Kiwi's consul-client, with a TTL check. Caches only its own service, using blocking queries. */
final class KiwiClient implements Client {
    private final AgentClient agent;
    private final String id;
    private final Heartbeat heartbeat;
    private final ServiceHealthCache cache;

    KiwiClient(Start start) {
        CacheConfig retrySoon =
                CacheConfig.builder().withBackOffDelay(Duration.ofSeconds(1)).build();
        Consul consul = Consul.builder()
                .withUrl(start.registry())
                .withReadTimeoutMillis(20_000) // must exceed the cache's blocking wait of 10 s
                .withClientConfiguration(new ClientConfig(retrySoon))
                .build();
        agent = consul.agentClient();
        id = start.service() + '-' + start.port();
        agent.register(ImmutableRegistration.builder()
                .id(id)
                .name(start.service())
                .address(start.host())
                .port(start.port())
                .check(RegCheck.ttl(start.ttlSeconds()))
                .build());
        heartbeat = new Heartbeat(() -> agent.pass(id), () -> agent.fail(id));
        cache = ServiceHealthCache.newCache(consul.healthClient(), start.service());
        cache.start();
    }

    @Override
    public List<String> find(String service) {
        return cache.getMap().values().stream()
                .map(entry -> entry.getService())
                .map(found -> found.getAddress() + ':' + found.getPort())
                .toList();
    }

    @Override
    public void healthy(boolean healthy) {
        heartbeat.healthy(healthy);
    }

    @Override
    public void maintenance(boolean on) {
        agent.toggleMaintenanceMode(id, on, "a trial");
    }

    @Override
    public void stop() {
        cache.stop();
        heartbeat.stop();
        agent.deregister(id);
    }
}
