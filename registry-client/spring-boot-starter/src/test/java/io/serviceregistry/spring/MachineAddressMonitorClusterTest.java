package io.serviceregistry.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.serviceregistry.client.InstanceFilter;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.internal.CidrBlock;
import io.serviceregistry.node.boot.EmbeddedRegistry;
import io.serviceregistry.spring.MachineAddress.Assigned;
import io.serviceregistry.test.ServiceRegistryTest;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.mock.env.MockEnvironment;

/** Changes the simulated network interfaces of an application that is registered in a real node. */
@ServiceRegistryTest
class MachineAddressMonitorClusterTest {
    private static final Assigned LAN =
            new Assigned("eth0", CidrBlock.findAddress("192.0.2.1").orElseThrow());
    private static final Assigned VPN =
            new Assigned("wg0", CidrBlock.findAddress("198.51.100.1").orElseThrow());

    private final List<Assigned> interfaces = new ArrayList<>();

    @Test
    void theRegisteredAddressFollowsTheMachine(EmbeddedRegistry registry) {
        var environment = new MockEnvironment()
                .withProperty("spring.application.name", "moving")
                .withProperty("serviceregistry.instance.port", "80");
        var properties = Binder.get(environment).bindOrCreate("serviceregistry", ServiceRegistryProperties.class);
        try (var context = new GenericApplicationContext();
                var client =
                        RegistryClient.builder().addresses(registry.address()).build()) {
            context.refresh();
            var machine = new MachineAddress(environment, () -> interfaces, Stream::empty);
            var description =
                    new LocalInstanceDescriptor(properties, environment, new ApplicationServers(context), machine);
            var registrations = new LocalRegistrations(client, Duration.ZERO, Duration.ofMinutes(1));
            var monitor = new MachineAddressMonitor(description, registrations);
            registrations.setReady(true);
            registrations.registerOwn(description);
            awaitInstances(client, "http://127.0.0.1:80 UP");

            assign(monitor, "192.0.2.1");
            awaitInstances(client, "http://192.0.2.1:80 UP");
            assign(monitor, "192.0.2.9", "192.0.2.1");
            assertThat(description.instanceId()).as("with a further address").isEqualTo("192.0.2.1:80");
            assign(monitor);
            assertThat(description.instanceId()).as("while the link is down").isEqualTo("192.0.2.1:80");

            registrations.setStatus(description.spec().key(), ReportedStatus.OUT_OF_SERVICE);
            assign(monitor, "192.0.2.2");
            awaitInstances(client, "http://192.0.2.2:80 OUT_OF_SERVICE");

            registrations.deregisterOwn();
            assign(monitor, "192.0.2.3");
            assertThat(registrations.all()).isEmpty();
            awaitInstances(client);
        }
    }

    @Test
    void anotherInterfaceIsOnlyASubstituteWhileTheRouteToTheRegistryIsDown() {
        List<InetAddress> routes = new ArrayList<>();
        var machine = new MachineAddress(new MockEnvironment(), () -> interfaces, routes::stream);
        interfaces.add(VPN);
        assertThat(machine.get()).isEqualTo(VPN.address());

        routes.add(LAN.address());
        assertThat(chooseAmong(machine, VPN, LAN)).as("after the start").isEqualTo(LAN.address());
        assertThat(chooseAmong(machine, VPN)).isEqualTo(VPN.address());
        assertThat(chooseAmong(machine, VPN, LAN)).as("after an outage").isEqualTo(LAN.address());

        routes.set(0, VPN.address());
        assertThat(chooseAmong(machine, VPN, LAN)).as("with another route").isEqualTo(LAN.address());
    }

    @Test
    void anAddressReturnsWithItsLinkIfTheRegistryIsOnThisMachine() {
        var machine = new MachineAddress(
                new MockEnvironment(), () -> interfaces, () -> Stream.of(InetAddress.getLoopbackAddress()));
        interfaces.addAll(List.of(LAN, VPN));
        assertThat(machine.get()).isEqualTo(LAN.address());

        assertThat(chooseAmong(machine, VPN)).isEqualTo(VPN.address());
        assertThat(chooseAmong(machine, LAN, VPN)).isEqualTo(LAN.address());
        assertThat(machine.refresh()).isFalse();
    }

    private InetAddress chooseAmong(MachineAddress machine, Assigned... assigned) {
        interfaces.clear();
        interfaces.addAll(List.of(assigned));
        machine.refresh();
        return machine.get();
    }

    private void assign(MachineAddressMonitor monitor, String... addresses) {
        interfaces.clear();
        interfaces.add(
                new Assigned("docker0", CidrBlock.findAddress("172.17.0.1").orElseThrow()));
        for (String address : addresses) {
            interfaces.add(new Assigned("eth0", CidrBlock.findAddress(address).orElseThrow()));
        }
        monitor.check();
    }

    private static void awaitInstances(RegistryClient client, String... expected) {
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() -> assertThat(
                                client.allInstances(ServiceQuery.of("moving").withFilter(InstanceFilter.ALL)))
                        .extracting(each -> each.spec().endpoints().get(0).uri() + ' ' + each.status())
                        .containsExactly(expected));
    }
}
