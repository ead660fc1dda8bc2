package interop;

import com.ecwid.consul.v1.ConsulClient;
import com.ecwid.consul.v1.agent.model.NewService;
import com.ecwid.consul.v1.health.HealthServicesRequest;
import java.net.URI;
import java.util.List;

/** Test driver for Ecwid's consul-api, with a TTL check. */
final class ConsulApiClient implements Client {
    private final ConsulClient consul;
    private final String id;
    private final Heartbeat heartbeat;

    ConsulApiClient(Start start) {
        URI registry = URI.create(start.registry());
        consul = new ConsulClient(registry.getHost(), registry.getPort());
        id = start.service() + '-' + start.port();
        NewService.Check check = new NewService.Check();
        check.setTtl(start.ttlSeconds() + "s");
        NewService service = new NewService();
        service.setId(id);
        service.setName(start.service());
        service.setAddress(start.host());
        service.setPort(start.port());
        service.setCheck(check);
        consul.agentServiceRegister(service);
        String checkId = "service:" + id;
        heartbeat = new Heartbeat(() -> consul.agentCheckPass(checkId), () -> consul.agentCheckFail(checkId));
    }

    @Override
    public List<String> find(String service) {
        HealthServicesRequest passing =
                HealthServicesRequest.newBuilder().setPassing(true).build();
        return consul.getHealthServices(service, passing).getValue().stream()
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
        consul.agentServiceSetMaintenance(id, on);
    }

    @Override
    public void stop() {
        heartbeat.stop();
        consul.agentServiceDeregister(id);
    }
}
