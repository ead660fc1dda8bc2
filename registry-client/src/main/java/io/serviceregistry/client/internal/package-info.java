/** The implementation of the client. This package and its subpackages are not public API and may change in any release. */
@NullMarked
package io.serviceregistry.client.internal;

import org.jspecify.annotations.NullMarked;
