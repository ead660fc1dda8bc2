package io.serviceregistry.node.testkit;

import io.serviceregistry.node.config.TlsMode;
import io.serviceregistry.node.fault.StartException;
import io.serviceregistry.node.time.SystemClock;
import io.serviceregistry.node.tls.Tls;
import java.nio.file.Path;

/** For parts of a node that are tested without TLS. */
public final class Plaintext {
    public static final Tls TLS = off();

    private Plaintext() {}

    private static Tls off() {
        try {
            return new NodeFiles(Path.of("unused"), "test", "n1").open(TlsMode.OFF, new SystemClock());
        } catch (StartException e) {
            throw new IllegalStateException(e);
        }
    }
}
