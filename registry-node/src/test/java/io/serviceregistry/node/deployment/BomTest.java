package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The BOM has no parent, so it repeats a version of the build. */
class BomTest {

    @Test
    void applicationsGetTheProtobufVersionThatGeneratedTheClasses() {
        Matcher version = Pattern.compile("<protobuf.version>([^<]+)<").matcher(Deployment.text("pom.xml"));
        assertThat(version.find()).isTrue();

        assertThat(Deployment.text("registry-bom/pom.xml"))
                .containsIgnoringWhitespaces(
                        "<artifactId>protobuf-java</artifactId><version>" + version.group(1) + "</version>");
        assertThat(Deployment.text("docs/spring.md")).contains("`protobuf-java` " + version.group(1));
    }
}
