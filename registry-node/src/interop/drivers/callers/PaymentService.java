package interop;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;

/** Both an instance of the service "payment" and its caller. The class path decides which registry it uses. */
@EnableAutoConfiguration
@RestController
class PaymentService {
    private final ApplicationContext context;
    private RestClient client;
    private volatile boolean hung;

    PaymentService(ApplicationContext context) {
        this.context = context;
    }

    public static void main(String[] arguments) {
        SpringApplication.run(PaymentService.class, arguments);
    }

    /** Not a default candidate, because the Eureka client would use it to call its own server. */
    @Bean(defaultCandidate = false)
    @LoadBalanced
    static RestClient.Builder restClient() {
        return RestClient.builder();
    }

    @PostMapping("/charges")
    String charge() throws InterruptedException {
        while (hung) {
            Thread.sleep(100);
        }
        return context.getEnvironment().getProperty("server.port");
    }

    @PostMapping("/hang")
    void hang(@RequestParam("on") boolean on) {
        hung = on;
    }

    /** Builds the caller's client, with a read timeout unless that is 0. */
    @PostMapping("/client")
    synchronized void buildClient(@RequestParam("timeout") int seconds) {
        RestClient.Builder builder =
                context.getBean("restClient", RestClient.Builder.class).clone();
        if (seconds > 0) {
            JdkClientHttpRequestFactory requests = new JdkClientHttpRequestFactory();
            requests.setReadTimeout(Duration.ofSeconds(seconds));
            builder.requestFactory(requests);
        }
        client = builder.build();
    }

    /** Makes sequential calls, and returns for each the port that responded, or 0 if it failed. */
    @PostMapping("/calls")
    synchronized List<Integer> call(@RequestParam("count") int count) {
        String url = "http://" + context.getEnvironment().getProperty("callee", "payment") + "/charges";
        List<Integer> ports = new ArrayList<>();
        while (ports.size() < count) {
            try {
                ports.add(Integer.valueOf(client.post().uri(url).retrieve().body(String.class)));
            } catch (RuntimeException e) {
                System.out.println("call failed: " + e);
                ports.add(0);
            }
        }
        return ports;
    }
}
