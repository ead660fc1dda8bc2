package io.serviceregistry.cli.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.proto.v1.ListMissingRightsResponse;
import io.serviceregistry.proto.v1.MissingRight;
import io.serviceregistry.proto.v1.ResponseHeader;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MissingPermissionsReportTest {
    private static final Duration WITHIN = Duration.ofMinutes(5);

    @Test
    void callsAreSummedUpOverNodesAndOldOnesDoNotCount() {
        MissingPermissionsReport report = new MissingPermissionsReport(
                List.of(
                        node(false, calls("read", true, 1, 9)),
                        node(false, calls("read", true, 2, 1), calls("renew", false, 1, 6))),
                Map.of(),
                WITHIN);

        assertThat(report.missing()).containsExactly(calls("read", true, 3, 1));
        assertThat(report.older()).isOne();
        assertThat(report.isSafeToEnforce()).isTrue();
    }

    @Test
    void enforcingIsUnsafeWhileCallersAreUnknown() {
        assertThat(List.of(
                        new MissingPermissionsReport(List.of(node(false)), Map.of("n2", "no answer"), WITHIN),
                        new MissingPermissionsReport(List.of(node(true)), Map.of(), WITHIN)))
                .noneMatch(MissingPermissionsReport::isSafeToEnforce);
    }

    private static ListMissingRightsResponse node(boolean incomplete, MissingRight... missing) {
        return ListMissingRightsResponse.newBuilder()
                .setHeader(ResponseHeader.newBuilder().setNodeId("n1"))
                .addAllMissing(List.of(missing))
                .setIncomplete(incomplete)
                .build();
    }

    private static MissingRight calls(String call, boolean allowed, int count, int minutesAgo) {
        return MissingRight.newBuilder()
                .setCaller("anonymous")
                .setAddress("10.0.0.7")
                .setCall(call)
                .setMissing("a right")
                .setAllowedAsAnonymous(allowed)
                .setCalls(count)
                .setAgeMillis(Duration.ofMinutes(minutesAgo).toMillis())
                .build();
    }
}
