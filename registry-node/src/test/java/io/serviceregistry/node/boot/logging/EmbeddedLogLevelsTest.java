package io.serviceregistry.node.boot.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import org.junit.jupiter.api.Test;

class EmbeddedLogLevelsTest {
    private final LoggerContext log = new LoggerContext(); // unconfigured, so it logs everything from DEBUG up

    @Test
    void raisesLibraryLogLevelsIfLogbackIsUnconfigured() {
        EmbeddedLogLevels.applyDefaults(log);
        assertThat(log.getLogger("org.apache.ratis.server.RaftServer").isWarnEnabled())
                .isFalse();
        assertThat(log.getLogger("io.netty.util.internal.PlatformDependent").isInfoEnabled())
                .isFalse();
        assertThat(log.getLogger("io.serviceregistry.node.boot.Node").isDebugEnabled())
                .isFalse();
        assertThat(log.getLogger("com.example.Application").isDebugEnabled()).isTrue();
    }

    @Test
    void keepsLevelsThatTheApplicationSet() {
        log.getLogger("org.apache.ratis").setLevel(Level.TRACE);
        EmbeddedLogLevels.applyDefaults(log);
        assertThat(log.getLogger("org.apache.ratis").getLevel()).isEqualTo(Level.TRACE);
    }
}
