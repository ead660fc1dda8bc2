package io.serviceregistry.cli.kubernetes.exporter;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.model.KubePort;
import io.serviceregistry.cli.kubernetes.model.KubeServiceReader;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ExportedEndpointMapperTest {
    private final ExportedEndpointMapper mapper = new ExportedEndpointMapper(KubeFixtures.SETTINGS);
    private final ObjectNode service = KubeFixtures.service("orders", KubeMarks.EXPORT, "true");
    private final List<String> skipped = new ArrayList<>();

    @ParameterizedTest
    @CsvSource({
        "db.example.test, not an IP address",
        "192.0.2.010, not an IP address",
        "127.0.0.1, loopback",
        "[::ffff:127.0.0.1], loopback",
        "169.254.0.1, link-local",
        "0.0.0.0, unspecified",
        "203.0.113.1, outside --allow-cidr"
    })
    void anAddressThatMayNotBeExportedAffectsNoOther(String host, String reason) {
        assertThat(map(up(spec("http://" + host)), up(spec("http://192.0.2.1"))))
                .containsExactly("192.0.2.1 [http=80] ready");
        assertThat(skipped).singleElement().asString().contains("default/orders/o1", "shop/orders", reason);
    }

    @Test
    void exportsOnlyHealthyAndDrainingInstancesFromElsewhere() {
        assertThat(map(
                        instance(spec("http://192.0.2.1"), EffectiveStatus.DRAINING, false),
                        instance(spec("http://192.0.2.2"), EffectiveStatus.LAPSED, true),
                        instance(spec("http://192.0.2.2"), EffectiveStatus.DRAINING, false),
                        instance(spec("http://192.0.2.3"), EffectiveStatus.DOWN, false),
                        up(spec("http://192.0.2.4").withMetadata("registry.source", "kubernetes:prod")),
                        up(spec("http://[2001:DB8:0::5]").withMetadata("registry.source", "kubernetes:other"))))
                .containsExactly(
                        "192.0.2.1 [http=80] terminating", "192.0.2.2 [http=80] ready", "2001:db8::5 [http=80] ready");
        assertThat(skipped).isEmpty();
    }

    @Test
    void aDrainedInstanceIsListedOnlyIfNoReadyOneSharesItsAddress() {
        Instance blue = instance(spec("http://192.0.2.1:1"), EffectiveStatus.DRAINING, false);

        assertThat(map(blue, up(spec("http://192.0.2.1:2")))).containsExactly("192.0.2.1 [http=2] ready");
        assertThat(map(blue, up(spec("http://192.0.2.2:2")))).contains("192.0.2.1 [http=1] terminating");
    }

    @Test
    void aSocketThatSeveralInstancesDeclareIsListedOnce() {
        service.withArray("/spec/ports").add(KubeFixtures.json("{'name':'metrics','port':81}"));

        assertThat(map(
                        up(spec("http://192.0.2.1:1")),
                        up(spec("http://192.0.2.1:1").withEndpoint("metrics", "http://192.0.2.1:9")),
                        up(spec("http://192.0.2.1:2").withEndpoint("metrics", "http://192.0.2.1:9"))))
                .containsExactly("192.0.2.1 [http=1, metrics=9] ready", "192.0.2.1 [http=2] ready");
    }

    @ParameterizedTest
    @CsvSource({"IPv4, 192.0.2.1, IPv6", "IPv6, 2001:db8::1, IPv4"})
    void aServiceGetsOnlyTheAddressesOfItsFamilies(String family, String address, String other) {
        Instance[] instances = {up(spec("http://192.0.2.1")), up(spec("http://[2001:db8::1]"))};
        service.withArray("/spec/ipFamilies").add(family);

        assertThat(map(instances)).containsExactly(address + " [http=80] ready");
        assertThat(skipped).singleElement().asString().contains("ipFamilies lack " + other);

        service.withArray("/spec/ipFamilies").add(other);
        assertThat(map(instances)).hasSize(2);
    }

    @Test
    void aPortUsesTheEndpointOfItsNameAndNeverAnotherNamedOne() {
        service.withArray("/spec/ports").add(KubeFixtures.json("{'name':'admin-ui','port':81}"));
        InstanceSpec bare = InstanceSpec.of(InstanceKey.of("orders", "o1"));

        assertThat(map(
                        up(spec("http://192.0.2.1:1").withEndpoint("Admin_UI", "http://192.0.2.1:2")),
                        up(bare.withEndpoint("admin-ui", "http://192.0.2.2:3")),
                        up(bare.withEndpoint("metrics", "http://192.0.2.3:4"))))
                .containsExactly("192.0.2.1 [admin-ui=2, http=1] ready", "192.0.2.2 [admin-ui=3] ready");
        assertThat(skipped).singleElement().asString().contains("none of its endpoints");
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.1, 192.0.2.1", "[2001:db8::1], 2001:db8::1"})
    void aEurekaInstanceWithAHostNameIsExportedAtItsIpAddress(String host, String address) {
        Instance instance = up(InstanceSpec.of(InstanceKey.of("orders", "o1"))
                .withEndpoint("https", "https://vm1.example.test:8443")
                .withEndpoint("http", "http://vm1.example.test:8080")
                .withEndpoint("ip", "https://" + host + ":8443"));

        assertThat(map(instance)).containsExactly(address + " [http=8080] ready");
        assertThat(mapper.servicePorts(List.of(instance), skipped::add))
                .containsExactly(new KubePort("https", 8443, "TCP", "https"), new KubePort("http", 8080, "TCP", ""));
        assertThat(skipped).isEmpty();
    }

    @Test
    void aCreatedServiceHasDistinctValidPortsWithTheUnnamedPrimaryFirst() {
        InstanceSpec named = InstanceSpec.of(InstanceKey.of("orders", "o0"))
                .withEndpoint("dns", "udp://192.0.2.1:53")
                .withEndpoint("again", "udp://192.0.2.1:53")
                .withEndpoint("_bad", "tcp://192.0.2.1:54");

        assertThat(mapper.servicePorts(
                        List.of(up(named), up(spec("http://192.0.2.2:8080")), up(spec("http://192.0.2.3:9090"))),
                        skipped::add))
                .containsExactly(new KubePort("default", 8080, "TCP", ""), new KubePort("dns", 53, "UDP", ""));
    }

    @ParameterizedTest
    @CsvSource({
        "grpc, grpc, kubernetes.io/h2c",
        "https, grpcs, https",
        "mysql, mysql, tcp",
        "http, http, ''",
        "grpc, http, ''"
    })
    void aCreatedPortDeclaresTheProtocolOnWhichItsInstancesAgree(String first, String second, String appProtocol) {
        List<Instance> instances = List.of(up(spec(first + "://192.0.2.1:1")), up(spec(second + "://192.0.2.2:2")));

        assertThat(mapper.servicePorts(instances, skipped::add))
                .containsExactly(new KubePort("default", 1, "TCP", appProtocol));
    }

    @ParameterizedTest
    @CsvSource({"sctp, SCTP", "SCTP, SCTP", "UDP, UDP"})
    void aCreatedPortHasTheTransportOfItsScheme(String scheme, String protocol) {
        assertThat(mapper.servicePorts(List.of(up(spec(scheme + "://192.0.2.1:1"))), skipped::add))
                .containsExactly(new KubePort("default", 1, protocol, ""));
    }

    private List<String> map(Instance... instances) {
        List<String> lines = new ArrayList<>();
        mapper.map(KubeServiceReader.read(service), List.of(instances), skipped::add)
                .forEach((key, endpoint) -> lines.add(key.address()
                        + ' '
                        + key.ports().stream()
                                .map(port -> port.name() + '=' + port.number())
                                .toList()
                        + (endpoint.ready() ? " ready" : "")
                        + (endpoint.terminating() ? " terminating" : "")));
        return lines;
    }

    private static InstanceSpec spec(String uri) {
        return InstanceSpec.of("orders", "o1", uri);
    }

    static Instance up(InstanceSpec spec) {
        return instance(spec, EffectiveStatus.UP, true);
    }

    private static Instance instance(InstanceSpec spec, EffectiveStatus status, boolean healthy) {
        return new Instance(
                spec, 1, status, false, healthy, null, 1, 1, 0, 0, ChangeReason.REGISTERED, 0, 0, null, 0, null);
    }
}
