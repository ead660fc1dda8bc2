package io.serviceregistry.node.core.common;

/** A change event of one domain. A command that emits at least one event advances the revision. */
public interface Change {}
