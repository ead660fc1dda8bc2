package io.serviceregistry.client.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.LoadBalancerRegistry;
import java.util.Map;
import org.junit.jupiter.api.Test;

class DefaultPolicyProviderTest {
    @Test
    void registersEvenIfAMergedJarHasLostThePoliciesOfGrpc() {
        LoadBalancerRegistry registry = new LoadBalancerRegistry();

        DefaultPolicyProvider provider = DefaultPolicyProvider.registerIn(registry);

        assertThat(registry.getProvider("pick_first")).isSameAs(provider);
        assertThatThrownBy(() -> provider.parseLoadBalancingPolicyConfig(Map.of()))
                .hasMessageContaining("META-INF/services");
    }
}
