package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.internal.CidrBlock;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.mock.env.MockEnvironment;

class MachineAddressTest {
    private static final List<MachineAddress.Assigned> ADDRESSES = List.of(
            assigned("docker0", "172.17.0.1"),
            assigned("eth0", "fd00::2"),
            assigned("eth0", "192.168.1.2"),
            assigned("bond0", "10.9.0.2"));

    @ParameterizedTest
    @CsvSource({
        "preferred-networks, '', 10.9.0.2, 10.9.0.2",
        "preferred-networks, '', fd00::2, fd00::2",
        "preferred-networks, '', 127.0.0.1, 192.168.1.2",
        "preferred-networks, 192.168, 10.9.0.2, 192.168.1.2",
        "preferred-networks, 172.*, 10.9.0.2, 172.17.0.1",
        "preferred-networks, 192.168.0.0/16, 10.9.0.2, 192.168.1.2",
        "preferred-networks, 10.77, 10.9.0.2, 10.9.0.2",
        "ignored-interfaces, bond.*, 10.9.0.2, 192.168.1.2"
    })
    void prefersTheRouteToTheRegistryAmongTheAllowedAddresses(
            String property, String value, String routed, String expected) {
        var machine = new MachineAddress(
                List.of(), new MockEnvironment().withProperty("spring.cloud.inetutils." + property, value));

        assertThat(machine.choose(ADDRESSES, address(routed))).isEqualTo(address(expected));
    }

    private static MachineAddress.Assigned assigned(String device, String address) {
        return new MachineAddress.Assigned(device, address(address));
    }

    private static InetAddress address(String text) {
        return CidrBlock.findAddress(text).orElseThrow();
    }
}
