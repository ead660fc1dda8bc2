package interop;

import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/** Registers with the starter, and reports the instances that it discovers. */
@EnableAutoConfiguration
@RestController
class TeamService {
    private final DiscoveryClient discovery;

    TeamService(DiscoveryClient discovery) {
        this.discovery = discovery;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(TeamService.class, arguments);
    }

    @GetMapping("/instances")
    List<String> instances(@RequestParam("service") String service) {
        return discovery.getInstances(service).stream()
                .map(ServiceInstance::getInstanceId)
                .toList();
    }
}
