package io.serviceregistry.node.api.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import io.serviceregistry.node.api.cluster.ViewFreshness;
import io.serviceregistry.node.api.error.FieldValidationException;
import io.serviceregistry.node.api.error.NotServingException;
import io.serviceregistry.node.api.search.CatalogSearchScan.Host;
import io.serviceregistry.node.api.search.CatalogSearchScan.Match;
import io.serviceregistry.node.api.search.CatalogSearchScan.Result;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.core.access.Grant;
import io.serviceregistry.node.core.access.Permissions;
import io.serviceregistry.node.core.catalog.CheckStatus;
import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Endpoint;
import io.serviceregistry.node.core.catalog.InstanceKey;
import io.serviceregistry.node.core.catalog.InstanceSpec;
import io.serviceregistry.node.core.permission.AccessVerb;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.testkit.AuthFixtures;
import io.serviceregistry.node.testkit.Fixtures;
import io.serviceregistry.node.testkit.ManualClock;
import io.serviceregistry.node.testkit.StateMachineDriver;
import io.serviceregistry.node.time.Clock;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CatalogSearchScanTest {
    private static final Permissions ALL = new Permissions(true, List.of());

    private final StateMachineDriver registry = StateMachineDriver.started();

    @BeforeEach
    void register() {
        register(spec("default", "orders", "o1", "http://10.0.0.7:8080", "http://10.0.0.7:9090")
                .tags(List.of("Canary"))
                .metadata(Fixtures.metadata("Version", "2.4.1")));
        register(spec("default", "orders", "o2", "http://10.0.0.70:8080")
                .zone("eu-1")
                .checks(List.of(Fixtures.check("queue", CheckStatus.WARNING))));
        register(spec("default", "payments", "p1", "https://Web-1.example.com", "tcp://[fd00::1]:5432")
                .metadata(Fixtures.metadata("owner", "team orders")));
        register(spec("staging", "vault", "v1", "http://10.0.0.7:8200")
                .checks(List.of(Fixtures.check("seal", CheckStatus.CRITICAL))));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    orders                    | o1 o2 p1
                    service:ORDERS            | o1 o2
                    orders canary             | o1
                    tag:can                   | o1
                    tag:orders                | ''
                    host:10.0.0.7             | o1 o2 v1
                    host:"10.0.0.7"           | o1 v1
                    "10.0.0.7"                | o1 v1
                    host:"web-1.example.com"  | p1
                    host:"fd00::1"            | p1
                    host:8080                 | ''
                    address::9090             | o1
                    http://10.0.0.70          | o2
                    meta:version              | o1
                    version=2.4               | o1
                    meta:version="2.4"        | ''
                    meta:sion=2.4             | ''
                    meta:owner="team orders"  | p1
                    meta:owner="team orders   | p1
                    zone:eu id:o2             | o2
                    namespace:stag            | v1
                    status:down               | v1
                    default                   | ''
                    .*                        | ''
                    ''                        | o1 o2 p1 v1
                    """)
    void findsInstancesThatMatchEveryTerm(String query, String ids) {
        assertThat(String.join(" ", ids(scan(10).instances(query(query))))).isEqualTo(ids);
    }

    @Test
    void reportsTheValuesThatMatchedInAbbreviatedForm() {
        register(spec("default", "long", "l1").metadata(Fixtures.metadata("k", "😀".repeat(1_000))));

        assertThat(scan(10).instances(query("canary 2.4 9090")).rows().get(0).values())
                .containsExactly("Canary", "Version=2.4.1", "http://10.0.0.7:9090");
        assertThat(scan(10).instances(query("😀")).rows().get(0).values())
                .containsExactly("k=" + "😀".repeat(158) + '…');
    }

    @Test
    void countsAllMatchesButReturnsOnlyTheFirst() {
        Result<Match> result = scan(2).instances(query("http"));

        assertThat(ids(result)).containsExactly("o1", "o2");
        assertThat(result.total()).isEqualTo(4);
    }

    @Test
    void rejectsOversizedQueries() {
        assertThatThrownBy(() -> query("a".repeat(SearchQuery.MAX_BYTES + 1)))
                .isInstanceOf(FieldValidationException.class);
        assertThatThrownBy(() -> query("a ".repeat(SearchQuery.MAX_TERMS + 1))).hasMessageContaining("at most 8 terms");
    }

    @Test
    void listsUnhealthyServicesOfAllNamespacesWorstFirst() {
        register(spec("default", "search", "s1"));
        register(spec("default", "search", "s2").status(DeclaredInstanceStatus.DRAINING));

        assertThat(unhealthy(view(OptionalLong.empty(), ALL), 10).rows())
                .extracting(
                        each -> each.key().toString(),
                        each -> each.counts().criticalChecks(),
                        each -> each.counts().warningChecks())
                .containsExactly(
                        tuple("staging/vault", 1, 0), tuple("default/search", 0, 0), tuple("default/orders", 0, 1));
        Result<ServiceHealth> first = unhealthy(view(OptionalLong.empty(), ALL), 1);
        assertThat(first.rows()).extracting(each -> each.key().service()).containsExactly("vault");
        assertThat(first.total()).isEqualTo(3);
    }

    @Test
    void countsAnInstanceOnceOnEachOfItsHosts() {
        assertThat(scan(10).hosts("", false).rows())
                .extracting(Host::name, host -> host.counts().total(), Host::serviceCount)
                .containsExactly(
                        tuple("10.0.0.7", 2, 2),
                        tuple("10.0.0.70", 1, 1),
                        tuple("fd00::1", 1, 1),
                        tuple("web-1.example.com", 1, 1));
        assertThat(scan(10).hosts("WEB", false).rows()).hasSize(1);
        assertThat(scan(10).hosts("", true).rows()).extracting(Host::name).containsExactly("10.0.0.7", "10.0.0.70");

        assertThat(scan(10).hostsNamed(Set.of("10.0.0.7", "fd00:0:0:0:0:0:0:1", "10.0.0.8", ""))
                        .rows())
                .extracting(Host::name, Host::serviceCount)
                .containsExactly(tuple("10.0.0.7", 2), tuple("fd00:0:0:0:0:0:0:1", 1));

        Result<Host> first = scan(1).hosts("", true);
        assertThat(first.rows()).extracting(host -> host.counts().total()).containsExactly(2);
        assertThat(first.total()).isGreaterThan(1);
    }

    @Test
    void sortsAndLimitsHostsByTheirNumbers() {
        for (String host : List.of("10.1.0.10", "10.1.10.1", "10.1.0.2", "10.1.2.1", "10.1.0.1")) {
            register(spec("default", "fleet", host, "http://" + host));
        }

        assertThat(scan(4).hosts("10.1.", false).rows())
                .extracting(Host::name)
                .containsExactly("10.1.0.1", "10.1.0.2", "10.1.0.10", "10.1.2.1");
    }

    @Test
    void omitsServicesThatTheCallerMayNotDiscoverFromRowsAndCounts() {
        Grant grant =
                new Grant("token:reader", List.of(AuthFixtures.rule(AccessVerb.DISCOVER, "ord*")), "", Grant.NEVER, "");
        AuthorizedReadView reader = view(OptionalLong.empty(), new Permissions(false, List.of(grant)));

        assertThat(new CatalogSearchScan(reader, 10, new ManualClock())
                        .instances(query(""))
                        .total())
                .isEqualTo(2);
        assertThat(new CatalogSearchScan(reader, 10, new ManualClock())
                        .hosts("", false)
                        .rows())
                .extracting(Host::name, host -> host.counts().total())
                .containsExactly(tuple("10.0.0.7", 1), tuple("10.0.0.70", 1));
        assertThat(unhealthy(reader, 10))
                .extracting(Result::total, Result::examined)
                .containsExactly(1, 1);
    }

    @Test
    void returnsAPartialResultAtTheTimeLimit() {
        Clock slow = new Clock() {
            private long nanos;

            @Override
            public long monotonicNanos() {
                nanos += CatalogSearchScan.TIME_LIMIT.toNanos() / 2;
                return nanos;
            }

            @Override
            public long wallMillis() {
                return 0;
            }
        };

        Result<Match> result = new CatalogSearchScan(view(OptionalLong.empty(), ALL), 10, slow).instances(query(""));

        assertThat(ids(result)).containsExactly("o1");
        assertThat(result.timedOut()).isTrue();
    }

    @Test
    void doesNotReportAnEmptyResultFromDataOfUnknownAge() {
        AuthorizedReadView restarted = view(OptionalLong.of(ViewFreshness.UNKNOWN_AGE_MILLIS), ALL);

        assertThatThrownBy(() -> new CatalogSearchScan(restarted, 10, new ManualClock()).instances(query("nothing")))
                .isInstanceOf(NotServingException.class);
    }

    private static Result<ServiceHealth> unhealthy(AuthorizedReadView from, int limit) {
        return new ServiceHealthScan(from, OutageIndex.of(from.view(), List.of(), 0), limit, new ManualClock())
                .unhealthy();
    }

    private CatalogSearchScan scan(int limit) {
        return new CatalogSearchScan(view(OptionalLong.empty(), ALL), limit, new ManualClock());
    }

    private AuthorizedReadView view(OptionalLong ageMillis, Permissions permissions) {
        return new AuthorizedReadView(new CatalogView(registry.image()), ageMillis, permissions);
    }

    private void register(InstanceSpec.Builder spec) {
        registry.register(Fixtures.register(spec.build()));
    }

    private static InstanceSpec.Builder spec(String namespace, String service, String id, String... uris) {
        return InstanceSpec.builder(InstanceKey.of(namespace, service, id))
                .endpoints(Stream.of(uris).map(uri -> new Endpoint("", uri)).toList());
    }

    private static SearchQuery query(String text) {
        return SearchQuery.parse("q", text);
    }

    private static List<String> ids(Result<Match> result) {
        return result.rows().stream()
                .map(match -> match.instance().instance().key().instanceId())
                .toList();
    }
}
