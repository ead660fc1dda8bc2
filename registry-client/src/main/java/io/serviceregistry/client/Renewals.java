package io.serviceregistry.client;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The response to a batch of lease renewals.
 *
 * @param header the responding node and the revision of the response
 * @param outcomes the result for each lease id, in request order
 */
public record Renewals(AnswerHeader header, Map<Long, RenewalStatus> outcomes) {

    public Renewals {
        outcomes = Collections.unmodifiableMap(new LinkedHashMap<>(outcomes));
    }
}
