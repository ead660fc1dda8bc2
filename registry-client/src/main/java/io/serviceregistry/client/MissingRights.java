package io.serviceregistry.client;

import java.util.List;

/**
 * Who lacks a right, among one node's callers of the last day.
 *
 * @param header where and when
 * @param missing the latest first
 * @param incomplete true when there were more than the node keeps
 */
public record MissingRights(AnswerHeader header, List<MissingRight> missing, boolean incomplete) {
    public MissingRights {
        missing = List.copyOf(missing);
    }
}
