package io.serviceregistry.node.core.common;

/** The revision and registry time at which a change happens. */
public record RevisionAndTime(long revision, long timeMillis) {}
