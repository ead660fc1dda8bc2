/** The context of an API request: its caller, action, required permissions, request id and read options. */
@NullMarked
package io.serviceregistry.node.api.request;

import org.jspecify.annotations.NullMarked;
