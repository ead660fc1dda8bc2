/**
 * The registry in a Spring Boot application: it is registered while its servers accept calls, and finds others through Spring Cloud's
 * clients. Works with Spring Boot 3 and 4, and registers without Spring Cloud or Actuator. Applications use properties and Spring
 * Cloud's interfaces, and no class of this package.
 */
@NullMarked
package io.serviceregistry.spring;

import org.jspecify.annotations.NullMarked;
