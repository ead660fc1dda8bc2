package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.InstanceOfAssertFactories.LIST;

import io.serviceregistry.node.config.Address;
import io.serviceregistry.node.config.Member;
import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.NodeConfigLoader;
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
    void eachContainerIsTheMemberOfItsName(String cluster) {
        String yaml = Deployment.text("cluster-config/docker/" + cluster + ".yaml");
        List<Member> members = Deployment.config(yaml, "n1").cluster().members();

        assertThat(members).hasSize(cluster.equals("three") ? 3 : 5).allSatisfy(member -> {
            Map<String, Object> container = section(section(compose, "services"), member.id());
            NodeConfig node = Deployment.config(
                    yaml, String.valueOf(section(container, "environment").get("REGISTRY_NODE_ID")));
            Address http = member.http().orElseThrow();

            assertThat(node.self()).isEqualTo(member);
            assertThat(List.of(member.grpc(), member.peer(), member.raft(), http))
                    .extracting(Address::host)
                    .containsOnly(member.id());
            assertThat(container.get("ports"))
                    .isEqualTo(List.of(published(member.grpc().port()), published(http.port())));
            assertThat(container.get("volumes"))
                    .isEqualTo(List.of(
                            "./cluster-config/docker/${CLUSTER:-three}.yaml:/etc/registry/node.yaml:ro",
                            member.id() + ":" + node.node().dataDir().getParent()));
            assertThat(section(container, "healthcheck").get("test"))
                    .isEqualTo(List.of("CMD", "/opt/registry/bin/ready", String.valueOf(http.port())));
            assertThat(container.get("profiles")).isEqualTo(isOfThree(member) ? null : List.of("five"));
            assertThat(container.get("stop_grace_period"))
                    .isEqualTo(
                            Deployment.longestStop(node.stop()).plusSeconds(4).toSeconds() + "s");
            assertThat(node.node().bindHost()).isEqualTo("0.0.0.0");
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"three", "five"})
    void prometheusAsksEachMember(String cluster) {
        List<Member> members = Deployment.config(Deployment.text("cluster-config/docker/" + cluster + ".yaml"), "n1")
                .cluster()
                .members();
        List<Map<String, Object>> targets = new Yaml(new SafeConstructor(new LoaderOptions()))
                .load(Deployment.text("cluster-config/docker/targets-" + cluster + ".yml"));

        assertThat(targets)
                .singleElement()
                .extracting("targets")
                .isEqualTo(members.stream()
                        .map(member -> member.http().orElseThrow().toString())
                        .toList());
    }

    /** Compose builds in parallel, and concurrent builds of the same image name fail with the containerd image store. */
    @Test
    void oneServiceBuildsEachImageForAll() {
        Map<String, List<Boolean>> builds = new HashMap<>();
        for (String name : section(compose, "services").keySet()) {
            Map<String, Object> service = section(section(compose, "services"), name);
            builds.computeIfAbsent(String.valueOf(service.get("image")), image -> new ArrayList<>())
                    .add(service.containsKey("build"));
        }

        assertThat(builds.get("service-registry:${IMAGE_TAG:-local}"))
                .containsExactly(true, false, false, false, false);
        assertThat(builds.get("service-registry-example:${IMAGE_TAG:-local}")).containsExactly(true, false, false);
    }

    @Test
    void theImageRunsByItselfAsASingleNode() {
        NodeConfig node = Deployment.config(Deployment.text("cluster-config/docker/single.yaml"), "n1");

        assertThat(node.cluster().members()).containsExactly(node.self());
        assertThat(node.node().dataDir().getParent()).isEqualTo(Path.of("/var/lib/registry"));
        assertThat(Deployment.text("cluster-config/docker/Dockerfile"))
                .contains("VOLUME /var/lib/registry\n", "EXPOSE 7401 7501 7601 7701\n");
    }

    @Test
    void scriptsOfTheImageCanBeRun() {
        assertThat(Deployment.file("cluster-config/docker/bin/ready")).isExecutable();
    }

    @ParameterizedTest
    @ValueSource(strings = {"n1", "n2", "n3", "n4", "n5"})
    void aSecureNodeIsClosedRequiresTlsAndSeesItsOwnKeyAlone(String id) {
        Map<String, Object> services = section(secure, "services");
        Map<String, String> environment = new HashMap<>(Map.of("REGISTRY_NODE_ID", id));
        section(section(services, id), "environment").forEach((name, value) -> environment.put(name, value.toString()));
        NodeConfig node = NodeConfigLoader.parse(Deployment.text("cluster-config/docker/five.yaml"), environment);

        assertThat(Deployment.secretsOfClosed(node)).extracting(Path::getParent).containsOnly(Path.of("/run/registry"));
        assertThat(section(services, id)).containsEntry("volumes", List.of(id + "-secrets:/run/registry:ro"));
        assertThat(section(services, "secrets").get("volumes"))
                .asInstanceOf(LIST)
                .contains(id + "-secrets:/for/" + id);
    }

    @Test
    void secretsGetIntoNoCommitAndNoImage() {
        assertThat(Deployment.text(".gitignore").lines()).contains(".secrets/");
        assertThat(Deployment.text(".dockerignore").lines()).contains(".secrets");
    }

    /** Prometheus cannot merge configuration files, so the secure file is a full copy that must stay in sync. */
    @Test
    void theSecurePrometheusDiffersInTlsAndItsTokenAlone() {
        String plain = Deployment.text("cluster-config/prometheus/prometheus-compose.yml");
        String closed = Deployment.text("cluster-config/prometheus/prometheus-compose-secure.yml");

        assertThat(closed.replaceAll("(?m)^(#| +(scheme|tls_config|authorization):).*\n", ""))
                .isEqualTo(plain.replaceAll("(?m)^#.*\n", "").replace("http://", "https://"));
    }

    /** Parses a YAML file with SnakeYAML, because Jackson does not support merge keys. */
    private static Map<String, Object> read(String file) {
        return new Yaml(new SafeConstructor(new LoaderOptions())).load(Deployment.text(file));
    }

    private static boolean isOfThree(Member member) {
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
