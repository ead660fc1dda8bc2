/** Code that the client protocols share, such as the mapping of exceptions to API errors, and caches of encoded instances. */
@NullMarked
package io.serviceregistry.node.protocol.common;

import org.jspecify.annotations.NullMarked;
