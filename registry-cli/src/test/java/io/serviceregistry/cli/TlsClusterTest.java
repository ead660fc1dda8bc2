package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.RegistryctlScript.Run;
import io.serviceregistry.node.testkit.LongForm;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a local cluster started with {@code --secure} is usable without further setup. */
@LongForm
class TlsClusterTest {
    @Test
    void secureOptionEnablesTlsAndAccessControl(@TempDir Path temporary) throws Exception {
        try (RegistryctlScript ctl = new RegistryctlScript(temporary)) {
            Run up = runOk(ctl, "cluster up --secure -o json --port-offset " + RegistryctlScript.PORT_OFFSET);
            assertThat(up.json().findValuesAsText("mode")).containsExactly("required", "required", "required");

            assertThat(up.json().findValuesAsText("access")).containsOnly("closed");
            runOk(ctl, "token create pay --allow register:payments");
            runOk(ctl, "register payments --id p1 --ttl none");
            String n2 = up.member("n2").get("grpc").asText();
            assertThat(runOk(ctl, "watch payments --once --address " + n2).out())
                    .contains("p1");
            assertThat(runOk(
                                    ctl,
                                    "consumers payments --address "
                                            + up.member("n1").get("grpc").asText())
                            .out())
                    .containsPattern("operator:.* grpc +service .* n2");
            assertThat(runOk(ctl, "backup save registry.backup").out()).contains("Saved 1 instances");

            Run withoutCa = ctl.run("status", n2, "--dir", "elsewhere");
            assertThat(withoutCa.exitCode()).as(withoutCa.toString()).isEqualTo(4);
        }
    }

    private static Run runOk(RegistryctlScript ctl, String line) throws Exception {
        Run run = ctl.run((line + " --timeout 60s").split(" "));
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }
}
