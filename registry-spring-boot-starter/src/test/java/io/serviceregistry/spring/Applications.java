package io.serviceregistry.spring;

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

/** Applications of a test, at free ports of the loopback address, and calls to them. */
final class Applications {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private Applications() {}

    /** Starts one, as {@code java -jar} would with these arguments. */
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
                        context.registerBean(ReactorResourceFactory.class, Applications::ownConnections))
                .run(arguments);
    }

    /** By default all applications of a JVM share Reactor Netty's connections, and the first that ends closes them under the others. */
    private static ReactorResourceFactory ownConnections() {
        ReactorResourceFactory resources = new ReactorResourceFactory();
        resources.setUseGlobalResources(false);
        return resources;
    }

    /** Where one takes calls. */
    static int port(ConfigurableApplicationContext application) {
        return application.getEnvironment().getRequiredProperty("local.server.port", Integer.class);
    }

    /** Calls one; the answer's status comes before its body. */
    static String get(ConfigurableApplicationContext application, String path) {
        URI uri = URI.create("http://127.0.0.1:" + port(application) + path);
        HttpRequest request =
                HttpRequest.newBuilder(uri).timeout(Duration.ofSeconds(30)).build();
        try {
            HttpResponse<String> answer = HTTP.send(request, HttpResponse.BodyHandlers.ofString());
            return answer.statusCode() + " " + answer.body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
