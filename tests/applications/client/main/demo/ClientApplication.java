package demo;

import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.InstanceExistsException;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegisterCondition;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.ServiceQuery;
import io.serviceregistry.client.ServiceView;
import io.serviceregistry.client.ViewQuery;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** Registers, discovers and watches an instance over TLS, and decodes the details of an error. */
public final class ClientApplication {
    static final Duration TIMEOUT = Duration.ofSeconds(90);

    public static void main(String[] args) {
        try (RegistryClient client = RegistryClient.builder()
                .addresses(System.getProperty("serviceregistry.addresses"))
                .tls(ClientTls.trusting(Path.of(System.getProperty("serviceregistry.ca"))))
                .build()) {
            exercise(client);
        }
        System.out.println("PASSED");
    }

    static void exercise(RegistryClient client) {
        String service = "demo-" + UUID.randomUUID();
        InstanceSpec spec = InstanceSpec.of(service, "1", "http://127.0.0.1:9").withMetadata(Map.of("version", "2"));
        client.keepRegistered(spec).awaitRegistered(TIMEOUT);
        expect(1, client.discover(ServiceQuery.of(service)).instances().size());

        ServiceView view = client.view(ViewQuery.of(service).withSelector("version=2"));
        view.awaitSynced(TIMEOUT);
        expect(1, view.current().healthy().size());

        try {
            client.register(spec, RegisterCondition.ifAbsent());
            throw new AssertionError("the instance was registered twice");
        } catch (InstanceExistsException expected) {
            // The client has read the reason from the google.rpc details.
        }
    }

    static void expect(Object expected, Object actual) {
        if (!expected.equals(actual)) {
            throw new AssertionError(actual + " (expected: " + expected + ")");
        }
    }
}
