package io.serviceregistry.cli.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.serviceregistry.cli.outcome.ProcessExitCodes;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * Distinguishes crashes from planned stops in Docker's events. A container has crashed if it fails without having been sent a signal through
 * Docker, as {@code docker stop}, {@code kill} and {@code rm -f} do. Not thread-safe.
 */
final class ContainerCrashDetector {
    /**
     * How long an event explains a later one. A container can survive a signal, such as one to reload, and the kernel may kill only one
     * of its processes for lack of memory.
     */
    static final Duration WINDOW = Duration.ofSeconds(30);

    /** How long a container may take to exit after SIGTERM. Docker sends SIGKILL at the end of its own timeout. */
    private static final Duration MAX_STOP_TIME = Duration.ofHours(1);

    // The time until which each fact holds, by container id.
    private final Map<String, Long> signalled = new HashMap<>();
    private final Map<String, Long> outOfMemory = new HashMap<>();
    private final Map<String, Long> crashed = new HashMap<>();

    /** Processes the next event, and returns the reason if it reports a crash. */
    Optional<String> onEvent(JsonNode event, long nowMillis) {
        expire(nowMillis);
        String id = event.at("/Actor/ID").asText();
        JsonNode attributes = event.at("/Actor/Attributes");
        switch (event.path("Action").asText()) {
            case "start" -> {
                signalled.remove(id);
                outOfMemory.remove(id);
                crashed.remove(id);
            }
            case "kill" -> {
                Duration time = attributes.path("signal").asInt() == 15 ? MAX_STOP_TIME : WINDOW;
                signalled.merge(id, nowMillis + time.toMillis(), Math::max);
            }
            case "oom" -> outOfMemory.put(id, nowMillis + WINDOW.toMillis());
            case "die" -> {
                int code = attributes.path("exitCode").asInt();
                if (signalled.remove(id) == null && !ProcessExitCodes.isOrderly(code)) {
                    crashed.put(id, nowMillis + WINDOW.toMillis());
                    return Optional.of(
                            (outOfMemory.containsKey(id) ? "out of memory, " : "") + ProcessExitCodes.describe(code));
                }
            }
            default -> {}
        }
        return Optional.empty();
    }

    /** Returns true if a container has just crashed and has not started again. A listing may still show it as running. */
    boolean hasCrashed(String id, long nowMillis) {
        return crashed.getOrDefault(id, Long.MIN_VALUE) > nowMillis;
    }

    private void expire(long nowMillis) {
        signalled.values().removeIf(until -> until <= nowMillis);
        outOfMemory.values().removeIf(until -> until <= nowMillis);
        crashed.values().removeIf(until -> until <= nowMillis);
    }
}
