package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.stream.Stream;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.http.client.ReactorResourceFactory;

/** Starts Spring Boot applications on free loopback ports for tests, and sends HTTP requests to them. */
final class TestApplications {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private TestApplications() {}

    /** Starts an application with the given properties as command-line arguments, as {@code java -jar} would. */
    static ConfigurableApplicationContext start(
            Class<?> application, String name, String registry, String... properties) {
        String[] arguments = Stream.concat(
                        Stream.of(
                                "spring.application.name=" + name,
                                "serviceregistry.addresses=" + registry,
                                "server.address=127.0.0.1",
                                "server.port=0",
                                "spring.main.banner-mode=off",
                                "logging.level.root=WARN"),
                        Stream.of(properties))
                .map(each -> "--" + each)
                .toArray(String[]::new);
        return new SpringApplicationBuilder(application)
                .initializers((GenericApplicationContext context) ->
                        context.registerBean(ReactorResourceFactory.class, TestApplications::ownConnections))
                .run(arguments);
    }

    /**
     * Creates separate Reactor Netty resources. By default all applications in a JVM share them, and the first to stop closes them for all.
     */
    private static ReactorResourceFactory ownConnections() {
        ReactorResourceFactory resources = new ReactorResourceFactory();
        resources.setUseGlobalResources(false);
        return resources;
    }

    /** Returns the port of the application's web server. */
    static int port(ConfigurableApplicationContext application) {
        return application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /** Sends a GET request to the application, and returns the status code followed by the body. */
    static String get(ConfigurableApplicationContext application, String path) {
        return send(request(application, path).build());
    }

    static String post(ConfigurableApplicationContext application, String path, String json) {
        return send(request(application, path)
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json))
                .build());
    }

    /** Waits until the instances of a service have exactly these statuses. */
    static void awaitStatuses(RegistryClient client, String service, EffectiveStatus... statuses) {
        await().atMost(Duration.ofMinutes(1))
                .ignoreExceptions()
                .untilAsserted(() -> assertThat(
                                client.allInstances(ServiceQuery.of(service).withFilter(InstanceFilter.ALL)))
                        .extracting(Instance::status)
                        .containsExactly(statuses));
    }

    /** Waits until a service has one instance, which is UP. */
    static Instance awaitInstance(RegistryClient client, String service) {
        awaitStatuses(client, service, EffectiveStatus.UP);
        return client.discover(ServiceQuery.of(service)).instances().get(0);
    }

    private static HttpRequest.Builder request(ConfigurableApplicationContext application, String path) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(application) + path))
                .timeout(Duration.ofSeconds(30));
    }

    private static String send(HttpRequest request) {
        try {
            HttpResponse<String> response = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            return response.statusCode() + " " + response.body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
