/**
 * Authentication, rate limiting, tracking of missing permissions, and the audit log of one node. Authorization is decided elsewhere, from
 * the grants in the replicated state.
 */
@NullMarked
package io.serviceregistry.node.auth;

import org.jspecify.annotations.NullMarked;
