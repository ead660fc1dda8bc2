/**
 * Connects the client's load balancer to Spring Cloud LoadBalancer. Not part of the starter's API.
 *
 * <p>The discovery clients omit the instances that a call has tried, and the ejected ones. Spring's instance suppliers then apply the
 * application's routing, so a zone preference or a sticky session falls back by its own rules. {@code RegistryLoadBalancer} picks one of the
 * rest, and {@code CallResultReporter} reports the result. One adapter for each HTTP client repeats a call that could not connect.
 */
@NullMarked
package io.serviceregistry.spring.internal;

import org.jspecify.annotations.NullMarked;
