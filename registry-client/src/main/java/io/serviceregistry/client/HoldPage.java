package io.serviceregistry.client;

import java.time.Duration;
import java.util.List;

/**
 * One page of the services in self-preservation.
 *
 * @param header the responding node and the revision of the response
 * @param holds the services, sorted by name
 * @param nextPageToken the token that requests the next page, or empty on the last page
 */
public record HoldPage(AnswerHeader header, List<Hold> holds, String nextPageToken) {
    public HoldPage {
        holds = List.copyOf(holds);
    }

    /**
     * A service in self-preservation.
     *
     * @param namespace the namespace of the service
     * @param service the name of the service
     * @param remaining the registry time until self-preservation ends at the latest
     * @param held the number of expired instances that are retained
     * @param live the number of instances whose lease has not expired
     * @param minLive the number of live instances at which self-preservation ends, or 0 if all must recover
     * @param zones the sorted zones of the retained instances, with the empty string for those that have none
     */
    public record Hold(
            String namespace, String service, Duration remaining, int held, int live, int minLive, List<String> zones) {
        public Hold {
            zones = List.copyOf(zones);
        }
    }
}
