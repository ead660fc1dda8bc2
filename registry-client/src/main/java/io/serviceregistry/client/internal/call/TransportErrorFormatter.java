package io.serviceregistry.client.internal.call;

import io.grpc.Status;
import io.serviceregistry.internal.SystemErrors;
import java.io.IOException;
import java.net.UnknownHostException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Builds readable messages for attempts that got no response. gRPC's own messages describe its internals. */
public final class TransportErrorFormatter {

    private TransportErrorFormatter() {}

    static String of(Status status) {
        IOException system = rootIoException(status.getCause());
        // By name, because the class is not on the compile class path.
        if (system != null && system.getClass().getSimpleName().endsWith("ProxyConnectException")) {
            return "the proxy of https.proxyHost did not connect to the node; to bypass it, add the node to http.nonProxyHosts: "
                    + system.getMessage();
        }
        if (system instanceof UnknownHostException) { // its message is only the host name
            return "unknown host";
        }
        if (system != null) {
            String message = system.getMessage() == null ? system.toString() : system.getMessage();
            boolean refused = SystemErrors.isConnectionRefused(system);
            return refused ? message + ": nothing is listening at this address" : message;
        }
        String text = status.getDescription();
        if (text == null) {
            return status.getCode().toString();
        }
        return text.startsWith("Network closed") ? "the connection was closed" : text;
    }

    public static String timeout(long nanos) {
        double seconds = Math.round(nanos / 1e8) / 10.0;
        String waited = seconds == Math.rint(seconds) ? Long.toString((long) seconds) : Double.toString(seconds);
        return "no response within " + (seconds < 1 ? Duration.ofNanos(nanos).toMillis() + " ms" : waited + " s");
    }

    /** Returns the innermost IOException in the chain of causes, or null if there is none. */
    private static @Nullable IOException rootIoException(@Nullable Throwable failure) {
        IOException found = null;
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            found = cause instanceof IOException system ? system : found;
        }
        return found;
    }
}
