package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
import io.serviceregistry.node.config.cluster.ClusterMember;
import io.serviceregistry.node.config.value.HostPort;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** Tests that the containers in docker-compose.yml match the node configurations that they mount. */
class ComposeFileTest {
    private final Map<String, Object> compose = read("docker-compose.yml");
    private final Map<String, Object> secure = read("cluster-config/docker/compose-secure.yml");

    @ParameterizedTest
    @ValueSource(strings = {"three", "five"})
    void eachContainerMatchesItsMemberEntry(String cluster) {
        String yaml = DeploymentFiles.text("cluster-config/docker/" + cluster + ".yaml");
        List<ClusterMember> members =
                DeploymentFiles.config(yaml, "n1").cluster().members();

        assertThat(members).hasSize(cluster.equals("three") ? 3 : 5).allSatisfy(member -> {
            Map<String, Object> container = section(section(compose, "services"), member.id());
            NodeConfig node = NodeConfigLoader.parse(yaml, environment(container));
            HostPort http = member.http().orElseThrow();

            assertThat(node.self()).isEqualTo(member);
            assertThat(List.of(member.grpc(), member.peer(), member.raft(), http))
                    .extracting(HostPort::host)
                    .containsOnly(member.id());
            assertThat(container.get("ports"))
                    .isEqualTo(List.of(published(member.grpc().port()), published(http.port())));
            assertThat(container.get("volumes"))
                    .isEqualTo(List.of(
                            "./cluster-config/docker/${CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro,z",
                            member.id() + ":" + node.node().dataDir().getParent()));
            assertThat(section(container, "healthcheck").get("test"))
                    .isEqualTo(List.of("CMD", "/opt/registry/bin/ready", String.valueOf(http.port())));
            assertThat(container.get("profiles")).isEqualTo(isInThreeNodeCluster(member) ? null : List.of("five"));
            assertThat(container.get("stop_grace_period"))
                    .isEqualTo(DeploymentFiles.longestStop(node.stop())
                                    .plusSeconds(4)
                                    .toSeconds() + "s");
            assertThat(node.node().bindHost()).isEqualTo("0.0.0.0");
            assertThat(environment(container)).containsEntry("REGISTRY_INSECURE", "true");
            assertThat(node.membership().allowBootstrap()).isTrue();
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"three", "five"})
    void prometheusScrapesEachMember(String cluster) {
        List<ClusterMember> members = DeploymentFiles.config(
                        DeploymentFiles.text("cluster-config/docker/" + cluster + ".yaml"), "n1")
                .cluster()
                .members();
        List<Map<String, Object>> targets = new Yaml(new SafeConstructor(new LoaderOptions()))
                .load(DeploymentFiles.text("cluster-config/docker/targets-" + cluster + ".yml"));

        assertThat(targets)
                .singleElement()
                .extracting("targets")
                .isEqualTo(members.stream()
                        .map(member -> member.http().orElseThrow().toString())
                        .toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"r1", "r2"})
    void aReadReplicaPublishesItsPortsAndHasNoVolume(String id) {
        Map<String, Object> container = section(section(compose, "services"), id);
        NodeConfig node = NodeConfigLoader.parse(
                DeploymentFiles.text("cluster-config/docker/three.yaml"), environment(container));
        int http = node.self().http().orElseThrow().port();

        assertThat(node.self().id()).isEqualTo("replica:" + id);
        assertThat(container)
                .containsEntry("profiles", List.of("replicas"))
                .containsEntry("ports", List.of(published(node.self().grpc().port()), published(http)));
        assertThat(section(container, "healthcheck").get("test"))
                .asInstanceOf(LIST)
                .endsWith(String.valueOf(http));
        assertThat(container.get("tmpfs"))
                .asString()
                .contains(node.node().dataDir().getParent() + ":");
        assertThat(section(section(secure, "services"), id))
                .containsEntry("volumes", List.of("replica-secrets:/run/registry:ro"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3"})
    void theIncludedFileHasTheSameNodesWithPrefixedVariables(String id) {
        Map<String, Object> prefixed = new Yaml(new SafeConstructor(new LoaderOptions()))
                .load(DeploymentFiles.text("docker-compose.yml")
                        .replaceAll("\\{(PORTS|IMAGE_TAG|CLUSTER)", "{SERVICE_REGISTRY_$1")
                        .replace("cluster-config/docker/${", "${"));
        Map<String, Object> expected = section(section(prefixed, "services"), id);
        expected.remove("build");

        assertThat(section(section(read("cluster-config/docker/compose-registry.yml"), "services"), id))
                .containsAllEntriesOf(expected)
                .containsEntry("pull_policy", "never");
    }

    /** Compose builds in parallel, and concurrent builds of the same image name fail with the containerd image store. */
    @Test
    void eachImageIsBuiltByOnlyOneService() {
        Map<String, List<Boolean>> builds = new HashMap<>();
        for (String name : section(compose, "services").keySet()) {
            Map<String, Object> service = section(section(compose, "services"), name);
            builds.computeIfAbsent(String.valueOf(service.get("image")), image -> new ArrayList<>())
                    .add(service.containsKey("build"));
        }

        assertThat(builds.get("service-registry:${IMAGE_TAG:-local}"))
                .containsExactly(true, false, false, false, false, false, false, false, false);
        assertThat(builds.get("service-registry-example:${IMAGE_TAG:-local}")).containsExactly(true, false, false);
    }

    @Test
    void theImageRunsByItselfAsASingleNode() {
        NodeConfig node = DeploymentFiles.config(DeploymentFiles.text("cluster-config/docker/single.yaml"), "n1");

        assertThat(node.cluster().members()).containsExactly(node.self());
        assertThat(node.membership().allowBootstrap()).isTrue();
        assertThat(node.node().dataDir().getParent()).isEqualTo(Path.of("/var/lib/registry"));
        assertThat(DeploymentFiles.text("cluster-config/docker/Dockerfile"))
                .contains("VOLUME /var/lib/registry\n", "EXPOSE 7401 7501\n");
    }

    @Test
    void scriptsOfTheImageCanBeRun() {
        assertThat(DeploymentFiles.file("cluster-config/docker/bin/ready")).isExecutable();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3", "n4", "n5"})
    void aSecureNodeRequiresAuthAndTlsAndMountsOnlyItsOwnKey(String id) {
        Map<String, Object> services = section(secure, "services");
        Map<String, String> environment = environment(section(section(compose, "services"), id));
        environment.putAll(environment(section(services, id)));
        NodeConfig node = NodeConfigLoader.parse(DeploymentFiles.text("cluster-config/docker/five.yaml"), environment);

        assertThat(environment).containsEntry("REGISTRY_INSECURE", "false");
        assertThat(DeploymentFiles.secretFiles(node))
                .extracting(Path::getParent)
                .containsOnly(Path.of("/run/registry"));
        assertThat(section(services, id)).containsEntry("volumes", List.of(id + "-secrets:/run/registry:ro"));
        assertThat(section(services, "secrets").get("volumes"))
                .asInstanceOf(LIST)
                .contains(id + "-secrets:/for/" + id);
    }

    @Test
    void theFederationOverlayMakesN4ASeparateCluster() {
        Map<String, Object> services = section(read("cluster-config/docker/compose-federation.yml"), "services");
        NodeConfig west = DeploymentFiles.config(DeploymentFiles.text("cluster-config/docker/west.yaml"), "n4");

        assertThat(west.cluster().members())
                .containsExactly(DeploymentFiles.config(DeploymentFiles.text("cluster-config/docker/five.yaml"), "n4")
                        .self());
        assertThat(section(services, "n4"))
                .containsEntry("volumes", List.of("./cluster-config/docker/west.yaml:/etc/registry/node.yaml:ro,z"));
        assertThat(section(section(services, "n4"), "environment"))
                .containsEntry("REGISTRY_ADDRESSES", west.self().grpc().toString());
    }

    @Test
    void secretsAreExcludedFromGitAndImages() {
        assertThat(DeploymentFiles.text(".gitignore").lines()).contains(".secrets/");
        assertThat(DeploymentFiles.text(".dockerignore").lines()).contains(".secrets");
    }

    /** Prometheus cannot merge configuration files, so the secure file is a full copy that must stay in sync. */
    @Test
    void theSecurePrometheusDiffersOnlyInTlsAndToken() {
        String plain = DeploymentFiles.text("cluster-config/prometheus/prometheus-compose.yml");
        String secured = DeploymentFiles.text("cluster-config/prometheus/prometheus-compose-secure.yml");

        assertThat(secured.replaceAll("(?m)^(#| +(scheme|tls_config|authorization):).*\n", ""))
                .isEqualTo(plain.replaceAll("(?m)^#.*\n", "").replace("http://", "https://"));
    }

    /** Parses a YAML file with SnakeYAML, because Jackson does not support merge keys. */
    private static Map<String, Object> read(String file) {
        return new Yaml(new SafeConstructor(new LoaderOptions())).load(DeploymentFiles.text(file));
    }

    /** Returns the variables of a container, with the defaults of those that the user may set. */
    private static Map<String, String> environment(Map<String, Object> container) {
        Map<String, String> environment = new HashMap<>();
        section(container, "environment")
                .forEach(
                        (name, value) -> environment.put(name, value.toString().replaceAll("\\$\\{\\w+:-(.*)}", "$1")));
        return environment;
    }

    private static boolean isInThreeNodeCluster(ClusterMember member) {
        return List.of("n1", "n2", "n3").contains(member.id());
    }

    private static String published(int port) {
        return "127.0.0.1:${PORTS:-7}" + String.valueOf(port).substring(1) + ":" + port;
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Object> section(Map<String, Object> parent, String name) {
        assertThat(parent).containsKey(name);
        return (Map<String, Object>) parent.get(name);
    }
}
