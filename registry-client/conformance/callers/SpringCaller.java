import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.http.HttpMethod;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.http.client.reactive.JdkClientHttpConnector;
import org.springframework.web.client.RestClient;
import org.springframework.web.reactive.function.client.WebClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/** Sends calls with Spring's load-balanced clients. ../adapters.py describes the commands. Each object is one session. */
public final class SpringCaller extends JdkCaller {
    private static ApplicationContext application;

    private volatile Arguments session;

    @EnableAutoConfiguration
    static class Application {
        @Bean
        @LoadBalanced
        RestClient.Builder blocking() {
            return RestClient.builder();
        }

        @Bean
        @LoadBalanced
        WebClient.Builder reactive() {
            return WebClient.builder();
        }
    }

    public static void main(String[] args) {
        serve(SpringCaller::new);
    }

    @Override
    void connect(Arguments a) {
        session = a;
        if (a.direct.isEmpty()) {
            application(a.addresses).getBean(DiscoveryClient.class).getInstances(a.service);
        }
    }

    @Override
    Reply send(Arguments a) {
        boolean plain = !session.direct.isEmpty();
        URI uri = URI.create((plain ? session.direct : "http://" + session.service) + a.path);
        if (session.adapter.equals("rest-client")) {
            return send(plain ? RestClient.builder() : application.getBean(RestClient.Builder.class).clone(), uri, a);
        }
        return send(plain ? WebClient.builder() : application.getBean(WebClient.Builder.class).clone(), uri, a);
    }

    private Reply send(RestClient.Builder client, URI uri, Arguments a) {
        var factory = new JdkClientHttpRequestFactory(http(a.follow));
        factory.setReadTimeout(seconds(a.timeout));
        // Any interceptor makes Spring buffer the body, which the plain client needs to repeat it after a redirect.
        client.requestFactory(factory).requestInterceptor((request, body, next) -> next.execute(request, body));
        var request = client.build().method(method(a)).uri(uri);
        a.headers.forEach(request::header);
        if (a.size > 0) {
            request.body(new byte[a.size]);
        }
        int limit = Map.of("none", 0, "first", 1).getOrDefault(a.read, Integer.MAX_VALUE);
        return request.exchange((sent, response) -> {
            try (var body = response.getBody()) { // otherwise closing the response would read an endless body
                return new Reply(response.getStatusCode().value(), new String(body.readNBytes(limit), StandardCharsets.UTF_8));
            }
        });
    }

    private Reply send(WebClient.Builder client, URI uri, Arguments a) {
        var request = client.clientConnector(new JdkClientHttpConnector(http(a.follow))).build().method(method(a)).uri(uri);
        a.headers.forEach(request::header);
        if (a.size > 0) {
            request.body(a.upload ? Flux.just(new byte[a.size]) : Mono.just(new byte[a.size]), byte[].class);
        }
        return request.exchangeToMono(response -> {
                    Mono<String> body = switch (a.read) {
                        case "none" -> Mono.empty();
                        case "first" -> response.bodyToFlux(String.class).next();
                        default -> response.bodyToMono(String.class);
                    };
                    return body.defaultIfEmpty("").map(text -> new Reply(response.statusCode().value(), text));
                })
                .timeout(seconds(a.cancel > 0 ? a.cancel : a.timeout))
                .block();
    }

    private static HttpMethod method(Arguments a) {
        return a.size > 0 ? HttpMethod.POST : HttpMethod.GET;
    }

    private static synchronized ApplicationContext application(List<String> addresses) {
        if (application == null) {
            application = SpringApplication.run(
                    Application.class,
                    "--serviceregistry.addresses=" + String.join(",", addresses),
                    "--serviceregistry.registration.enabled=false",
                    "--spring.main.web-application-type=none",
                    "--spring.cloud.config.enabled=false");
        }
        return application;
    }
}
