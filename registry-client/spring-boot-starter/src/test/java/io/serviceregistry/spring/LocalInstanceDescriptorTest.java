package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.boot.convert.ApplicationConversionService;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;

class LocalInstanceDescriptorTest {

    @Test
    void nameAndWebServerAreEnough() {
        InstanceSpec spec = describe("spring.application.name=payment", "server.address=10.0.0.7");
        assertThat(spec.key()).isEqualTo(InstanceKey.of("default/payment", "10.0.0.7:8080"));
        assertThat(spec.endpoints()).containsExactly(new Endpoint("http", "http://10.0.0.7:8080"));
    }

    @Test
    void aWildcardBindRegistersTheMachineAddress() {
        InstanceSpec spec = describe("spring.application.name=payment", "server.address=0.0.0.0");
        assertThat(spec.endpoints().get(0).uri())
                .matches("http://.+:8080")
                .doesNotContain("0.0.0.0:")
                .doesNotContain("localhost");
    }

    @Test
    void propertiesOverrideDetectedValues() {
        InstanceSpec spec = describe(
                "spring.application.name=payment",
                "serviceregistry.namespace=shop",
                "serviceregistry.instance.id=p1",
                "serviceregistry.instance.host=payment.example.com",
                "serviceregistry.instance.port=443",
                "serviceregistry.instance.scheme=https",
                "serviceregistry.instance.management-url=https://payment.example.com/health",
                "serviceregistry.instance.zone=eu-1",
                "serviceregistry.instance.weight=50",
                "serviceregistry.instance.warmup=30",
                "serviceregistry.instance.tags=canary,java",
                "serviceregistry.instance.metadata.version=2",
                "serviceregistry.instance.ttl=5s");
        assertThat(spec)
                .isEqualTo(InstanceSpec.of(new InstanceKey("shop", "payment", "p1"))
                        .withEndpoint("https", "https://payment.example.com:443")
                        .withEndpoint("management", "https://payment.example.com/health")
                        .withZone("eu-1")
                        .withWeight(50)
                        .withTags(Set.of("canary", "java"))
                        .withMetadata("version", "2")
                        .withWarmup(Duration.ofSeconds(30))
                        .withLease(LeasePolicy.ofTtl(Duration.ofSeconds(5))));
    }

    @Test
    void aCertificateOfTheWebServerMeansHttps() {
        String[] server = {"spring.application.name=payment", "server.address=::1", "server.ssl.bundle=web"};
        assertThat(describe(server).endpoints())
                .containsExactly(new Endpoint("https", "https://[0:0:0:0:0:0:0:1]:8080"));
        assertThat(describe(server[0], server[1], server[2], "server.ssl.enabled=false")
                        .endpoints())
                .containsExactly(new Endpoint("http", "http://[0:0:0:0:0:0:0:1]:8080"));
    }

    @Test
    void registersTheActuatorOnASharedOrSeparatePort() {
        String[] server = {"spring.application.name=payment", "server.address=10.0.0.7", "local.management.port=8080"};
        assertThat(describe(server[0], server[1], server[2], "server.servlet.context-path=/api")
                        .endpoints())
                .contains(new Endpoint("management", "http://10.0.0.7:8080/api/actuator"));
        assertThat(describe(
                                server[0],
                                server[1],
                                "local.management.port=9090",
                                "server.servlet.context-path=/api",
                                "management.endpoints.web.base-path=/manage")
                        .endpoints())
                .contains(new Endpoint("management", "http://10.0.0.7:9090/manage"));
    }

    @Test
    void aKeyStoreWithoutAFileMeansHttps() {
        assertThat(actuator(8080, "server.ssl.key-store-type=PKCS11")).startsWith("https:");
    }

    @Test
    void aManagementPortHasTheWebServersTlsUnlessItHasItsOwn() {
        assertThat(actuator(9090, "server.ssl.bundle=web")).startsWith("https:");
        assertThat(actuator(9090, "server.ssl.bundle=web", "management.server.ssl.enabled=false"))
                .startsWith("http:");
    }

