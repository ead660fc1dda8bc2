package io.serviceregistry.client.balance;

import static io.serviceregistry.client.testkit.TestInstances.snapshot;
import static io.serviceregistry.client.testkit.TestInstances.up;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.testkit.TestInstances;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChoiceTest {

    private final List<String> results = new ArrayList<>();
    private final ServiceSnapshot one = snapshot(up("a"));
    private final Balancer balancer = Balancer.over(() -> one)
            .listener(new CallListener() {
                @Override
                public void succeeded(Instance instance) {
                    results.add("succeeded");
                }

                @Override
                public void failed(Instance instance) {
                    results.add("failed");
                }
            })
            .build();

    @Test
    void isInFlightUntilCompleted() {
        Choice first = balancer.choose();
        Choice second = balancer.choose();
        Choice third = balancer.choose();
        assertThat(outstanding()).isEqualTo(3);
        first.succeeded();
        second.failed();
        assertThat(outstanding()).isEqualTo(1);
        third.close();
        assertThat(outstanding()).isZero();
    }

    @Test
    void closeWithoutAResultNotifiesNoListener() {
        balancer.choose().close();
        assertThat(results).isEmpty();
    }

    @Test
    void onlyTheFirstResultCounts() {
        try (Choice choice = balancer.choose()) {
            choice.failed();
            choice.succeeded();
            choice.failed();
        }
        Choice closed = balancer.choose();
        closed.close();
        closed.failed();
        assertThat(results).containsExactly("failed");
        assertThat(outstanding()).isZero();
    }

    @Test
    void returnsEndpointsByName() {
        InstanceSpec spec = up("a").spec().withEndpoint("admin", "http://a:81");
        try (Choice choice = over(spec).choose()) {
            assertThat(choice.endpoint()).isEqualTo(Endpoint.of("http://a:80"));
            assertThat(choice.endpoint("admin").uri()).isEqualTo("http://a:81");
            assertThatThrownBy(() -> choice.endpoint("grpc"))
                    .hasMessage("default/payments/a has no endpoint named \"grpc\"");
        }
        try (Choice choice = over(InstanceSpec.of(spec.key())).choose()) {
            assertThatThrownBy(choice::endpoint).hasMessage("default/payments/a has no endpoint");
        }
    }

    private int outstanding() {
        return balancer.candidates().get(0).outstanding();
    }

    private static Balancer over(InstanceSpec spec) {
        ServiceSnapshot snapshot =
                ServiceSnapshot.registry(1, List.of(TestInstances.up(spec)), EmptyReason.NO_SUCH_SERVICE);
        return Balancer.over(() -> snapshot).build();
    }
}
