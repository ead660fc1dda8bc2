/**
 * Code that the protocol servers share: the server lifecycle, the mapping of exceptions to API errors, Protobuf mappers, and caches of
 * encoded instances.
 */
@NullMarked
package io.serviceregistry.node.protocol.common;

import org.jspecify.annotations.NullMarked;
