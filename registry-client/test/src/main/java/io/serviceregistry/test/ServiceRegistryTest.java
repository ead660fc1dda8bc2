package io.serviceregistry.test;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.ContextCustomizerFactories;

/**
 * Runs a test class with its own single-node registry in this JVM. The registry starts empty and is deleted after the class.
 *
 * <pre>{@code
 * @ServiceRegistryTest
 * class PaymentTest {
 *     @Test
 *     void isFound(EmbeddedRegistry registry) {
 *         try (RegistryClient client = RegistryClient.builder().addresses(registry.address()).build()) {
 * }</pre>
 *
 * <p>In a Spring test, {@code serviceregistry.addresses} is set to the registry's address. The application context is closed after the
 * class, before the registry stops.
 *
 * <p>Spring is optional, because Java ignores annotations that are not on the class path.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(RegistryExtension.class)
@ContextCustomizerFactories(RegistryContextCustomizerFactory.class)
@DirtiesContext
public @interface ServiceRegistryTest {}
