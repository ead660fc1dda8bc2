package io.serviceregistry.spring;

import java.net.URI;
import java.util.Map;
import org.springframework.cloud.client.serviceregistry.Registration;

/** The Spring Cloud {@link Registration} of the application's own instance. A random port is available once the server has started. */
final class CloudRegistration implements Registration {

    private final LocalInstanceDescriptor description;

    CloudRegistration(LocalInstanceDescriptor description) {
        this.description = description;
    }

    LocalInstanceDescriptor description() {
        return description;
    }

    @Override
    public String getServiceId() {
        return description.service();
    }

    @Override
    public String getInstanceId() {
        return description.instanceId();
    }

    @Override
    public String getHost() {
        return description.address().host();
    }

    @Override
    public int getPort() {
        return description.address().port();
    }

    @Override
    public String getScheme() {
        return description.address().scheme();
    }

    @Override
    public boolean isSecure() {
        return DiscoveredInstance.isSecure(getScheme());
    }

    @Override
    public URI getUri() {
        return URI.create(getScheme() + "://" + getHost() + ':' + getPort());
    }

    /** Returns the mutable metadata of the instance. Changes take effect when it is passed to {@code register} again. */
    @Override
    public Map<String, String> getMetadata() {
        return description.metadata();
    }
}
