package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerPort;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.KeyToPath;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Probe;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServicePort;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.VolumeProjection;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPort;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.cluster.ClusterMember;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests that the Kubernetes manifests are consistent with each other and with the node configuration that they contain. */
class KubernetesManifestsTest {
    private static final Map<String, Class<? extends HasMetadata>> KINDS = Map.of(
            "v1/Namespace", Namespace.class,
            "v1/ConfigMap", ConfigMap.class,
            "v1/Service", Service.class,
            "apps/v1/StatefulSet", StatefulSet.class,
            "policy/v1/PodDisruptionBudget", PodDisruptionBudget.class,
            "networking.k8s.io/v1/NetworkPolicy", NetworkPolicy.class);

    private static final ObjectMapper STRICT = new ObjectMapper().setAnnotationIntrospector(new RejectUnknownFields());

    private final Map<String, HasMetadata> manifests =
            read(DeploymentFiles.text("cluster-config/kubernetes/registry.yaml"));
    private final StatefulSet set = manifest("StatefulSet/registry", StatefulSet.class);
    private final PodSpec pod = set.getSpec().getTemplate().getSpec();
    private final Container container = pod.getContainers().get(0);
    private final String nodeYaml =
            manifest("ConfigMap/registry", ConfigMap.class).getData().get("node.yaml");
    private final List<NodeConfig> nodes = IntStream.range(0, set.getSpec().getReplicas())
            .mapToObj(i -> node(set.getMetadata().getName() + "-" + i))
            .toList();

    @Test
    void theParserRejectsUnknownFields() {
        String misspelled =
                "{apiVersion: v1, kind: Service, metadata: {name: s}, spec: {publishNotReadyAdresses: true}}";

        assertThatThrownBy(() -> read(misspelled)).hasRootCauseInstanceOf(JsonMappingException.class);
    }

    @Test
    void membersUseTheStableDnsNamesOfThePods() {
        String domain =
                "." + set.getSpec().getServiceName() + "." + set.getMetadata().getNamespace() + ".svc";

        assertThat(nodes.get(0).cluster().members()).hasSameSizeAs(nodes);
        assertThat(nodes).allSatisfy(node -> {
            ClusterMember self = node.self();
            assertThat(List.of(
                            self.grpc(), self.peer(), self.raft(), self.http().orElseThrow()))
                    .allSatisfy(address -> assertThat(address.host()).isEqualTo(self.id() + domain));
        });
        assertThat(variable("REGISTRY_NODE_ID").getValueFrom().getFieldRef().getFieldPath())
                .isEqualTo("metadata.name");
    }

    @Test
    void portsMatchTheConfiguration() {
        Map<String, Integer> ports = container.getPorts().stream()
                .collect(Collectors.toMap(ContainerPort::getName, ContainerPort::getContainerPort));

        assertThat(nodes)
                .allSatisfy(node -> assertThat(ports)
                        .isEqualTo(Map.of(
                                "grpc", node.self().grpc().port(),
                                "http", node.self().http().orElseThrow().port(),
                                "raft", node.self().raft().port(),
                                "peer", node.self().peer().port())));
        assertThat(ports(set.getSpec().getServiceName())).isEqualTo(ports);
        assertThat(ports("registry")).isEqualTo(Map.of("grpc", ports.get("grpc"), "http", ports.get("http")));
        assertThat(set.getSpec().getTemplate().getMetadata().getAnnotations())
                .containsEntry("prometheus.io/port", String.valueOf(ports.get("http")));
    }

    @Test
    void podsStartInParallelAndResolveBeforeTheyAreReady() {
        Service headless = manifest("Service/" + set.getSpec().getServiceName(), Service.class);

        assertThat(headless.getSpec().getClusterIP()).isEqualTo("None");
        assertThat(headless.getSpec().getPublishNotReadyAddresses()).isTrue();
        assertThat(set.getSpec().getPodManagementPolicy()).isEqualTo("Parallel");
        assertThat(manifest("Service/registry", Service.class).getSpec().getPublishNotReadyAddresses())
                .isNull();
    }

    @Test
    void onlyTheReadinessProbeDependsOnOtherNodes() {
        assertThat(container.getReadinessProbe().getHttpGet().getPath()).isEqualTo("/readyz");
        assertThat(List.of(container.getLivenessProbe(), container.getStartupProbe()))
                .extracting(probe -> probe.getHttpGet().getPath())
                .containsOnly("/livez");
        assertThat(List.of(container.getReadinessProbe(), container.getLivenessProbe(), container.getStartupProbe()))
                .extracting(Probe::getHttpGet)
                .extracting(get -> get.getPort().getStrVal())
                .containsOnly("http");
    }

