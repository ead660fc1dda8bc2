package demo;

import java.time.Instant;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

/** The application of the Spring guide. It registers, and calls its own health endpoint by service name. */
@SpringBootApplication
public class OrderApplication {
    @Bean
    @LoadBalanced
    RestClient.Builder restClient() {
        return RestClient.builder();
    }

    public static void main(String[] args) throws InterruptedException {
        try (ConfigurableApplicationContext context = SpringApplication.run(
                OrderApplication.class, "--spring.application.name=order", "--server.address=127.0.0.1", "--server.port=0")) {
            callItself(context);
        }
        System.out.println("PASSED");
    }

    static void callItself(ApplicationContext context) throws InterruptedException {
        Instant deadline = Instant.now().plusSeconds(60);
        while (context.getBean(DiscoveryClient.class).getInstances("order").isEmpty() && Instant.now().isBefore(deadline)) {
            Thread.sleep(100);
        }
        RestClient client = context.getBean(RestClient.Builder.class).build();
        String health = client.get().uri("http://order/actuator/health").retrieve().body(String.class);
        if (!health.contains("UP")) {
            throw new AssertionError(health);
        }
    }
}
