package io.serviceregistry.cli.kubernetes.importer;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.serviceregistry.cli.kubernetes.KubeFixtures;
import io.serviceregistry.cli.kubernetes.model.KubeEndpointSliceReader;
import io.serviceregistry.cli.kubernetes.model.KubeMarks;
import io.serviceregistry.cli.kubernetes.model.KubeService;
import io.serviceregistry.cli.kubernetes.model.KubeServiceReader;
import io.serviceregistry.client.Endpoint;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.ReportedStatus;
import io.serviceregistry.node.testkit.SeededProperty;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ImportedInstanceMapperPropertyTest {
    private static final KubeService WEB = KubeServiceReader.read(KubeFixtures.service(
            "web", KubeMarks.IMPORT, "true", KubeMarks.METADATA_PREFIX + "registry.source", "forged"));

    private final ImportedInstanceMapper mapper = new ImportedInstanceMapper(KubeFixtures.SETTINGS);

    @Test
    void theInstancesDoNotDependOnHowEndpointsAreSpreadOverSlices() {
        SeededProperty.check(ImportedInstanceMapperPropertyTest.class, 30, seed -> {
            SplittableRandom random = new SplittableRandom(seed);
            List<ObjectNode> pods = IntStream.range(0, 10)
                    .mapToObj(n -> KubeFixtures.pod(n, random.nextBoolean(), random.nextBoolean()))
                    .toList();
            List<ObjectNode> slices = IntStream.range(0, 4)
                    .mapToObj(n -> KubeFixtures.slice("s" + n, "web", List.of()))
                    .toList();
            for (ObjectNode pod : pods) {
                random.ints(1 + random.nextInt(2), 0, slices.size())
                        .forEach(n -> slices.get(n).withArray("/endpoints").add(pod));
            }
            for (int n = 0; n < pods.size(); n++) {
                assertThat(map(slices, "pod-" + n))
                        .isPresent()
                        .isEqualTo(map(List.of(KubeFixtures.slice("all", "web", pods)), "pod-" + n));
            }
        });
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '"',
            value = {
                "{'serving':true,'terminating':false}|UP",
                "{'ready':false,'serving':true,'terminating':true}|DRAINING",
                "{'serving':false,'terminating':true}|DOWN",
                "{'ready':true,'serving':false}|DOWN",
                "{'ready':false}|DOWN",
                "{}|UP"
            })
    void theConditionsDecideTheStatus(String conditions, ReportedStatus status) {
        ObjectNode pod = KubeFixtures.pod(1, true, false).set("conditions", KubeFixtures.json(conditions));

        assertThat(map(List.of(KubeFixtures.slice("s", "web", List.of(pod))), "pod-1")
                        .orElseThrow()
                        .status())
                .isEqualTo(status);
    }

    @Test
    void aDualStackPodIsOneMarkedInstanceWithoutATtl() {
        ObjectNode v6 =
                KubeFixtures.slice("a", "web", KubeFixtures.readyPods(1)).put("addressType", "IPv6");
        v6.withArray("/endpoints/0/addresses").removeAll().add("2001:db8::1");
        ObjectNode v4 = KubeFixtures.slice("b", "web", List.of(KubeFixtures.pod(1, false, false)));
        v4.withArray("/ports").insert(0, KubeFixtures.json("{'name':'dns','port':53,'protocol':'UDP'}"));

        assertThat(map(List.of(v6, v4), "pod-1"))
                .contains(InstanceSpec.of(InstanceKey.of("default/web", "prod/shop/pod-1"))
                        .withEndpoint("http", "http://198.51.100.1:8080")
                        .withEndpoint("dns", "udp://198.51.100.1:53")
                        .withEndpoint("http-ipv6", "http://[2001:db8::1]:8080")
                        .withZone("a")
                        .withMetadata(Map.of(
                                "registry.source",
                                "kubernetes:prod",
                                "kubernetes.namespace",
                                "shop",
                                "kubernetes.service",
                                "web"))
                        .withLease(LeasePolicy.withoutTtl()));
    }

    @Test
    void aReplacedPodHasOnlyTheAddressOfItsBestIncarnation() {
        ObjectNode replacement = KubeFixtures.pod(2, true, false);
        replacement.withObject("/targetRef").put("name", "pod-1");

        assertThat(map(
                                List.of(KubeFixtures.slice(
                                        "s", "web", List.of(KubeFixtures.pod(1, true, true), replacement))),
                                "pod-1")
                        .orElseThrow()
                        .endpoints())
                .containsExactly(new Endpoint("http", "http://198.51.100.2:8080"));
    }

    @Test
    void theSlicesOfTheBridgeAreNotImported() {
        ObjectNode slice = KubeFixtures.slice("s", "web", KubeFixtures.readyPods(1));
        slice.withObject("/metadata/labels").put(KubeMarks.SLICE_MANAGER_LABEL, KubeMarks.MANAGER);

        assertThat(map(List.of(slice), "pod-1")).isEmpty();
    }

    private Optional<InstanceSpec> map(List<ObjectNode> slices, String pod) {
        return mapper.map(
                WEB, slices.stream().map(KubeEndpointSliceReader::read).toList(), pod);
    }
}
