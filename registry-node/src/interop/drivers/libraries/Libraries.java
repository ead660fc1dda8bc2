package interop;

import java.io.IOException;

/** Test driver for the Java client libraries that do not need Spring. */
public final class Libraries {
    public static void main(String[] args) throws IOException {
        Client.obey(start -> switch (start.kind()) {
            case "eureka-client" -> new NetflixClient(start);
            case "consul-api" -> new ConsulApiClient(start);
            case "consul-client" -> new KiwiClient(start);
            default -> throw new IllegalArgumentException(start.kind());
        });
    }
}
