package io.serviceregistry.client;

import io.serviceregistry.client.internal.channel.NodeAddress;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a registry client, as created by {@link RegistryClient.Builder}.
 *
 * @param name the name of the client in logs and thread names
 * @param addresses the seed nodes as "host:port", with IPv6 addresses in brackets. One is enough; more tolerate more node failures
 * @param callDeadline the maximum duration of a call, including all retries
 * @param attemptTimeout the initial time to wait for one node, after which another node is tried too
 * @param closeTimeout the maximum time that closing waits for deregistrations
 * @param learnMembers whether the client also uses the cluster members that it discovers
 * @param tls the TLS settings, or null for plaintext
 */
public record ClientConfig(
        String name,
        List<String> addresses,
        Duration callDeadline,
        Duration attemptTimeout,
        Duration closeTimeout,
        boolean learnMembers,
        @Nullable ClientTls tls) {

    private static final int MAX_ADDRESSES = 64; // far above any cluster size; more must be a mistake
    private static final int ATTEMPTS_IN_DEADLINE = 5; // leaves time to fail over past unresponsive nodes
    private static final Duration LONGEST_DEFAULT_ATTEMPT = Duration.ofSeconds(2);

    public ClientConfig {
        Objects.requireNonNull(name, "name");
        addresses = List.copyOf(new LinkedHashSet<>(addresses));
        if (addresses.isEmpty() || addresses.size() > MAX_ADDRESSES) {
            throw new IllegalArgumentException(
                    "addresses.size(): " + addresses.size() + " (expected: 1.." + MAX_ADDRESSES + ')');
        }
        for (String address : addresses) {
            NodeAddress.of(address);
        }
        requirePositive("callDeadline", callDeadline);
        requirePositive("attemptTimeout", attemptTimeout);
        requirePositive("closeTimeout", closeTimeout);
        if (attemptTimeout.compareTo(callDeadline) > 0) {
            throw new IllegalArgumentException("attemptTimeout: " + attemptTimeout + " (expected: <= callDeadline "
                    + callDeadline + ", so that there is time to try another node)");
        }
    }

    static Duration defaultAttempt(Duration callDeadline) {
        // Duration.dividedBy would initialize BigDecimal, which takes 30 ms in a new JVM.
        Duration share = Duration.ofNanos(TimeUnit.NANOSECONDS.convert(callDeadline) / ATTEMPTS_IN_DEADLINE);
        Duration atLeast = share.toMillis() > 0 ? share : callDeadline;
        return atLeast.compareTo(LONGEST_DEFAULT_ATTEMPT) < 0 ? atLeast : LONGEST_DEFAULT_ATTEMPT;
    }

    private static void requirePositive(String name, Duration value) {
        if (value.toMillis() <= 0) {
            throw new IllegalArgumentException(name + ": " + value + " (expected: >= 1 ms)");
        }
    }
}
