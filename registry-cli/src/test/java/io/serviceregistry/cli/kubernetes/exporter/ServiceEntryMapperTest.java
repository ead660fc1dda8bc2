package io.serviceregistry.cli.kubernetes.exporter;

import static io.serviceregistry.cli.kubernetes.exporter.ExportedEndpointMapperTest.up;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceReader;
import io.serviceregistry.cli.kubernetes.sync.KubeBridgeSettings;
import io.serviceregistry.client.ChangeReason;
import io.serviceregistry.client.EffectiveStatus;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceSpec;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceEntryMapperTest {
    private final ServiceEntryMapper mapper = new ServiceEntryMapper(
            new ExportedEndpointMapper(KubeFixtures.SETTINGS), new KubeBridgeSettings.Istio("registry.internal", "eu"));
    private final ObjectNode service =
            KubeFixtures.service("orders", KubeMarks.EXPORT, "true", KubeMarks.SERVICE_ENTRY, "true");
    private final List<String> skipped = new ArrayList<>();

    @Test
    void instancesAtOneAddressKeepTheirPortsWeightsLocalitiesAndValidLabels() {
        InstanceSpec first = spec(1).withZone("a")
                .withWeight(7)
                .withMetadata(Map.of("version", "v1", "note", "two words", "security.istio.io/tlsMode", "istio"));

        assertThat(map(List.of(up(first), up(spec(2).withMetadata("region", "us"))))
                        .path("endpoints"))
                .containsExactly(
                        KubeFixtures.json("{'address':'192.0.2.1','ports':{'http':1},'weight':7,"
                                + "'locality':'eu/a','labels':{'version':'v1'}}"),
                        KubeFixtures.json("{'address':'192.0.2.1','ports':{'http':2},'weight':100,"
                                + "'locality':'us','labels':{'region':'us'}}"));
    }

    @ParameterizedTest
    @CsvSource({
        "http-admin, '', 80, HTTP",
        "http, kubernetes.io/h2c, 80, HTTP2",
        "grpc-web, '', 80, GRPC-WEB",
        "httpd, '', 80, ''",
        "http, custom, 80, ''",
        "'', '', 3306, TCP"
    })
    void aPortHasTheProtocolThatIstioGivesTheService(String name, String appProtocol, int number, String protocol) {
        service.withArray("/spec/clusterIPs").add("10.96.0.7");
        service.withObject("/spec/ports/0")
                .put("name", name)
                .put("appProtocol", appProtocol)
                .put("port", number);

        assertThat(map(List.of()).at("/ports/0/protocol").asText()).isEqualTo(protocol);
    }

    @ParameterizedTest
    @CsvSource({"10.96.3.7, 241.96.3.7", "241.0.0.7, 242.0.0.7", "fd00:96::1:2:3:4, 2001:2:0:f1:1:2:3:4"})
    void theAddressIsDerivedFromTheClusterIp(String clusterIp, String address) {
        service.withArray("/spec/clusterIPs").add(clusterIp);

        assertThat(map(List.of()).path("addresses"))
                .extracting(JsonNode::asText)
                .containsExactly(address);
    }

    @ParameterizedTest
    @CsvSource({"tcp", "mysql", "undeclared"})
    void aHeadlessServiceGetsAnEntryOnlyIfAllPortsAreRoutedByHostName(String name) {
        service.withArray("/spec/clusterIPs").add("None");
        ObjectNode port =
                service.withArray("/spec/ports").addObject().put("name", name).put("port", 81);

        assertThat(mapper.map(KubeServiceReader.read(service), List.of(), skipped::add))
                .isEmpty();
        assertThat(skipped).singleElement().asString().contains("port 81", "cluster IP", "appProtocol");

        port.put("appProtocol", "tls");
        assertThat(map(List.of()).path("ports")).hasSize(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                ".                | .        | 0",
                "' web , ., shop,'| . web    | 0",
                "web,*,~          | *        | 0",
                "web,~            | ~        | 0",
                "web,Not_Valid    | web      | 1",
                "web billing      | ~        | 1",
                "''               | ''       | 0"
            })
    void theEntryIsVisibleWhereItsServiceIs(String annotation, String exportTo, int problems) {
        service.withObject("/metadata/annotations").put(KubeMarks.ISTIO_EXPORT_TO, annotation);

        assertThat(map(List.of()).path("exportTo"))
                .map(JsonNode::asText)
                .containsExactly(exportTo.isEmpty() ? new String[0] : exportTo.split(" ", -1));
        assertThat(KubeServiceReader.read(service).problems()).hasSize(problems);
    }

    @Test
    void aLabelMayHaveAnEmptyValue() {
        assertThat(map(List.of(up(spec(1).withMetadata("canary", "")))).at("/endpoints/0/labels"))
                .isEqualTo(KubeFixtures.json("{'canary':''}"));
    }

    @ParameterizedTest
    @CsvSource({"'', eu/a, 0", "' us ', us/a, 0", "US East, '', 1", "x/y, '', 1"})
    void anInvalidRegionIsReportedAndGivesNoLocality(String region, String locality, int problems) {
        JsonNode entry = map(List.of(up(spec(1).withZone("a").withMetadata("region", region))));

        assertThat(entry.at("/endpoints/0/locality").asText()).isEqualTo(locality);
        assertThat(skipped)
                .hasSize(problems)
                .allMatch(problem -> problem.contains("orders/o1: its metadata entry region"));
    }

    @Test
    void anInstanceThatLacksATcpPortIsSkipped() {
        service.withArray("/spec/ports")
                .add(KubeFixtures.json("{'name':'admin','port':81,'appProtocol':'http'}"))
                .add(KubeFixtures.json("{'name':'quic','port':80,'protocol':'UDP'}"));

        JsonNode entry = map(List.of(up(spec(1)), up(spec(2).withEndpoint("admin", "http://192.0.2.1:3"))));

        assertThat(entry.path("endpoints").findValuesAsText("http")).containsExactly("2");
        assertThat(skipped).singleElement().asString().contains("orders/o1", "all TCP ports");
    }

    @Test
    void aPreservedInstanceIsNotListedNextToALiveOne() {
        Instance preserved = new Instance(
                spec(1),
                1,
                EffectiveStatus.LAPSED,
                true,
                false,
                null,
                1,
                1,
                0,
                0,
                ChangeReason.REGISTERED,
                0,
                0,
                null,
                0,
                null);

        assertThat(map(List.of(preserved, up(spec(2)))).findValuesAsText("http"))
                .containsExactly("2");
        assertThat(map(List.of(preserved)).findValuesAsText("http")).containsExactly("1");
    }

    @Test
    void endpointsBeyondIstiosLimitAreSkipped() {
        List<Instance> instances = IntStream.rangeClosed(1, ServiceEntryMapper.MAX_ENDPOINTS + 1)
                .mapToObj(port -> up(spec(port)))
                .toList();

        assertThat(map(instances).path("endpoints").size()).isEqualTo(ServiceEntryMapper.MAX_ENDPOINTS);
        assertThat(skipped).singleElement().asString().contains("at most 4096");
    }

    private JsonNode map(List<Instance> instances) {
        KubeService read = KubeServiceReader.read(service);
        Map<ServiceEntryPart, JsonNode> parts = mapper.map(read, instances, skipped::add);
        return ServiceEntryPart.join(read.name(), parts.get(ServiceEntryPart.headerOf(read.name())), parts)
                .path("spec");
    }

    private static InstanceSpec spec(int port) {
        return InstanceSpec.of("orders", "o" + port, "http://192.0.2.1:" + port);
    }
}
