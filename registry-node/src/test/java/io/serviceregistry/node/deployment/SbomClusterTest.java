package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks the software bill of materials against the node's jars. Runs with the cluster tests, because the jars must be packaged first. */
@EnabledOnOs(OS.LINUX)
class SbomClusterTest {
    private static final Path LIB = Path.of("target/dist/lib");
    private static final Map<Path, JsonNode> BY_JAR = new LinkedHashMap<>();

    @BeforeAll
    static void generateSbom() throws Exception {
        Process sbom = new ProcessBuilder("bash", "-c", "../cluster-config/packages/sbom 1 " + LIB + "/*.jar")
                .redirectErrorStream(true)
                .start();
        String output = new String(sbom.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(sbom.waitFor()).as(output).isZero();
        for (JsonNode each : new ObjectMapper().readTree(output).get("components")) {
            BY_JAR.put(
                    LIB.resolve(
                            each.get("purl").asText().replaceFirst(".*/", "").replaceAll("@|\\?classifier=", "-")
                                    + ".jar"),
                    each);
        }
    }

    @Test
    void listsEveryJarWithItsHashAndMavenCoordinates() throws IOException {
        try (Stream<Path> jars = Files.list(LIB)) {
            assertThat(jars).containsExactlyInAnyOrderElementsOf(BY_JAR.keySet());
        }
        assertThat(BY_JAR).allSatisfy((jar, component) -> {
            assertThat(jar)
                    .hasDigest("SHA-256", component.at("/hashes/0/content").asText());
            String group = component.get("group").asText();
            if (!group.equals("io.serviceregistry")) {
                assertThat(System.getProperty("java.class.path"))
                        .contains("/" + group.replace('.', '/') + "/"
                                + component.get("name").asText() + "/");
            }
        });
    }

    /** Fails after a jar with shaded dependencies is upgraded, until sbom-shaded.txt lists its new content. */
    @Test
    void listsTheShadedComponentsOfEveryJar() {
        assertThat(BY_JAR.keySet()).allSatisfy(jar -> {
            JsonNode component = Objects.requireNonNull(BY_JAR.get(jar));
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                if (zip.stream().anyMatch(entry -> entry.getName().contains("/shaded/"))) {
                    assertThat(component.get("components"))
                            .as("shaded in %s", jar)
                            .isNotEmpty();
                }
                for (ZipEntry entry : zip.stream()
                        .filter(each -> each.getName().endsWith("/pom.properties"))
                        .toList()) {
                    Properties pom = new Properties();
                    pom.load(zip.getInputStream(entry));
                    assertThat(component.findValuesAsText("purl"))
                            .map(purl -> purl.replaceFirst("\\?.*", ""))
                            .contains("pkg:maven/" + pom.get("groupId") + "/" + pom.get("artifactId") + "@"
                                    + pom.get("version"));
                }
            }
        });
    }

    @Test
    void listsTheGrpcAndProtobufVersionsShadedInRatis() throws IOException {
        Map.Entry<Path, JsonNode> ratis = named("ratis-thirdparty-misc");
        try (ZipFile zip = new ZipFile(ratis.getKey().toFile())) {
            String dependencies = new String(
                    zip.getInputStream(zip.getEntry("META-INF/DEPENDENCIES")).readAllBytes(), StandardCharsets.UTF_8);

            assertThat(Pattern.compile("(io.grpc|com.google.protobuf):(\\S+):jar:(\\S+)")
                            .matcher(dependencies)
                            .results()
                            .map(found -> "pkg:maven/" + found.group(1) + "/" + found.group(2) + "@" + found.group(3)))
                    .isNotEmpty()
                    .isSubsetOf(ratis.getValue().findValuesAsText("purl"));
        }
    }

    @Test
    void listsEveryPackageThatArmeriaShades() throws IOException {
        Map.Entry<Path, JsonNode> armeria = named("armeria");
        try (ZipFile zip = new ZipFile(armeria.getKey().toFile())) {
            Pattern shaded = Pattern.compile("/shaded/(\\w+)/");

            assertThat(armeria.getValue().toString())
                    .contains(zip.stream()
                            .flatMap(entry -> shaded.matcher(entry.getName()).results())
                            .map(found -> found.group(1))
                            .distinct()
                            .toList());
        }
    }

    @Test
    void listsThePreactVersionOfTheBuild() {
        assertThat(DeploymentFiles.text("pom.xml"))
                .contains("<preact.version>"
                        + named("registry-node")
                                .getValue()
                                .at("/components/0/version")
                                .asText() + "<");
    }

    private static Map.Entry<Path, JsonNode> named(String name) {
        return BY_JAR.entrySet().stream()
                .filter(jar -> jar.getValue().get("name").asText().equals(name))
                .findFirst()
                .orElseThrow();
    }
}
