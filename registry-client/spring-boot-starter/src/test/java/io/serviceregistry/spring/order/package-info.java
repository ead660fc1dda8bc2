/** A typical Spring Boot application for tests, which accepts orders and calls the payment service by name. */
@NullMarked
package io.serviceregistry.spring.order;

import org.jspecify.annotations.NullMarked;
