package io.serviceregistry.node.config;

import io.serviceregistry.node.testkit.ReleasedNames;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Checks that this version accepts every configuration key of earlier releases. */
class ReleasedKeysTest {
    @Test
    void everyReleasedKeyStillExists() {
        ReleasedNames.assertKept("config-keys.txt", new TreeSet<>(DeclaredSettings.DEFAULTS.keySet()));
    }
}
