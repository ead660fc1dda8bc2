/** A typical Spring Boot application for tests, which accepts payments. */
@NullMarked
package io.serviceregistry.spring.payment;

import org.jspecify.annotations.NullMarked;
