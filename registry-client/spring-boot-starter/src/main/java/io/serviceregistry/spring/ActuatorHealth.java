package io.serviceregistry.spring;

import io.serviceregistry.client.ReportedStatus;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;

/** The application's Actuator health, in terms that are the same for Spring Boot 3 and 4. */
interface ActuatorHealth {

    /** Invokes the health indicators. May block or throw. */
    Report check();

    /**
     * The result of one Actuator health check.
     *
     * @param httpCode the HTTP status code to which the health endpoint maps this status; it defines the meaning of a custom status
     * @param components the status of each health contributor
     */
    record Report(String status, int httpCode, Map<String, String> components) {

        /**
         * Health contributors to ignore. Readiness is reported separately, and the starter's own indicator would create a feedback loop.
         */
        private static final Set<String> IGNORED = Set.of("readinessState", "serviceregistry");

        private static final int FIRST_HTTP_ERROR = 400;

        ReportedStatus toReportedStatus() {
            boolean counts = components.isEmpty()
                    || components.entrySet().stream()
                            .anyMatch(each -> !IGNORED.contains(each.getKey())
                                    && each.getValue().equals(status));
            if (!counts) {
                return ReportedStatus.UP;
            }
            if (status.equals("OUT_OF_SERVICE")) {
                return ReportedStatus.OUT_OF_SERVICE;
            }
            return status.equals("DOWN") || httpCode >= FIRST_HTTP_ERROR ? ReportedStatus.DOWN : ReportedStatus.UP;
        }
    }

    /** Returns the health group that Actuator found for this name, or throws if it found none. */
    static <G> G requireGroup(@Nullable G group, String name) {
        if (group == null) {
            throw new InvalidConfigurationPropertyValueException(
                    "serviceregistry.registration.health-group", name, "Actuator has no health group with this name");
        }
        return group;
    }
}
