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
 * How the application is off with the registry. DOWN is what somebody has to mend; a registry that is away is none of it, as calls
 * go on with what is known: it is UNKNOWN, which takes no application out of service.
 */
record RegistryHealth(RegistryClient client, ObjectProvider<Registrations> registrations) {

    /** One answer, in the words that all versions of Spring Boot have. */
    record Answer(String status, Map<String, Object> details) {}

    Answer answer() {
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
        if (refusal.isPresent()
                || states.stream()
                        .anyMatch(state -> state instanceof RegistrationState.Rejected
                                || state instanceof RegistrationState.Fenced)) {
            return new Answer("DOWN", details);
        }
        boolean heard =
                states.stream().allMatch(RegistrationState.Registered.class::isInstance) && views.connecting() == 0;
        return new Answer(heard ? "UP" : "UNKNOWN", details);
    }
}
