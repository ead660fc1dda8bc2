/** The conversions to and from the public schema that do not depend on the API operations. */
@NullMarked
package io.serviceregistry.node.mapper;

import org.jspecify.annotations.NullMarked;
