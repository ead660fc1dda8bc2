package io.serviceregistry.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.RegistryctlScript.Run;
import io.serviceregistry.node.testkit.LongForm;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the runbook for quorum loss against node processes that enforce TLS and access control. */
@LongForm
class LostMajorityClusterTest {
    @Test
    void recoversInstancesAndTokensFromOneNodeAndThenReplacesADisk(@TempDir Path temporary) throws Exception {
        try (RegistryctlScript ctl = new RegistryctlScript(temporary)) {
            runOk(ctl, """
                    r cluster up --secure --port-offset %d
                    r token create pay --allow discover:payments --out pay.token
                    r register payments --id p1 --ttl none
                    r cluster kill n1
                    # From here on, no write is acknowledged without n3.
                    r register payments --id p2 --ttl none
                    r cluster kill n3
                    r cluster kill n2
                    rm -r office/.local-cluster/n[12]/data
                    """.formatted(RegistryctlScript.PORT_OFFSET));

            Run recovery = runOk(ctl, """
                    r cluster down
                    r backup salvage salvaged.backup --config office/.local-cluster/n3/node.yaml
                    r cluster up --recover salvaged.backup
                    """);

            assertThat(recovery.out()).contains("salvaged 2 instances", "proved committed", "may be missing");
            assertThat(recovery.err()).contains("n3: moved the former data to", "before-recovery-1");
            assertThat(runOk(ctl, "r discover payments --token-file pay.token").out())
                    .contains("p1", "p2");

            // The command returns once n2 is healthy, which requires n2 to learn the new cluster id.
            runOk(ctl, "r cluster kill n2; rm -r office/.local-cluster/n2/data; r cluster start n2");
        }
    }

    private static Run runOk(RegistryctlScript ctl, String script) throws Exception {
        Run run = ctl.bash("""
                export REGISTRY_MEMBERSHIP_AUTO_REPLACE=true
                r() { "$ctl" "$@" --timeout 90s; }
                """ + script);
        assertThat(run.exitCode()).as(run.toString()).isZero();
        return run;
    }
}
