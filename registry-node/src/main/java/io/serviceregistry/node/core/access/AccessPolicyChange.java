package io.serviceregistry.node.core.access;

import io.serviceregistry.node.core.common.Change;

/** The event that a command changed grants, or turned the enforcement of access control on or off. */
public record AccessPolicyChange() implements Change {}
