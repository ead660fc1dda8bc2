package io.serviceregistry.client;

/**
 * The response to a lookup of a single instance.
 *
 * @param header the responding node and the revision of the response
 * @param instance the instance at that revision
 */
public record InstanceAnswer(AnswerHeader header, Instance instance) {}
