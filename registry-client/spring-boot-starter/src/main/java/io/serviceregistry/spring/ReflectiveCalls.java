package io.serviceregistry.spring;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/** Calls methods of types that are optional, or that are in different packages in Spring Boot 3 and 4. */
final class ReflectiveCalls {
    private ReflectiveCalls() {}

    /** Calls the public method with the given name and number of parameters by reflection, and rethrows its exception. */
    static @Nullable Object call(Object target, String name, @Nullable Object... arguments) {
        Method method = method(target.getClass(), name, arguments.length);
        Method declared = ClassUtils.getInterfaceMethodIfPossible(method, target.getClass());
        ReflectionUtils.makeAccessible(declared);
        return ReflectionUtils.invokeMethod(declared, target, arguments);
    }

    static Method method(Class<?> type, String name, int parameters) {
        return Arrays.stream(type.getMethods())
                .filter(each -> each.getName().equals(name) && each.getParameterCount() == parameters)
                .findFirst()
                .orElseThrow(() -> new IllegalStateException(type.getName() + " has no method " + name));
    }

    /** Calls a getter by reflection, and requires a non-null result. */
    static Object get(Object target, String getter) {
        return Objects.requireNonNull(call(target, getter), getter);
    }
}
