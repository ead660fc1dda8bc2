package io.serviceregistry.client.balance;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Recognizes the failures of calls that could not connect. */
public final class ConnectFailures {
    /** Ends the search in a cyclic chain of causes. */
    private static final int MAX_CAUSES = 16;

    private ConnectFailures() {}

    /** Returns true if the failure or one of its causes is a refused connection, an unknown or unreachable host, or a connect timeout. */
    public static boolean isConnectFailure(Throwable failure) {
        return causes(failure)
                .anyMatch(cause -> cause instanceof ConnectException
                        || cause instanceof NoRouteToHostException
                        || cause instanceof UnknownHostException
                        || cause instanceof UnresolvedAddressException
                        || isConnectTimeout(cause));
    }

    /**
     * Returns true for a connect failure, unless the HTTP client was resending a request whose connection broke. The call is then safe to repeat
     * even if it is not idempotent, provided that it followed no redirect.
     */
    public static boolean wasNotSent(Throwable failure) {
        return isConnectFailure(failure) && causes(failure).noneMatch(ConnectFailures::followsLostConnection);
    }

    /** Returns true if the failure or one of its causes is an I/O error or a timeout. */
    static boolean isTransportFailure(Throwable failure) {
        return isConnectFailure(failure)
                || causes(failure).anyMatch(cause -> cause instanceof IOException || cause instanceof TimeoutException);
    }

    /** HttpURLConnection resends a request while it reads the response. OkHttp attaches the earlier failure. */
    private static boolean followsLostConnection(Throwable cause) {
        return Stream.of(cause.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("parseHTTP"))
                || Stream.of(cause.getSuppressed())
                        .anyMatch(earlier -> earlier instanceof IOException && !isConnectFailure(earlier));
    }

    /** The HTTP clients of the JDK and of Apache have classes of their own. A socket's connect timeout differs only in its message. */
    private static boolean isConnectTimeout(Throwable cause) {
        return cause.getClass().getName().endsWith("ConnectTimeoutException")
                || (cause instanceof SocketTimeoutException
                        && "connect timed out".equalsIgnoreCase(cause.getMessage()));
    }

    private static Stream<Throwable> causes(Throwable failure) {
        List<Throwable> causes = new ArrayList<>();
        for (Throwable cause = failure; cause != null && causes.size() < MAX_CAUSES; cause = cause.getCause()) {
            causes.add(cause);
        }
        return causes.stream();
    }
}