    @Test
    void aNodeFindsItsConfigurationAndOwnsItsData() {
        Map<String, Path> mounts = container.getVolumeMounts().stream()
                .collect(Collectors.toMap(VolumeMount::getName, mount -> Path.of(mount.getMountPath())));

        assertThat(container.getArgs())
                .containsExactly(mounts.get("config").resolve("node.yaml").toString());
        assertThat(set.getSpec().getVolumeClaimTemplates())
                .extracting(claim -> claim.getMetadata().getName())
                .containsExactly("data");
        // The data directory must be a subdirectory: root owns the mount point, so the node could not restrict its
        // permissions.
        assertThat(nodes.get(0).node().dataDir().getParent()).isEqualTo(mounts.get("data"));
        assertThat(nodes.get(0).node().bindHost()).isEqualTo("0.0.0.0");
    }

    @Test
    void theGracePeriodCoversTheShutdown() {
        assertThat(Duration.ofSeconds(pod.getTerminationGracePeriodSeconds()))
                .isGreaterThanOrEqualTo(
                        DeploymentFiles.longestStop(nodes.get(0).stop()).plus(preStopDelay()));
    }

    /**
     * Kubernetes removes endpoints concurrently with stopping the pod, so the node must keep serving clients that are still routed to it.
     */
    @Test
    void aNodeKeepsServingUntilItsEndpointIsRemoved() {
        assertThat(preStopDelay()).isGreaterThanOrEqualTo(Duration.ofSeconds(5));
    }

    private Duration preStopDelay() {
        List<String> command = container.getLifecycle().getPreStop().getExec().getCommand();
        assertThat(command).hasSize(2).startsWith("sleep");
        return Duration.ofSeconds(Long.parseLong(command.get(1)));
    }

    /** Only CSI drivers support ReadWriteOncePod, so a claim with that mode would never bind to a local volume. */
    @Test
    void theVolumeClaimWorksWithAnyVolumeType() {
        assertThat(set.getSpec().getVolumeClaimTemplates())
                .singleElement()
                .satisfies(claim -> assertThat(claim.getSpec().getAccessModes()).containsExactly("ReadWriteOnce"));
    }

    @Test
    void atMostOneNodeIsDisruptedAtATime() {
        PodDisruptionBudget budget = manifest("PodDisruptionBudget/registry", PodDisruptionBudget.class);

        assertThat(budget.getSpec().getMaxUnavailable().getIntVal()).isEqualTo(1);
        assertThat(budget.getSpec().getSelector()).isEqualTo(set.getSpec().getSelector());
        assertThat(pod.getAffinity().getPodAntiAffinity().getRequiredDuringSchedulingIgnoredDuringExecution())
                .singleElement()
                .satisfies(term -> assertThat(term.getTopologyKey()).isEqualTo("kubernetes.io/hostname"));
    }

    @Test
    void onlyNodesCanReachTheRaftAndPeerPorts() {
        NetworkPolicy policy = manifest("NetworkPolicy/registry", NetworkPolicy.class);

        assertThat(policy.getSpec().getPodSelector()).isEqualTo(set.getSpec().getSelector());
        assertThat(policy.getSpec().getIngress()).anySatisfy(rule -> {
            assertThat(rule.getFrom())
                    .extracting("podSelector")
                    .containsOnly(set.getSpec().getSelector());
            assertThat(rule.getPorts())
                    .extracting(KubernetesManifestsTest::port)
                    .containsExactly("raft", "peer");
        });
        assertThat(policy.getSpec().getIngress())
                .filteredOn(rule -> rule.getFrom().isEmpty())
                .flatExtracting(rule -> rule.getPorts())
                .extracting(KubernetesManifestsTest::port)
                .containsExactly("grpc", "http");
    }

    @Test
    void everySelectorSelectsThePods() {
        Map<String, String> labels = set.getSpec().getSelector().getMatchLabels();

        assertThat(set.getSpec().getTemplate().getMetadata().getLabels()).containsAllEntriesOf(labels);
        assertThat(List.of("registry", "registry-nodes"))
                .extracting(name ->
                        manifest("Service/" + name, Service.class).getSpec().getSelector())
                .containsOnly(labels);
        assertThat(manifests.values())
                .filteredOn(manifest -> !(manifest instanceof Namespace))
                .extracting(manifest -> manifest.getMetadata().getNamespace())
                .containsOnly(manifest("Namespace/service-registry", Namespace.class)
                        .getMetadata()
                        .getName());
    }

