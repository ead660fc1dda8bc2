package io.serviceregistry.node.config.section;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.node.config.NodeConfig;
import io.serviceregistry.node.config.value.ConfigException;
import io.serviceregistry.node.testkit.NodeConfigs;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BackupConfigTest {
    @ParameterizedTest
    @ValueSource(strings = {"dir: unused/n1/backups", "dir: unused/x/../n1", "dir: off", "keep: 0", "interval: 0s"})
    void anInvalidSettingIsRejected(String setting) {
        assertThatThrownBy(() -> parse(setting))
                .isInstanceOf(ConfigException.class)
                .hasMessageStartingWith("backup." + setting.split(":", 2)[0]);
    }

    @Test
    void aScheduleWithoutADirectoryIsReported() {
        assertThat(parse("interval: 5m").warnings()).singleElement().asString().contains("no backups are scheduled");
        assertThat(parse("dir: unused/n1-backups, interval: 5m").warnings()).isEmpty();
    }

    private static NodeConfig parse(String settings) {
        return NodeConfigs.with("backup: {" + settings + "}");
    }
}
