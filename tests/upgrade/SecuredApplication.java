import io.serviceregistry.client.ClientTls;
import io.serviceregistry.client.RegistryClient;
import java.nio.file.Path;

/**
 * Runs {@link ReleasedApplication} with TLS and a token, for .ci/secure-upgrade. That class must also compile against the first
 * release, whose client has neither.
 */
final class SecuredApplication {
    private SecuredApplication() {}

    /** Takes the arguments of {@link ReleasedApplication}, and then the files of the CA certificate and of the token. */
    public static void main(String[] arguments) throws Exception {
        try (RegistryClient client = RegistryClient.builder()
                .addresses(arguments[1].split(","))
                .tls(ClientTls.trusting(Path.of(arguments[2])))
                .tokenFile(Path.of(arguments[3]))
                .build()) {
            new ReleasedApplication(client).run(Path.of(arguments[0]));
        }
    }
}
