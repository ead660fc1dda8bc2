package io.serviceregistry.client;

import java.util.List;

/**
 * The callers of one node that lacked a permission during the last day.
 *
 * @param header the responding node and the revision of the response
 * @param missing the missing permissions, most recent first
 * @param incomplete true if there were more entries than the node retains
 */
public record MissingRights(AnswerHeader header, List<MissingRight> missing, boolean incomplete) {
    public MissingRights {
        missing = List.copyOf(missing);
    }
}
