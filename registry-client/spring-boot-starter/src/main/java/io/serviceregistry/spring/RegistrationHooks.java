package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceSpec;
import java.util.function.Supplier;

/** Surrounds the automatic registration with the callbacks and events of Spring Cloud, if it is on the class path. */
interface RegistrationHooks {
    RegistrationHooks NONE = new RegistrationHooks() {};

    /** Wraps the registration. Must call {@code register} exactly once, which returns the spec of the registered instance. */
    default void aroundRegister(Supplier<InstanceSpec> register) {
        InstanceSpec unused = register.get();
    }

    /** Wraps the deregistration. Must call {@code deregister} exactly once. */
    default void aroundDeregister(Runnable deregister) {
        deregister.run();
    }
}
