package io.serviceregistry.client;

import java.util.Map;

/**
 * The diagnostic reports of one registry node. They contain no token, private key or stored value.
 *
 * @param header the responding node and the revision of the response
 * @param reports the text of each report by file name; the names and formats may change in any release
 */
public record NodeDiagnostics(AnswerHeader header, Map<String, String> reports) {
    public NodeDiagnostics {
        reports = Map.copyOf(reports);
    }
}
