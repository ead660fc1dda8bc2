package io.serviceregistry.node.testkit;

import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.connection.Rooms;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.tls.Tls;
import java.nio.file.Path;
import java.util.Map;

/** Fixtures for testing node components without TLS. */
public final class Plaintext {
    private static final NodeFiles FILES = new NodeFiles(Path.of("unused"), "test", "n1");

    public static final Tls TLS = off();

    private Plaintext() {}

    /** Returns unused connection and memory quotas with the default limits. */
    public static Rooms rooms() {
        return Rooms.of(FILES.config(TlsMode.OFF, Map.of()), new SystemClock());
    }

    private static Tls off() {
        try {
            return FILES.open(TlsMode.OFF, new SystemClock());
        } catch (StartException e) {
            throw new IllegalStateException(e);
        }
    }
}
