/** An example service that others call. It registers, serves calls, and shuts down without losing any. */
@NullMarked
package io.serviceregistry.examples.payment;

import org.jspecify.annotations.NullMarked;
