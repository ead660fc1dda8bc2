package io.serviceregistry.spring;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.Registration;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.springframework.beans.factory.ObjectProvider;

/**
 * Computes the health of the application's connection to the registry. DOWN means that an operator must act: access is denied, or a
 * registration was rejected or replaced. An unreachable registry is UNKNOWN, which keeps the application in service, because calls continue
 * with the last known instances.
 */
record RegistryHealth(RegistryClient client, ObjectProvider<LocalRegistrations> registrations) {

    /** A health status with details, independent of the Spring Boot version. */
    record Result(String status, Map<String, Object> details) {}

    Result check() {
        ClientStats.Views views = client.stats().views();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("followedServices", views.following());
        details.put("unansweredServices", views.connecting());
        List<Registration> all =
                registrations.stream().flatMap(each -> each.all().stream()).toList();
        List<RegistrationState> states = all.stream().map(Registration::state).toList();
        if (!states.isEmpty()) {
            details.put("registration", states.stream().map(String::valueOf).collect(Collectors.joining(", ")));
        }
        Optional<AccessRefusedException> refusal =
                all.stream().flatMap(each -> each.refusal().stream()).findFirst();
        refusal.ifPresent(why -> details.put("refusal", String.valueOf(why.getMessage())));
        boolean replaced = states.stream().anyMatch(RegistrationState.Fenced.class::isInstance);
        if (replaced) {
            details.put("replaced", "another process has registered the same instance id");
        }
        if (refusal.isPresent() || replaced || states.stream().anyMatch(RegistrationState.Rejected.class::isInstance)) {
            return new Result("DOWN", details);
        }
        boolean connected =
                states.stream().allMatch(RegistrationState.Registered.class::isInstance) && views.connecting() == 0;
        return new Result(connected ? "UP" : "UNKNOWN", details);
    }
}
