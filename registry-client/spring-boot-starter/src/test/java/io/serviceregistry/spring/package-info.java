/** The tests of the starter. They run with Spring Boot 3 in this module, and with Spring Boot 4 in the module {@code boot4}. */
@NullMarked
package io.serviceregistry.spring;

import org.jspecify.annotations.NullMarked;
