package io.serviceregistry.node.core.federation;

import io.serviceregistry.node.core.common.Change;

/** The event that a command added, changed or removed a remote cluster. The view has the new settings. */
public record FederationChange() implements Change {}
