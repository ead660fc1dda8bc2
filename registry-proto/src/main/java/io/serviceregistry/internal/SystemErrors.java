package io.serviceregistry.internal;

import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Classifies the errors of the operating system that have no exception type of their own. For example, the JDK throws {@link BindException}
 * for a busy port, a privileged port and a foreign address. Their messages differ, but the C library translates them into the user's
 * language, so no code may look for a fixed text in them.
 *
 * <p>The error number decides if the exception has one. Otherwise the exception is compared with one that a {@link SocketErrorProbe} has
 * caused in this process. If the probe cannot run, the closest exception type decides. Nothing here refers to Netty's classes, because Ratis
 * and the shaded client relocate them.
 *
 * <p>Each method also examines the causes of its argument. Thread-safe.
 */
public final class SystemErrors {

    /** Ends the search in a cyclic chain of causes. */
    private static final int MAX_CAUSES = 16;

    // The error numbers of Linux. Those from 12 to 32 are the same on every Unix.
    private static final int EAGAIN = 11;
    private static final int ENOMEM = 12;
    private static final int ENFILE = 23;
    private static final int EMFILE = 24;
    private static final int EPIPE = 32;
    private static final int EADDRINUSE = 98;
    private static final int ECONNRESET = 104;
    private static final int ECONNREFUSED = 111;

    private static final boolean LINUX = "Linux".equals(System.getProperty("os.name"));

    /** The untranslated part in which recent versions of Netty's native transports report the error number. */
    private static final Pattern NETTY_ERRNO = Pattern.compile("\\(\\.\\.\\) failed with error\\(-(\\d{1,4})\\)");

    /** The untranslated part in which {@link ProcessBuilder#start} reports the error number. Its form depends on the JDK. */
    private static final Pattern PROCESS_ERRNO = Pattern.compile("error(?:=|: )(\\d{1,4})\\b");

    /** The methods of the JDK and of Netty that only allocate the descriptor of a socket or a selector. */
    private static final Pattern ALLOCATORS = Pattern.compile(
            "sun\\.nio\\.ch\\.(Net\\.socket0|(EPoll|KQueue)\\.create|EventFD\\.eventfd0|IOUtil\\.makePipe)"
                    + "|.*\\.channel\\.unix\\.Socket\\.newSocket\\w+");

    private SystemErrors() {}

    /** Returns true if a socket could not be bound because another one has its address. */
    public static boolean isAddressInUse(@Nullable Throwable failure) {
        return ioCauses(failure)
                .anyMatch(cause -> matches(
                        cause, Set.of(EADDRINUSE), SocketErrorProbe.ADDRESS_IN_USE, BindException.class::isInstance));
    }

    /** Returns true if a host refused a connection, which means that it is reachable. Returns false for a timeout or a missing route. */
    public static boolean isConnectionRefused(@Nullable Throwable failure) {
        return ioCauses(failure)
                .filter(ConnectException.class::isInstance)
                .filter(cause -> !cause.getClass().getName().endsWith("TimeoutException"))
                .anyMatch(cause -> matches(
                        cause, Set.of(ECONNREFUSED), SocketErrorProbe.REFUSED, ConnectException.class::isInstance));
    }

    /**
     * Returns true if this host itself rejected a non-blocking connection of the JDK with {@code EHOSTUNREACH} or {@code EPERM}, as an eBPF
     * load balancer without backends does. Returns false if the host has no route, and for an error from the network, which arrives only
     * after the system call {@code connect} has returned.
     */
    public static boolean isConnectionRejectedLocally(@Nullable Throwable failure) {
        return LINUX
                && ioCauses(failure)
                        .filter(cause -> Stream.of(cause.getStackTrace())
                                .limit(1)
                                .anyMatch(frame -> frame.getMethodName().equals("connect0")))
                        .anyMatch(cause -> cause instanceof NoRouteToHostException
                                || (cause.getClass() == SocketException.class
                                        && !SocketErrorProbe.NO_NETWORK
                                                .matches(cause)
                                                .orElse(true)));
    }

    /** Returns true if a read or a write failed because the peer had reset the connection. */
    public static boolean isConnectionReset(@Nullable Throwable failure) {
        return !isOutOfDescriptors(failure)
                && ioCauses(failure)
                        .anyMatch(cause -> matches(
                                cause,
                                Set.of(ECONNRESET, EPIPE),
                                SocketErrorProbe.RESET,
                                error -> error.getClass() == SocketException.class));
    }

    /**
     * Returns true if this process could not create a socket or a selector, usually because of its limit on open files. A probe cannot
     * cause that error without harm, so it is recognized by the method that failed.
     */
    public static boolean isOutOfDescriptors(@Nullable Throwable failure) {
        return ioCauses(failure)
                .flatMap(cause -> Stream.of(cause.getStackTrace()).limit(2)) // Netty's first frame is a factory
                .anyMatch(frame -> ALLOCATORS
                        .matcher(frame.getClassName() + '.' + frame.getMethodName())
                        .matches());
    }

    /** Returns true if {@link ProcessBuilder#start} failed for lack of processes, memory or file descriptors. */
    public static boolean lacksResourcesForProcess(@Nullable Throwable failure) {
        return ioCauses(failure)
                .flatMap(cause -> errno(PROCESS_ERRNO, cause).stream())
                .anyMatch(Set.of(EAGAIN, ENOMEM, ENFILE, EMFILE)::contains);
    }

    private static boolean matches(
            Throwable error, Set<Integer> errnos, SocketErrorProbe probe, Predicate<Throwable> hasClosestType) {
        Optional<Integer> errno = errno(NETTY_ERRNO, error);
        if (LINUX && errno.isPresent()) {
            return errnos.contains(errno.get());
        }
        return probe.matches(error).orElseGet(() -> hasClosestType.test(error));
    }

    private static Optional<Integer> errno(Pattern form, Throwable error) {
        Matcher number = form.matcher(String.valueOf(error.getMessage()));
        return number.find() ? Optional.of(Integer.valueOf(number.group(1))) : Optional.empty();
    }

    private static Stream<Throwable> ioCauses(@Nullable Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .limit(MAX_CAUSES)
                .filter(IOException.class::isInstance);
    }
}
