package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.core.env.MapPropertySource;
import org.springframework.mock.env.MockEnvironment;

class PropertyBindHandlerTest {

    @ParameterizedTest
    @CsvSource({"10, PT10S", "0, PT0S", "10ms, PT0.01S", "500, PT0.5S", "2000, PT2S", "500s, PT500S", "${X:5}, PT5S"})
    void aDrainWithoutAUnitIsInSecondsUnlessOnlyMillisecondsMakeSense(String text, Duration expected) {
        assertThat(bind(Map.of("serviceregistry.registration.drain", text))
                        .registration()
                        .drain())
                .isEqualTo(expected);
    }

    @Test
    void numbersFromYamlAreReadTheSameWay() {
        ServiceRegistryProperties properties = bind(Map.of(
                "serviceregistry.instance.ttl", 30,
                "serviceregistry.registration.requiredWithin", 20_000,
                "serviceregistry.registration.health-interval", 5,
                "serviceregistry.discovery.heartbeat-interval", 3));

        assertThat(properties.instance().ttl()).hasSeconds(30);
        assertThat(properties.registration().requiredWithin()).hasSeconds(20);
        assertThat(properties.registration().healthInterval()).hasSeconds(5);
        assertThat(properties.discovery().heartbeatInterval()).hasSeconds(3);
    }

    @Test
    void aBlankValueCountsAsUnset() {
        assertThat(bind(Map.of(
                        "serviceregistry.instance.host", "${POD_IP:}",
                        "serviceregistry.instance.id", "${POD_NAME:}",
                        "serviceregistry.instance.scheme", " ",
                        "serviceregistry.instance.management-url", "",
                        "serviceregistry.instance.weight", "",
                        "serviceregistry.instance.tags", "",
                        "serviceregistry.instance.ttl", " ",
                        "serviceregistry.registration.health-group", "")))
                .isEqualTo(bind(Map.of()));
    }

    @Test
    void aBlankNamespaceIsRejected() {
        assertThatThrownBy(() -> bind(Map.of("serviceregistry.namespace", "${NAMESPACE:}")))
                .rootCause()
                .hasMessageContaining("serviceregistry.namespace");
    }

    @Test
    void spacesAreRemovedExceptInMetadata() {
        var instance = bind(Map.of(
                        "serviceregistry.instance.zone", "eu-1 ",
                        "serviceregistry.instance.metadata.note", "a ",
                        "serviceregistry.instance.metadata.empty", ""))
                .instance();

        assertThat(instance.zone()).isEqualTo("eu-1");
        assertThat(instance.metadata()).isEqualTo(Map.of("note", "a ", "empty", ""));
    }

    @Test
    void aNegativeDurationIsRejected() {
        assertThatThrownBy(() -> bind(Map.of("serviceregistry.registration.drain", "-1s")))
                .rootCause()
                .hasMessageContaining("serviceregistry.registration.drain");
    }

    private static ServiceRegistryProperties bind(Map<String, Object> properties) {
        MockEnvironment environment = new MockEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", properties));
        return Binder.get(environment)
                .bindOrCreate(
                        "serviceregistry",
                        Bindable.of(ServiceRegistryProperties.class),
                        new PropertyBindHandler(BindHandler.DEFAULT));
    }
}