    @Test
    void registersTheActuatorAtItsReachableAddress() {
        assertThat(actuator(9090, "management.server.address=10.1.0.7")).isEqualTo("http://10.1.0.7:9090/actuator");
        assertThat(actuator(8080, "serviceregistry.instance.port=443", "serviceregistry.instance.scheme=https"))
                .isEqualTo("https://10.0.0.7:443/actuator");
    }

    @Test
    void pathsAreReadAsSpringBootReadsThem() {
        assertThat(actuator(8080, "server.servlet.context-path=/", "spring.mvc.servlet.path=/api/"))
                .isEqualTo("http://10.0.0.7:8080/api/actuator");
        assertThat(actuator(8080, "spring.webflux.base-path=api")).isEqualTo("http://10.0.0.7:8080/api/actuator");
    }

    @Test
    void reportsAMissingApplicationNameByProperty() {
        assertThatThrownBy(() -> describe("server.address=10.0.0.7"))
                .hasMessageContaining("spring.application.name")
                .hasMessageContaining("serviceregistry.registration.enabled=false");
    }

    @Test
    void aGrpcServerBesideTheWebServerIsAnotherEndpoint() throws IOException {
        Server grpc = NettyServerBuilder.forAddress(new InetSocketAddress("127.0.0.1", 0))
                .build()
                .start();
        String[] web = {"spring.application.name=payment", "server.address=10.0.0.7", "local.management.port=8080"};
        Endpoint actuator = new Endpoint("management", "http://10.0.0.7:8080/actuator");
        try {
            assertThat(describeWith(grpc, web).endpoints())
                    .containsExactly(
                            new Endpoint("http", "http://10.0.0.7:8080"),
                            new Endpoint("grpc", "grpc://127.0.0.1:" + grpc.getPort()),
                            actuator);
            assertThat(describeWith(grpc, web[0], web[1], web[2], "serviceregistry.instance.scheme=grpcs")
                            .endpoints())
                    .containsExactly(new Endpoint("grpc", "grpcs://127.0.0.1:" + grpc.getPort()), actuator);
        } finally {
            grpc.shutdownNow();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "ttl, 30ms",
        "ttl, 25h",
        "port, 0",
        "port, 70000",
        "weight, 0",
        "zone, eu 1",
        "host, http://payment",
        "host, payment:8080",
        "host, ${POD_IP}",
        "id, ${POD_NAME}",
        "scheme, https://"
    })
    void aValueThatCanNeverBeRegisteredIsRejectedWithItsProperty(String name, String value) {
        String property = "serviceregistry.instance." + name;

        assertThatThrownBy(() -> describe("spring.application.name=payment", property + '=' + value))
                .hasMessageContaining(property);
    }

    private static String actuator(int port, String... properties) {
        Stream<String> server = Stream.of(
                "spring.application.name=payment", "server.address=10.0.0.7", "local.management.port=" + port);
        return describe(Stream.concat(server, Stream.of(properties)).toArray(String[]::new))
                .endpoints()
                .get(1)
                .uri();
    }

    private static InstanceSpec describe(String... properties) {
        return describeWith(null, properties);
    }

    private static InstanceSpec describeWith(@Nullable Server grpc, String... properties) {
        MockEnvironment environment = new MockEnvironment();
        environment.setConversionService(new ApplicationConversionService()); // as Spring Boot does
        Map<String, String> pairs = Arrays.stream(properties)
                .map(each -> each.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        pairs.forEach(environment::setProperty);
        ServiceRegistryProperties bound = new Binder(new MapConfigurationPropertySource(pairs))
                .bindOrCreate("serviceregistry", ServiceRegistryProperties.class);
        environment.setProperty("local.server.port", "8080");
        try (var context = new GenericApplicationContext()) {
            context.setEnvironment(environment);
            if (grpc != null) {
                context.getBeanFactory().registerSingleton("grpc", grpc);
            }
            context.refresh();
            return new LocalInstanceDescriptor(
                            bound,
                            environment,
                            new ApplicationServers(context),
                            new MachineAddress(bound.nodes(), environment))
                    .spec();
        }
    }
}
