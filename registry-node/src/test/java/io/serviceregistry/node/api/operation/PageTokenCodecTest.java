package io.serviceregistry.node.api.operation;

import static io.serviceregistry.node.testkit.ErrorConditions.errorCode;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.serviceregistry.internal.ErrorCode;
import io.serviceregistry.node.api.operation.DiscoveryOperations.HealthFilter;
import io.serviceregistry.node.core.common.ServiceKey;
import io.serviceregistry.node.core.view.InstanceSelector;
import io.serviceregistry.node.testkit.Fixtures;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PageTokenCodecTest {
    private static final PageTokenCodec SERVICES = PageTokenCodec.ofServices("local", "default");
    private static final String TOKEN = SERVICES.after("payments");

    @Test
    void roundTripsTheLastName() {
        assertThat(SERVICES.decode(TOKEN)).isEqualTo("payments");
        String longest = "a".repeat(255);
        assertThat(SERVICES.decode(SERVICES.after(longest))).isEqualTo(longest);
    }

    @Test
    void rejectsATokenOfAnotherNamespaceOrCluster() {
        assertRejected(PageTokenCodec.ofServices("local", "other"), TOKEN);
        assertRejected(PageTokenCodec.ofServices("other", "default"), TOKEN);
    }

    @Test
    void rejectsATokenOfAnotherQueryAndNamesTheParameters() {
        InstanceSelectionCriteria criteria = criteria(HealthFilter.ALL, "a", 1);
        String token = instances("local", "payments", criteria, "x=1").after("i-1");
        assertThat(instances("local", "payments", criteria, "x=1").decode(token))
                .isEqualTo("i-1");
        for (PageTokenCodec other : List.of(
                instances("other", "payments", criteria, "x=1"),
                instances("local", "orders", criteria, "x=1"),
                instances("local", "payments", criteria(HealthFilter.ALIVE, "a", 1), "x=1"),
                instances("local", "payments", criteria(HealthFilter.ALL, "b", 1), "x=1"),
                instances("local", "payments", criteria(HealthFilter.ALL, "a", 2), "x=1"),
                instances("local", "payments", criteria, "x=2"),
                PageTokenCodec.ofInstances("local", new ServiceKey("other", "payments"), criteria, "x=1"),
                SERVICES)) {
            assertRejected(other, token);
        }
        assertThatThrownBy(() -> instances("local", "payments", criteria, "").decode(token))
                .hasMessage("invalid page token: not issued by this registry for this service, filter, selector"
                        + " and preferred zone");
    }

    @Test
    void detectsEveryChangedCharacter() {
        for (int i = 0; i < TOKEN.length(); i++) {
            char other = TOKEN.charAt(i) == 'A' ? 'B' : 'A';
            assertRejected(SERVICES, TOKEN.substring(0, i) + other + TOKEN.substring(i + 1));
        }
        assertRejected(SERVICES, TOKEN.substring(1));
        assertRejected(SERVICES, TOKEN + 'A');
    }

    @ParameterizedTest
    @ValueSource(strings = {"payments", "*", "A", "AAAAAAAAAAA", "cGF5bWVudHM=", "  "})
    void rejectsMalformedTokens(String text) {
        assertRejected(SERVICES, text);
    }

    @Test
    void rejectsAnOversizedToken() {
        assertRejected(SERVICES, "A".repeat(1_000_000));
    }

    private static PageTokenCodec instances(
            String clusterId, String service, InstanceSelectionCriteria criteria, String selector) {
        return PageTokenCodec.ofInstances(clusterId, Fixtures.service(service), criteria, selector);
    }

    private static InstanceSelectionCriteria criteria(HealthFilter filter, String zone, int minInZone) {
        return new InstanceSelectionCriteria(filter, InstanceSelector.ALL, zone, minInZone);
    }

    private static void assertRejected(PageTokenCodec tokens, String token) {
        assertThatThrownBy(() -> tokens.decode(token)).has(errorCode(ErrorCode.INVALID_PAGE_TOKEN));
    }
}
