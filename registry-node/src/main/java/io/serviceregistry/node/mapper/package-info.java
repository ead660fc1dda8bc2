/** The conversions to and from the public schema that both client protocols and calls between nodes need. */
@NullMarked
package io.serviceregistry.node.mapper;

import org.jspecify.annotations.NullMarked;
