/**
 * The Spring Boot starter for the service registry. It registers the application while its servers accept calls, and discovers other
 * services for Spring Cloud's clients. Supports Spring Boot 3 and 4; registration needs neither Spring Cloud nor Actuator. The API consists
 * of the {@code serviceregistry} properties and the public types of this package.
 */
@NullMarked
package io.serviceregistry.spring;

import org.jspecify.annotations.NullMarked;
