package io.serviceregistry.node.testkit;

import io.serviceregistry.node.config.value.NodeTlsMode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.net.limits.PortQuotas;
import io.serviceregistry.node.net.tls.NodeTls;
import io.serviceregistry.node.time.SystemClock;
import java.nio.file.Path;
import java.util.Map;

/** Fixtures for testing node components without TLS. */
public final class PlaintextFixtures {
    private static final NodeTlsFiles FILES = new NodeTlsFiles(Path.of("unused"), "test", "n1");

    public static final NodeTls TLS = off();

    private PlaintextFixtures() {}

    /** Returns unused connection and memory quotas with the default limits. */
    public static PortQuotas quotas() {
        return PortQuotas.of(FILES.config(NodeTlsMode.OFF, Map.of()), new SystemClock());
    }

    private static NodeTls off() {
        try {
            return FILES.open(NodeTlsMode.OFF, new SystemClock());
        } catch (StartException e) {
            throw new IllegalStateException(e);
        }
    }
}
