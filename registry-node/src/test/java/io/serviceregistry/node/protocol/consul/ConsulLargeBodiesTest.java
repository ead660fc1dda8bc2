package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.access.SetClosed;
import io.serviceregistry.node.core.permission.AccessRule;
import io.serviceregistry.node.testkit.AuthFixtures;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ConsulLargeBodiesTest {
    @Test
    void parsesALargeBodyOnlyForAKnownCaller() throws Exception {
        try (ConsulApiFixture consul = new ConsulApiFixture()) {
            consul.node.applyAsOperator(new SetClosed(true), AuthFixtures.grant("root", AccessRule.EVERYTHING));
            String request = "PUT agent/monitored {'Services': [" + "0,".repeat(200_000) + "0]}";

            assertThat(consul.send(request)).startsWith("403 Permission denied");
            assertThat(consul.send(request, "x-consul-token", AuthFixtures.token("root")))
                    .startsWith("400 body: too many values");
        }
    }

    @Test
    void acceptsTheServicesOfTheLargestAgent() throws Exception {
        try (ConsulApiFixture consul = new ConsulApiFixture()) {
            String ids = IntStream.range(0, 10_000).mapToObj("'s%d'"::formatted).collect(Collectors.joining(","));

            assertThat(consul.send("PUT agent/monitored {'Services': [" + ids + "]}"))
                    .isEqualTo("200 ");
        }
    }
}
