package io.serviceregistry.client;

/**
 * The response to an update of an instance.
 *
 * @param header the responding node and the revision of the response
 * @param modifiedRevision the modified revision of the instance after the update, which is unchanged if the update had no effect
 */
public record UpdateAnswer(AnswerHeader header, long modifiedRevision) {}
