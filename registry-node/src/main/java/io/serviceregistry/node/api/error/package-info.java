/** The exceptions of API operations, which protocol servers map to error responses. */
@NullMarked
package io.serviceregistry.node.api.error;

import org.jspecify.annotations.NullMarked;
