package io.serviceregistry.node.core.model;

/** The revision and registry time at which a change happens. */
public record Moment(long revision, long timeMillis) {}
