/** An annotation that starts a registry for application tests, with or without Spring. */
@NullMarked
package io.serviceregistry.test;

import org.jspecify.annotations.NullMarked;
