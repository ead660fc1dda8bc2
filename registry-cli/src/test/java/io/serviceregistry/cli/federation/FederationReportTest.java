package io.serviceregistry.cli.federation;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.cli.cluster.MemberResponses;
import io.serviceregistry.cli.output.ColorMode;
import io.serviceregistry.cli.output.text.FederationFormatter;
import io.serviceregistry.client.AnswerHeader;
import io.serviceregistry.client.NodeRole;
import io.serviceregistry.client.federation.MirrorStatus;
import io.serviceregistry.client.federation.RemoteLink;
import io.serviceregistry.client.federation.RemoteLinkStatus;
import io.serviceregistry.client.federation.RemoteLinks;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FederationReportTest {
    private static final RemoteLinks FRESH = response(7, List.of(west(null)));

    @Test
    void showsEachNodeIncludingOneThatHasNotAppliedTheLink() {
        FederationReport report = report(Map.of("n1", response(6, List.of()), "n2", FRESH), Map.of());

        assertThat(report.isHealthy()).isFalse();
        assertThat(FederationFormatter.mirrors(report.links()).lines(ColorMode.PLAIN))
                .containsExactly(
                        "REMOTE  NAMESPACE  NODE  STATE    AGE      INSTANCES  ROUND TRIP  ERROR",
                        "west    shop       n1    SYNCING  unknown  0          -           -",
                        "west    shop       n2    FRESH    2s       3          100ms       -");
    }

    @Test
    void anErrorIsUnhealthyBeforeTheMirrorIsStale() {
        RemoteLinks failing = response(7, List.of(west(MirrorStatus.ErrorKind.TLS)));
        FederationReport report = report(Map.of("n1", failing, "n2", FRESH, "n3", failing), Map.of());

        assertThat(report.isHealthy()).isFalse();
        assertThat(FederationFormatter.errors(report)).containsExactly("west on n1, n3: wrong\\nCA");
    }

    @Test
    void isHealthyOnlyIfEveryMemberResponds() {
        assertThat(report(Map.of("n1", FRESH), Map.of()).isHealthy()).isTrue();
        assertThat(report(Map.of("n1", FRESH), Map.of("n2", "down")).isHealthy())
                .isFalse();
    }

    private static FederationReport report(Map<String, RemoteLinks> byNode, Map<String, String> failed) {
        return FederationReport.of(new MemberResponses<>(new TreeMap<>(byNode), failed));
    }

    private static RemoteLinks response(long logIndex, List<RemoteLinkStatus> remotes) {
        return new RemoteLinks(
                new AnswerHeader("east", "n", NodeRole.FOLLOWER, "", "", 1, logIndex, 0, 0, null), remotes);
    }

    private static RemoteLinkStatus west(MirrorStatus.@Nullable ErrorKind error) {
        return new RemoteLinkStatus(
                RemoteLink.of("west", List.of("w1:7401")).withNamespaces(List.of("shop")),
                List.of(new MirrorStatus(
                        "shop",
                        MirrorStatus.State.FRESH,
                        "west",
                        5,
                        Duration.ofSeconds(2),
                        3,
                        "w1:7401",
                        error,
                        error == null ? "" : "wrong\nCA",
                        Duration.ofMillis(100))));
    }
}
