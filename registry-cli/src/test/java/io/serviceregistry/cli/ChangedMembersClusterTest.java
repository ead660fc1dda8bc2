package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.RegistryctlScript.Run;
import io.serviceregistry.node.testkit.LongForm;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the members of a cluster that {@code cluster up} has created. */
@LongForm
class ChangedMembersClusterTest {
    @Test
    void theStatusIsThatOfTheCurrentMembers(@TempDir Path temporary) throws Exception {
        try (RegistryctlScript ctl = new RegistryctlScript(temporary)) {
            Run change = ctl.bash("""
                    "$ctl" cluster up --secure --port-offset %d --timeout 90s
                    "$ctl" members remove n3 --timeout 90s
                    """.formatted(RegistryctlScript.PORT_OFFSET));
            assertThat(change.exitCode()).as(change.toString()).isZero();

            Run status = ctl.bash("\"$ctl\" cluster status --wait --timeout 30s");

            assertThat(status.exitCode()).as(status.toString()).isZero();
            assertThat(status.out()).contains("n1", "n2").doesNotContain("n3");
        }
    }
}
