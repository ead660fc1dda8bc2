package io.serviceregistry.client;

import java.util.OptionalLong;

/**
 * The response to setting a status override.
 *
 * @param header the responding node and the revision of the response
 * @param registered the number of instances currently registered in the scope of the override, which may be 0; empty if the node is too old
 *     to report it
 */
public record OverrideAnswer(AnswerHeader header, OptionalLong registered) {}
