package io.serviceregistry.cli.agent.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Assigns a new incarnation number to each start of a container. A container has restarted if it was missing from a listing, if Docker
 * reported that it died, or if its uptime has decreased, which also reveals a restart whose events were lost.
 */
final class ContainerRestartTracker {
    /** Matches Docker's rounded uptime: "Up Less than a second", "Up 5 seconds", "Up About an hour", "Up 3 weeks (healthy)". */
    private static final Pattern UPTIME =
            Pattern.compile("Up (?:About an?|([0-9]{1,6})) (second|minute|hour|day|week|month|year)");

    private static final Map<String, Long> SECONDS = Map.of(
            "second",
            1L,
            "minute",
            60L,
            "hour",
            3_600L,
            "day",
            86_400L,
            "week",
            7 * 86_400L,
            "month",
            30 * 86_400L,
            "year",
            365 * 86_400L);

    private Map<String, Start> running = new HashMap<>();
    /** The containers of the listing before the last. Docker's event for a death may arrive after a listing without the container. */
    private Map<String, Start> previous = new HashMap<>();

    private long last;

    private record Start(long number, long uptimeSeconds) {}

    /** Returns the incarnation that has died, or empty if no recent listing had it. */
    OptionalLong onDeath(String id) {
        Start earlier = previous.remove(id);
        Start latest = running.remove(id);
        Start dead = latest == null ? earlier : latest;
        return dead == null ? OptionalLong.empty() : OptionalLong.of(dead.number());
    }

    /** Updates the incarnations from the response to {@code GET /containers/json}. */
    void update(JsonNode containers) {
        Map<String, Start> next = new HashMap<>();
        for (JsonNode container : containers) {
            if (container.path("State").asText().equals("running")) {
                String id = container.path("Id").asText();
                long uptime = uptimeSeconds(container.path("Status").asText());
                Start known = running.get(id);
                next.put(
                        id,
                        new Start(known != null && uptime >= known.uptimeSeconds() ? known.number() : ++last, uptime));
            }
        }
        previous = running;
        running = next;
    }

    /** Returns the incarnation number of a container that was running in the last listing. */
    long incarnationOf(String id) {
        return Objects.requireNonNull(running.get(id)).number();
    }

    private static long uptimeSeconds(String status) {
        Matcher uptime = UPTIME.matcher(status);
        if (!uptime.lookingAt()) {
            return 0;
        }
        return Long.parseLong(Objects.requireNonNullElse(uptime.group(1), "1"))
                * SECONDS.getOrDefault(uptime.group(2), 0L);
    }
}
