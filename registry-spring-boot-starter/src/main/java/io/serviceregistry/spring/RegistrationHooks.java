package io.serviceregistry.spring;

import io.serviceregistry.client.InstanceSpec;
import java.util.function.Supplier;

/** Surrounds the automatic registration with the callbacks and events of Spring Cloud, if it is on the class path. */
interface RegistrationHooks {
    RegistrationHooks NONE = new RegistrationHooks() {};

    /** Calls {@code register} once. It returns the instance that it has registered. */
    default void aroundRegister(Supplier<InstanceSpec> register) {
        InstanceSpec unused = register.get();
    }

    /** Calls {@code deregister} once. */
    default void aroundDeregister(Runnable deregister) {
        deregister.run();
    }
}
