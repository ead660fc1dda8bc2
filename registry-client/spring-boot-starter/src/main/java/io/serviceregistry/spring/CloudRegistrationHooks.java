package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceSpec;
import java.util.List;
import java.util.function.Supplier;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.client.serviceregistry.Registration;
import org.springframework.cloud.client.serviceregistry.RegistrationLifecycle;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Publishes the events and invokes the callbacks of Spring Cloud's auto-registration, in Spring Cloud's order. Does not extend Spring
 * Cloud's abstract base class, which starts only with an embedded web server and differs between Spring Boot 3 and 4.
 */
record CloudRegistrationHooks(
        Registration registration,
        List<RegistrationLifecycle<Registration>> lifecycles,
        ApplicationEventPublisher events)
        implements RegistrationHooks, AutoServiceRegistration {

    @Override
    public void aroundRegister(Supplier<InstanceSpec> register) {
        events.publishEvent(new InstancePreRegisteredEvent(this, registration));
        lifecycles.forEach(each -> each.postProcessBeforeStartRegister(registration));
        InstanceSpec spec = register.get();
        lifecycles.forEach(each -> each.postProcessAfterStartRegister(registration));
        events.publishEvent(new InstanceRegisteredEvent<>(this, spec));
    }

    @Override
    public void aroundDeregister(Runnable deregister) {
        lifecycles.forEach(each -> each.postProcessBeforeStopRegister(registration));
        deregister.run();
        lifecycles.forEach(each -> each.postProcessAfterStopRegister(registration));
    }
}
