package io.serviceregistry.bench.load;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import io.grpc.ManagedChannel;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.internal.port.FreePorts;
import io.serviceregistry.proto.v1.RegisterRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GrpcChannelsTest {
    @ParameterizedTest
    @ValueSource(strings = {"10.0.0.7:7401", "localhost:7401", "[::1]:7401", "[fe80::1%eth0]:7401"})
    void acceptsHostNamesAndIpAddresses(String address) {
        ManagedChannel channel = GrpcChannels.builderFor(address).build();
        channel.shutdownNow();
        assertThat(channel.authority()).startsWith(address.substring(0, 4));
    }

    @Test
    void connectsToANodeOverIpv6() throws IOException {
        InetSocketAddress ipv6 = new InetSocketAddress(
                InetAddress.getAllByName("::1")[0], FreePorts.find(1).get(0));
        assumeThat(NetworkInterface.getByInetAddress(ipv6.getAddress()))
                .as("IPv6 on this machine")
                .isNotNull();
        try (ScriptedNode node = new ScriptedNode("n1", server -> server.addListenAddress(ipv6));
                LoadTarget target =
                        new RegistryLoadTarget(List.of("[::1]:" + ipv6.getPort()), 1, Duration.ofMinutes(1), 1)) {
            target.preload(new InstanceNameGenerator("load"), 1);

            assertThat(node.received(RegisterRequest.class)).hasSize(1);
        }
    }
}
