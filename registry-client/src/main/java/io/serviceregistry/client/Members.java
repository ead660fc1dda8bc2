package io.serviceregistry.client;

import java.util.List;

/**
 * The cluster membership, as seen by the responding node.
 *
 * @param header the responding node and the revision of the response
 * @param members the members, sorted by node id
 */
public record Members(AnswerHeader header, List<Member> members) {

    public Members {
        members = List.copyOf(members);
    }
}
