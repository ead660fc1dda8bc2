package io.serviceregistry.node.core.common;

/** The revision and registry time at which a change happens. */
public record ChangeStamp(long revision, long timeMillis) {}
