package io.serviceregistry.node.config.section;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.config.value.TypedConfigReader;
import io.serviceregistry.node.testkit.NodeConfigs;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupConfigTest {
    @ParameterizedTest
    @ValueSource(strings = {"dir: unused/n1/backups", "dir: unused/x/../n1", "dir: off", "keep: -1", "interval: 0s"})
    void anInvalidSettingIsRejected(String setting) {
        assertThatThrownBy(() -> parse(setting))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("backup." + setting.split(":", 2)[0]);
    }

    @Test
    void backupsAreBesideTheDataUnlessNoneIsKept() {
        assertThat(parse("interval: 5m").backup().dir())
                .contains(Path.of("unused/backups").toAbsolutePath());
        assertThat(parse("keep: 0, dir: elsewhere").backup().dir()).isEmpty();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aDataDirectoryThatIsAMountPointContainsItsBackups() {
        assertThat(BackupConfig.read(new TypedConfigReader(Map.of()), Path.of("/proc"))
                        .dir())
                .contains(Path.of("/proc/backups"));
    }

    private static NodeConfig parse(String settings) {
        return NodeConfigs.with("backup: {" + settings + "}");
    }
}