    @Test
    void nothingRunsAsRootOrWritesOutsideItsVolume() {
        assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
        assertThat(container.getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
        assertThat(container.getSecurityContext().getAllowPrivilegeEscalation()).isFalse();
        assertThat(container.getSecurityContext().getCapabilities().getDrop()).containsExactly("ALL");
        assertThat(pod.getEnableServiceLinks()).isFalse();
    }

    @Test
    void theProbesUseHttps() {
        assertThat(List.of(container.getReadinessProbe(), container.getLivenessProbe(), container.getStartupProbe()))
                .extracting(probe -> probe.getHttpGet().getScheme())
                .containsOnly("HTTPS");
    }

    @Test
    void podsWithEmptyVolumesDoNotCreateACluster() {
        assertThat(container.getEnvFrom()).isEmpty();
        assertThat(nodes).noneMatch(node -> node.membership().allowBootstrap());
    }

    @Test
    void secretsAreMountedSoThatRotationsPropagate() {
        VolumeMount mount = container.getVolumeMounts().get(0);
        Volume volume = pod.getVolumes().get(0);
        Map<Path, String> files = new HashMap<>();
        for (VolumeProjection source : volume.getProjected().getSources()) {
            for (KeyToPath item : source.getSecret().getItems()) {
                files.put(
                        Path.of(mount.getMountPath(), item.getPath()),
                        source.getSecret().getName() + ' ' + item.getKey());
            }
        }

        assertThat(mount.getName()).isEqualTo(volume.getName());
        assertThat(mount.getSubPath()).isNull();
        assertThat(mount.getSubPathExpr()).isNull();
        assertThat(volume.getProjected().getDefaultMode()).isEqualTo(0440);
        assertThat(pod.getSecurityContext().getFsGroup()).isNotNull();
        assertThat(nodes)
                .extracting(node -> node.self().id())
                .allSatisfy(id -> assertThat(DeploymentFiles.secretFiles(node(id)))
                        .map(files::get)
                        .containsExactly(id + " node.pem", id + " node.key", id + " ca.pem", "registry-0 operators"));
    }

    /** Returns a node's configuration, with environment variables expanded as the kubelet expands them. */
    private NodeConfig node(String id) {
        List<EnvVar> variables = container.getEnv();
        assertThat(variables).startsWith(variable("REGISTRY_NODE_ID"));
        return NodeConfigLoader.parse(
                nodeYaml,
                variables.stream()
                        .collect(Collectors.toMap(
                                EnvVar::getName,
                                each -> each.getValue() == null
                                        ? id
                                        : each.getValue().replace("$(REGISTRY_NODE_ID)", id))));
    }

    private Map<String, Integer> ports(String service) {
        return manifest("Service/" + service, Service.class).getSpec().getPorts().stream()
                .peek(port -> assertThat(port.getTargetPort().getStrVal()).isEqualTo(port.getName()))
                .collect(Collectors.toMap(ServicePort::getName, ServicePort::getPort));
    }

    private EnvVar variable(String name) {
        return container.getEnv().stream()
                .filter(variable -> variable.getName().equals(name))
                .findFirst()
                .orElseThrow();
    }

    private static String port(NetworkPolicyPort port) {
        return port.getPort().getStrVal();
    }

    private <T extends HasMetadata> T manifest(String name, Class<T> type) {
        assertThat(manifests).containsKey(name);
        return type.cast(manifests.get(name));
    }

    private static Map<String, HasMetadata> read(String yaml) {
        Map<String, HasMetadata> manifests = new HashMap<>();
        try {
            YAMLMapper mapper = new YAMLMapper();
            for (JsonNode document :
                    mapper.readerFor(JsonNode.class).<JsonNode>readValues(yaml).readAll()) {
                String kind = document.path("kind").asText();
                Class<? extends HasMetadata> type =
                        KINDS.get(document.path("apiVersion").asText() + "/" + kind);
                assertThat(type).as(kind).isNotNull();
                HasMetadata manifest = STRICT.treeToValue(document, type);
                assertThat(manifests.put(kind + "/" + manifest.getMetadata().getName(), manifest))
                        .isNull();
            }
        } catch (IOException e) {
            throw new IllegalArgumentException(e);
        }
        return manifests;
    }

    /** Makes unknown fields an error, to detect typos. The Kubernetes model classes would otherwise accept them silently. */
    private static final class RejectUnknownFields extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1;

        @Override
        public Boolean hasAnySetter(Annotated annotated) {
            return false;
        }
    }
}
