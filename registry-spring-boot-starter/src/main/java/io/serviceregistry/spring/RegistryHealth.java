package io.serviceregistry.spring;

import io.serviceregistry.client.AccessRefusedException;
import io.serviceregistry.client.ClientStats;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;

/**
 * How the application is off with the registry. DOWN is what somebody has to mend; a registry that is away is none of it, as calls
 * go on with what is known: it is UNKNOWN, which takes no application out of service.
 */
record RegistryHealth(RegistryClient client, ObjectProvider<ApplicationRegistration> registration) {

    /** One answer, in the words that all versions of Spring Boot have. */
    record Answer(String status, Map<String, Object> details) {}

    Answer answer() {
        ClientStats.Views views = client.stats().views();
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("followedServices", views.following());
        details.put("unansweredServices", views.connecting());
        RegistrationState state = registration.stream()
                .flatMap(each -> each.state().stream())
                .findFirst()
                .orElse(null);
        if (state != null) {
            details.put("registration", state.toString());
        }
        Optional<AccessRefusedException> refusal =
                registration.stream().flatMap(each -> each.refusal().stream()).findFirst();
        refusal.ifPresent(why -> details.put("refusal", String.valueOf(why.getMessage())));
        if (refusal.isPresent()
                || state instanceof RegistrationState.Rejected
                || state instanceof RegistrationState.Fenced) {
            return new Answer("DOWN", details);
        }
        boolean heard = (state == null || state instanceof RegistrationState.Registered) && views.connecting() == 0;
        return new Answer(heard ? "UP" : "UNKNOWN", details);
    }
}
