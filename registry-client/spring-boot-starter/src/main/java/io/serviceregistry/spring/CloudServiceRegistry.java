package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.InstanceSpec;
import io.serviceregistry.client.LeasePolicy;
import io.serviceregistry.client.RegistrationState;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.RegistryException;
import io.serviceregistry.client.ReportedStatus;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.ServiceRegistry;

/** Spring Cloud's {@link ServiceRegistry}, which the Actuator endpoint {@code serviceregistry} uses. Accepts any {@link Registration}. */
final class CloudServiceRegistry implements ServiceRegistry<Registration> {

    private final LocalRegistrations registrations;
    private final RegistryClient client;
    private final ServiceRegistryProperties properties;

    CloudServiceRegistry(
            LocalRegistrations registrations, RegistryClient client, ServiceRegistryProperties properties) {
        this.registrations = registrations;
        this.client = client;
        this.properties = properties;
    }

    @Override
    public void register(Registration registration) {
        if (registration instanceof CloudRegistration own) {
            registrations.registerOwn(own.description());
        } else {
            registrations.register(spec(registration));
        }
    }

    @Override
    public void deregister(Registration registration) {
        registrations.deregister(key(registration));
    }

    /** Does nothing, as with Consul. The instances are deregistered when the context is destroyed. */
    @Override
    public void close() {}

    @Override
    public void setStatus(Registration registration, String status) {
        ReportedStatus manual = switch (status.strip().toUpperCase(Locale.ROOT)) {
            case "UP", "CANCEL_OVERRIDE" -> ReportedStatus.UP; // the latter is Eureka's name
            case "DOWN" -> ReportedStatus.DOWN;
            case "OUT_OF_SERVICE" -> ReportedStatus.OUT_OF_SERVICE;
            case "STARTING" -> ReportedStatus.STARTING;
            case "DRAINING" -> ReportedStatus.DRAINING;
            default ->
                throw new IllegalArgumentException(
                        "Unknown status (expected: UP, DOWN, OUT_OF_SERVICE, STARTING or DRAINING)");
        };
        registrations.setStatus(key(registration), manual);
    }

    /** Returns the effective status of the instance, including any status override, or UNKNOWN if the instance is not registered. */
    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Spring Cloud's signature
    public <T> T getStatus(Registration registration) {
        return (T) registrations
                .find(key(registration))
                .filter(found -> found.state() instanceof RegistrationState.Registered)
                .map(found -> status(found.spec()))
                .orElse("UNKNOWN");
    }

    private String status(InstanceSpec spec) {
        try {
            return client.getInstance(spec.key()).instance().status().name();
        } catch (RegistryException e) {
            return spec.status().name(); // the application may lack the permission to read
        }
    }

    private InstanceSpec spec(Registration registration) {
        String scheme =
                Objects.requireNonNullElse(registration.getScheme(), registration.isSecure() ? "https" : "http");
        return InstanceSpec.of(key(registration))
                .withEndpoint(scheme, scheme + "://" + authority(registration))
                .withZone(properties.instance().zone())
                .withMetadata(Objects.requireNonNullElse(registration.getMetadata(), Map.of()))
                .withLease(LeasePolicy.ofTtl(properties.instance().ttl()));
    }

    private InstanceKey key(Registration registration) {
        return new InstanceKey(
                properties.namespace(),
                registration.getServiceId(),
                Objects.requireNonNullElseGet(registration.getInstanceId(), () -> authority(registration)));
    }

    private static String authority(Registration registration) {
        return LocalInstanceDescriptor.bracketed(registration.getHost()) + ':' + registration.getPort();
    }
}
