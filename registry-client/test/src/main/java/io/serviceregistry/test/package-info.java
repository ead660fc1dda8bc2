/** An annotation that starts a registry for application tests, with or without Spring. It is the only API of this module. */
@NullMarked
package io.serviceregistry.test;

import org.jspecify.annotations.NullMarked;
