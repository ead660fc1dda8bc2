package io.serviceregistry.cli.command.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.proto.v1.ListTopCallersResponse;
import org.junit.jupiter.api.Test;

class TopCommandTest {
    @Test
    void marksInexactRowsAndNamesTheMissingNodes() throws Exception {
        ListTopCallersResponse top = TextFormat.parse("""
                callers { caller: 'token:shop' address: '10.0.0.1' protocol: 'grpc' operation: 'Discover'
                          requests: 600 requests_per_second: 10 errors: 7 error: 'OVERLOADED' }
                callers { caller: 'anonymous' protocol: 'dns' operation: 'A'
                          requests: 3 requests_per_second: 0.05 max_uncounted_requests: 9 }
                nodes { node_id: 'n1' status: CONSUMER_NODE_STATUS_COMPLETE }
                nodes { node_id: 'n2' status: CONSUMER_NODE_STATUS_UNREACHABLE }
                nodes { node_id: 'n3' status: CONSUMER_NODE_STATUS_UNSUPPORTED }
                requests_per_second: 12.5""", ListTopCallersResponse.class);

        assertThat(TopCommand.table(top).lines(ColorMode.PLAIN))
                .containsExactly(
                        "CALLER      ADDRESS   PROTOCOL  OPERATION  REQ/S  REQUESTS  ERRORS",
                        "token:shop  10.0.0.1  grpc      Discover   10.0   600       7 (OVERLOADED)",
                        "anonymous   -         dns       A          0.05+  3+        0");
        assertThat(TopCommand.notices(top))
                .containsExactly(
                        "All callers together: 12.5 requests per second.",
                        "There are too many callers to count exactly: a row with + may lack up to 9 requests.",
                        "The requests to n2 are missing: it did not respond.",
                        "The requests to n3 are missing: it runs an older release, or has not joined yet.");
    }
}
