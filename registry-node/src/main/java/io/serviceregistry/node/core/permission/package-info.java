/** Caller identities, access rules, and the permissions that requests and commands require. */
@NullMarked
package io.serviceregistry.node.core.permission;

import org.jspecify.annotations.NullMarked;
