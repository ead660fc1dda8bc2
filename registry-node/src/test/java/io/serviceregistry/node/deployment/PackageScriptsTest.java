package io.serviceregistry.node.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the build and Debian maintainer scripts of the packages, in a fake root directory with a systemctl that prints its arguments. */
@EnabledOnOs(OS.LINUX)
class PackageScriptsTest {
    private static final String MACHINE = """
        mkdir -p bin run/systemd/system
        printf '#!/bin/sh\\necho "$*"\\n' >bin/systemctl
        chmod +x bin/systemctl
        export DPKG_ROOT=$PWD PATH=$PWD/bin:$PATH
        """;

    private final Path root;

    PackageScriptsTest(@TempDir Path root) {
        this.root = root;
    }

    @Test
    void removalStopsRegistrationsBeforeTheNodeAndAnUpgradeStopsNothing() throws Exception {
        assertThat(run("sh \"$PACKAGES/debian/prerm\" remove"))
                .containsExactly("stop registered@* service-registry-agent", "stop service-registry@*");
        assertThat(run("sh \"$PACKAGES/debian/prerm\" upgrade 2")).isEmpty();
    }

    @Test
    void onlyAPurgeDisablesTheUnitsOfThePackage() throws Exception {
        run("""
            mkdir -p etc/systemd/system/a.wants
            for unit in service-registry@n1 service-registry-agent registered@a other; do ln -s gone etc/systemd/system/a.wants/$unit.service; done
            """);
        String thenLinks = " >/dev/null; ls etc/systemd/system/a.wants";
        assertThat(run("sh \"$PACKAGES/debian/postrm\" remove" + thenLinks)).hasSize(4);
        assertThat(run("sh \"$PACKAGES/debian/postrm\" purge" + thenLinks)).containsExactly("other.service");
    }

    @Test
    void packagesDoNotDependOnTheFilePermissionsOfTheCheckout() throws Exception {
        List<String> differences = run("""
            mkdir -p .mvn docs registry-proto/src/{main/proto,third-party} registry-{node,cli}/{bin,target/dist/lib}
            cp -r "$PACKAGES/../." cluster-config
            echo 'build_distribution() { :; }' >.mvn/distribution.sh
            echo 'echo 0123abcd' >.mvn/commit
                echo '<version>1</version>' >pom.xml
            touch {README,CHANGELOG,SECURITY,CONTRIBUTING}.md LICENSE NOTICE registry-{node,cli}/target/dist/lib/registry-a-1.jar
            cp bin/systemctl registry-node/bin/registry-node
            cp bin/systemctl registry-cli/bin/registryctl
            export SOURCE_DATE_EPOCH=1700000000
            chmod -R go+rX .
            cluster-config/packages/build open >/dev/null
            chmod -R go= .
            cluster-config/packages/build private >/dev/null
            diff -r open private
            """);
        assertThat(differences).noneMatch(line -> line.contains("differ"));
    }

    private List<String> run(String script) throws Exception {
        ProcessBuilder bash = new ProcessBuilder("bash", "-ec", MACHINE + script).directory(root.toFile());
        bash.environment()
                .put(
                        "PACKAGES",
                        DeploymentFiles.file("cluster-config/packages")
                                .toRealPath()
                                .toString());
        bash.environment().put("LC_ALL", "C");
        Process process = bash.redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
        return output.lines().toList();
    }
}
