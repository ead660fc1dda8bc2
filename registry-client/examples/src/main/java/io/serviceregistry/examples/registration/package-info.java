/**
 * Code that both example services share: connection options, and printing of registration events. None of it is needed to embed the client.
 */
@NullMarked
package io.serviceregistry.examples.registration;

import org.jspecify.annotations.NullMarked;
