package io.serviceregistry.node.protocol.rest;

import io.serviceregistry.node.net.limits.ParsedRequestPools;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LargeRenewalTest {
    @Test
    void renewsLeasesWhileTheMemoryForLargeRequestsIsUsedUp() throws Exception {
        String ids = LongStream.range(0, 10_000)
                .mapToObj(i -> "\"" + (Long.MAX_VALUE - i) + '"')
                .collect(Collectors.joining(", "));
        String body = "{\"lease_ids\": [" + ids + "]}";
        try (RestServerFixture rest = RestServerFixture.open();
                var unused = ParsedRequestPools.fill(rest.listener.quota())) {
            rest.ok(rest.send("POST", "/v1/leases:renew", body));
            rest.problem(rest.send("POST", RestServerFixture.PAYMENTS + "/instances", body), 429, "OVERLOADED");
        }
    }
}
