package interop;

import com.netflix.appinfo.InstanceInfo.InstanceStatus;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;
import org.springframework.cloud.netflix.eureka.serviceregistry.EurekaRegistration;
import org.springframework.context.ConfigurableApplicationContext;

/** Test driver for Spring Boot 3 and 4. The client kind selects a profile of {@code application.yaml}. */
public final class SpringClient implements Client {
    private final ConfigurableApplicationContext context;
    private final Registration registration;

    private SpringClient(Start start) {
        URI first = URI.create(start.registry().split(",")[0]);
        context = new SpringApplicationBuilder(ShopService.class)
                .profiles(start.kind())
                .properties(
                        "spring.application.name=" + start.service(),
                        "server.address=" + start.host(),
                        "server.port=" + start.port(),
                        "fleet.ttl=" + start.ttlSeconds(),
                        "eureka.client.service-url.defaultZone=" + start.registry(),
                        "spring.cloud.consul.host=" + first.getHost(),
                        "spring.cloud.consul.port=" + first.getPort())
                .run();
        registration = context.getBean(Registration.class);
    }

    public static void main(String[] args) throws IOException {
        Client.obey(SpringClient::new);
    }

    @Override
    public List<String> find(String service) {
        return context.getBean(DiscoveryClient.class).getInstances(service).stream()
                .map(instance -> instance.getHost() + ':' + instance.getPort())
                .toList();
    }

    @Override
    public void healthy(boolean healthy) {
        if (registration instanceof EurekaRegistration eureka) {
            eureka.getApplicationInfoManager().setInstanceStatus(healthy ? InstanceStatus.UP : InstanceStatus.DOWN);
        } else {
            // Changes /actuator/health, which both the HTTP check and the heartbeat read.
            AvailabilityChangeEvent.publish(context, healthy ? LivenessState.CORRECT : LivenessState.BROKEN);
        }
    }

    /** Sets the status in the same way as the actuator's {@code serviceregistry} endpoint. */
    @Override
    @SuppressWarnings("unchecked")
    public void maintenance(boolean on) {
        String back = registration instanceof EurekaRegistration ? "CANCEL_OVERRIDE" : "UP";
        context.getBean(ServiceRegistry.class).setStatus(registration, on ? "OUT_OF_SERVICE" : back);
    }

    @Override
    public void stop() {
        context.close();
    }
}
