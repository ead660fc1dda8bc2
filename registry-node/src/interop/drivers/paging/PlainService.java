package interop;

import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.RegistryClient;
import java.io.IOException;

/** Registers with the Java client, and throws from {@code main} when its input ends. */
public final class PlainService {
    public static void main(String[] arguments) throws IOException {
        RegistryClient client =
                RegistryClient.builder().addresses("127.0.0.1:7401").build();
        client.keepRegistered(InstanceSpec.of("java", "1", "http://127.0.0.1:9000"));
        System.in.read();
        throw new IllegalStateException("planned by the test");
    }
}
