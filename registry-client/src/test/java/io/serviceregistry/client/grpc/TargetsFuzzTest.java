package io.serviceregistry.client.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.ClusterChoice;
import io.serviceregistry.node.testkit.ParserFuzzer;
import io.serviceregistry.node.testkit.ParserFuzzer.NeverThrown;
import java.net.URI;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Fuzzes the parsers of channel targets and endpoint URIs. */
class TargetsFuzzTest {
    @Test
    void targets() {
        ParserFuzzer.text(getClass(), "registry:///shop/pay%6Dents", IllegalArgumentException.class, text -> {
            RegistryTarget target = RegistryTarget.parse(URI.create(text));
            assertThat(target.namespace() + '/' + target.service()).matches("[^/]*/[^/]+");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"https://me@pay_1.example/a%20b?c=d#e", "grpc://[2001:db8::7]:65535"})
    void endpoints(String good) {
        assertThat(EndpointUri.read(good)).isPresent();
        ParserFuzzer.text(
                getClass(),
                good,
                NeverThrown.class,
                text -> EndpointUri.read(text).ifPresent(uri -> {
                    assertThat(uri.host()).isNotEmpty();
                    assertThat(uri.port()).isBetween(1, 65_535);
                }));
    }

    @Test
    void targetsWithAChoiceOfCluster() {
        assertThat(RegistryTarget.parse(URI.create("registry:///a?cluster=west"))
                        .cluster())
                .isEqualTo(ClusterChoice.named("west"));
        String good = "registry:///shop/a?failover&min-healthy=3";
        assertThat(RegistryTarget.parse(URI.create(good)).cluster()).isEqualTo(ClusterChoice.failover(3));
        ParserFuzzer.text(
                getClass(), good, IllegalArgumentException.class, text -> RegistryTarget.parse(URI.create(text)));
    }
}
