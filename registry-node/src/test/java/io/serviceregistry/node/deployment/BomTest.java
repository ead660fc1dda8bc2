package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** Tests that the BOM's protobuf version matches the build's. The BOM has no parent POM, so it must repeat the version. */
class BomTest {

    @Test
    void applicationsGetTheProtobufVersionOfTheBuild() {
        Matcher version = Pattern.compile("<protobuf.version>([^<]+)<").matcher(DeploymentFiles.text("pom.xml"));
        assertThat(version.find()).isTrue();

        assertThat(DeploymentFiles.text("registry-client/bom/pom.xml"))
                .containsIgnoringWhitespaces(
                        "<artifactId>protobuf-java</artifactId><version>" + version.group(1) + "</version>");
    }
}
