/** Fixtures and fakes shared by the tests of {@code registryctl}. */
@NullMarked
package io.serviceregistry.cli.testkit;

import org.jspecify.annotations.NullMarked;
