package io.serviceregistry.client.balance;

import io.serviceregistry.internal.SystemErrors;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.MalformedURLException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;

/** Classifies the failures of calls: whether they could not connect, and whether they count against the instance. */
public final class ConnectFailures {
    /** Ends the search in a cyclic chain of causes. */
    private static final int MAX_CAUSES = 16;

    /** The exceptions of Apache HttpClient 4 and 5, and of Reactor Netty. */
    private static final Set<String> POOL_TIMEOUTS = Set.of(
            "ConnectionPoolTimeoutException", "ConnectionRequestTimeoutException", "PoolAcquireTimeoutException");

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

    /**
     * Returns true if a failure counts against the instance: a network error, or a deadline or interrupt that ended the call. Returns false for
     * an error of the caller, such as a missing file or a full connection pool, and for an unknown one.
     */
    public static boolean isTransportFailure(Throwable failure) {
        Optional<Throwable> root = causes(failure).reduce((outer, inner) -> inner);
        return root.filter(ConnectFailures::isCallerError).isEmpty()
                && (isConnectFailure(failure)
                        || causes(failure).anyMatch(cause -> cause instanceof IOException || endsCallInFlight(cause)));
    }

    /** Returns true if an interrupt or a cancellation ended the call, and no timeout is named as its reason. */
    static boolean isCancellation(Throwable failure) {
        return causes(failure)
                        .anyMatch(cause ->
                                cause instanceof InterruptedException || cause instanceof CancellationException)
                && causes(failure).noneMatch(cause -> cause.getClass().getName().endsWith("TimeoutException"));
    }

    /** Libraries are recognized by name, because they are optional, and their timeouts have no common superclass. */
    private static boolean endsCallInFlight(Throwable cause) {
        String message = String.valueOf(cause.getMessage());
        return cause instanceof TimeoutException
                || cause instanceof InterruptedException
                || cause instanceof CancellationException
                || cause.getClass().getName().endsWith("TimeoutException")
                || (cause.getClass().getName().contains("io.grpc.Status")
                        && (message.startsWith("DEADLINE_EXCEEDED") || message.startsWith("UNAVAILABLE")));
    }

    /** Recognizes the I/O errors and timeouts that arise in the caller's own process. */
    private static boolean isCallerError(Throwable root) {
        return root instanceof FileNotFoundException
                || root instanceof FileSystemException
                || root instanceof MalformedURLException
                || root instanceof BindException
                || root.getClass().getName().contains("com.fasterxml.jackson.")
                || POOL_TIMEOUTS.contains(root.getClass().getSimpleName())
                || SystemErrors.isOutOfDescriptors(root);
    }

    /** HttpURLConnection resends a request while it reads the response. OkHttp attaches the earlier failure. */
    private static boolean followsLostConnection(Throwable cause) {
        return Stream.of(cause.getStackTrace())
                        .anyMatch(frame -> frame.getMethodName().equals("parseHTTP"))
                || Stream.of(cause.getSuppressed())
                        .anyMatch(earlier -> earlier instanceof IOException && !isConnectFailure(earlier));
    }

    /**
     * The HTTP clients of the JDK, Apache and Netty have classes of their own. A socket's connect timeout differs only in its message, which
     * the JDK never translates.
     */
    private static boolean isConnectTimeout(Throwable cause) {
        return cause.getClass().getName().endsWith("ConnectTimeoutException")
                || cause.getClass().getName().endsWith(".SslHandshakeTimeoutException")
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
