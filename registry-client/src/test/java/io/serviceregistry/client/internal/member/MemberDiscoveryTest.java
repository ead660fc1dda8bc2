package io.serviceregistry.client.internal.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.client.internal.call.ConnectionGate;
import io.serviceregistry.client.internal.call.NodeSelector;
import io.serviceregistry.client.testkit.ClientTestSeeds;
import io.serviceregistry.client.testkit.FakeMemberSource;
import io.serviceregistry.client.testkit.ManualScheduler;
import io.serviceregistry.client.testkit.TestResponses;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests member discovery in virtual time, for a client that is configured with a:1, b:1 and c:1. */
class MemberDiscoveryTest {

    private static final Duration MAX_DELAY = Duration.ofNanos(MemberDiscovery.MAX_DELAY_NANOS);
    private static final Duration MAX_INTERVAL = Duration.ofNanos(MemberDiscovery.MAX_INTERVAL_NANOS);
    private static final List<String> CONFIGURED = List.of("a:1", "b:1", "c:1");
    private static final String[] INITIAL_MEMBERS = {"n1=a:1", "n2=b:1", "n3=c:1"};

    private final ManualScheduler scheduler = new ManualScheduler();
    private final FakeMemberSource members = new FakeMemberSource(scheduler);
    private final NodeSelector selector = new NodeSelector(CONFIGURED, new Random(ClientTestSeeds.seed()));

    MemberDiscoveryTest() {
        members.setMembers(10, INITIAL_MEMBERS);
        selector.setListener(new MemberDiscovery(
                CONFIGURED,
                selector,
                members,
                ConnectionGate.OPEN,
                scheduler,
                new SplittableRandom(ClientTestSeeds.seed())));
    }

    @Test
    void doesNotPollBeforeTheFirstResponse() {
        selector.markFailed("a:1", scheduler.nowNanos());
        scheduler.advance(MAX_INTERVAL.multipliedBy(2));
        assertThat(members.pollTimesNanos()).isEmpty();
        startPolling();
        assertThat(members.pollTimesNanos()).hasSize(1);
    }

    @Test
    void pollsEveryThirtyToSixtySeconds() {
        startPolling();
        scheduler.advance(Duration.ofHours(1));
        assertThat(gaps())
                .as("seed %s", ClientTestSeeds.seed())
                .allSatisfy(gap -> assertThat(gap).isBetween(Duration.ofSeconds(30), MAX_INTERVAL));
        assertThat(new HashSet<>(gaps())).as("jitter").hasSizeGreaterThan(40);
    }

    @Test
    void pollsSoonAfterAFailureButAtMostEveryTenSeconds() {
        startPolling();
        int before = members.pollTimesNanos().size();
        scheduler.advance(Duration.ofSeconds(15));
        selector.markFailed("a:1", scheduler.nowNanos());
        scheduler.advance(MAX_DELAY);
        assertThat(members.pollTimesNanos()).hasSize(before + 1);
        for (int second = 0; second < 600; second++) {
            selector.markFailed("a:1", scheduler.nowNanos());
            scheduler.advance(Duration.ofSeconds(1));
        }
        assertThat(gaps()).allSatisfy(gap -> assertThat(gap).isGreaterThanOrEqualTo(MAX_DELAY));
    }

    @Test
    void doesNotPollWhileResponsesConfirmTheListAndPollsSoonAfterItChanges() {
        startPolling();
        for (int renewal = 0; renewal < 100; renewal++) {
            selector.observeMembersVersion(10);
            scheduler.advance(Duration.ofSeconds(5));
        }
        assertThat(members.pollTimesNanos()).hasSize(1);

        members.setMembers(20, "n1=a:1", "n2=b:1", "n3=c:1", "n4=d:1");
        makeReachable("n4=d:1");
        selector.observeMembersVersion(20);
        scheduler.advance(MAX_DELAY);
        assertThat(selector.ring()).contains("d:1");
    }

    @Test
    void pollsAgainOnceResponsesNoLongerCarryAVersion() {
        startPolling();
        selector.observeMembersVersion(10);
        scheduler.advance(MAX_INTERVAL);
        awaitPoll();
    }

    @Test
    void usesANewMemberOnceItsAddressIsVerified() {
        startPolling();
        members.setMembers(20, "n1=a:1", "n2=b:1", "n3=c:1", "n4=d:1");
        awaitPoll();
        assertThat(selector.ring())
                .as("the new address is not verified")
                .containsExactlyInAnyOrderElementsOf(CONFIGURED);
        members.setNodeAt("d:1", "n4");
        awaitPoll();
        assertThat(selector.ring()).containsExactlyInAnyOrder("a:1", "b:1", "c:1", "d:1");
    }

    @Test
    void ignoresAnAddressAtWhichADifferentNodeResponds() {
        startPolling();
        members.setNodeAt("d:1", "a node of another cluster, or in the lobby");
        members.setMembers(20, "n1=a:1", "n2=b:1", "n3=c:1", "n4=d:1");
        awaitPoll();
        assertThat(selector.ring()).doesNotContain("d:1");
    }

    @Test
    void dropsARemovedMemberOrRanksItLastIfConfigured() {
        startPolling();
        makeReachable("n4=d:1", "n5=e:1");
        members.setMembers(20, "n1=a:1", "n2=b:1", "n3=c:1", "n4=d:1", "n5=e:1");
        awaitPoll();
        members.setMembers(30, "n2=b:1", "n3=c:1", "n5=e:1");
        awaitPoll();
        assertThat(selector.ring()).containsExactlyInAnyOrder("a:1", "b:1", "c:1", "e:1");
        assertThat(selector.ring().get(3)).isEqualTo("a:1");
        assertThat(members.retained()).doesNotContain("d:1");
    }

    @Test
    void allConfiguredNodesMayBeReplacedOneByOne() {
        startPolling();
        makeReachable("n4=d:1", "n5=e:1", "n6=f:1");
        members.setMembers(20, "n2=b:1", "n3=c:1", "n4=d:1");
        awaitPoll();
        members.setMembers(30, "n3=c:1", "n4=d:1", "n5=e:1");
        awaitPoll();
        members.setMembers(40, "n4=d:1", "n5=e:1", "n6=f:1");
        awaitPoll();
        assertThat(selector.ring().subList(0, 3)).containsExactlyInAnyOrder("d:1", "e:1", "f:1");
        assertThat(selector.ring()).hasSize(6).containsAll(CONFIGURED);
    }

    @Test
    void triesAnAdvertisedAddressOnlyIfNoConfiguredOneReachesItsNode() {
        makeReachable("n1=a:1", "n2=b:1");
        members.setAlias("a:1", "inside-1:7400");
        members.setMembers(10, "n1=inside-1:7400", "n2=inside-2:7400", "n3=inside-3:7400");
        startPolling();
        assertThat(selector.ring()).containsExactlyInAnyOrderElementsOf(CONFIGURED);
        assertThat(members.contacted()).contains("inside-3:7400").doesNotContain("inside-1:7400", "inside-2:7400");
        assertThat(members.retained())
                .as("no connection to an unverified address is retained")
                .doesNotContain("inside-3:7400");
        members.setNodeAt("c:1", "n3");
        awaitPoll();
        members.contacted().clear();
        awaitPoll();
        assertThat(members.contacted()).isEmpty();
    }

    @Test
    void staysWithLoadBalancersAlthoughTheMembersAreReachable() {
        makeReachable("n1=a:1", "n1=b:1", "n1=c:1", "n1=d:1", "n2=e:1");
        members.setMembers(10, "n1=d:1", "n2=e:1");
        startPolling();
        awaitPoll();
        assertThat(selector.ring()).containsExactlyInAnyOrderElementsOf(CONFIGURED);
        assertThat(members.contacted()).doesNotContain("d:1", "e:1");
    }

    @Test
    void ignoresTheMemberListOfALaggingNode() {
        startPolling();
        makeReachable("n4=d:1");
        members.setMembers(20, "n2=b:1", "n3=c:1", "n4=d:1");
        awaitPoll();
        members.setMembers(15, INITIAL_MEMBERS);
        awaitPoll();
        assertThat(selector.ring()).contains("d:1");
        scheduler.advance(Duration.ofMinutes(7));
        assertThat(selector.ring()).as("no newer list arrived for minutes").doesNotContain("d:1");
    }

    @Test
    void keepsTheKnownAddressesIfPollsFail() {
        startPolling();
        makeReachable("n4=d:1");
        members.setMembers(20, "n1=a:1", "n2=b:1", "n3=c:1", "n4=d:1");
        awaitPoll();
        List<String> ring = selector.ring();
        members.failPolls();
        scheduler.advance(Duration.ofHours(1));
        assertThat(selector.ring()).isEqualTo(ring);
        assertThat(members.pollTimesNanos()).hasSizeGreaterThan(60);
    }

    private void startPolling() {
        selector.observeHeader("a:1", TestResponses.leader("n1", "a:1", 10));
        scheduler.advance(MAX_DELAY);
    }

    private void awaitPoll() {
        int before = members.pollTimesNanos().size();
        scheduler.advance(MAX_INTERVAL);
        assertThat(members.pollTimesNanos()).hasSizeGreaterThan(before);
    }

    private void makeReachable(String... nodes) {
        for (String node : nodes) {
            String[] parts = node.split("=", 2);
            members.setNodeAt(parts[1], parts[0]);
        }
    }

    private List<Duration> gaps() {
        List<Long> pollTimes = members.pollTimesNanos();
        return IntStream.range(1, pollTimes.size())
                .mapToObj(i -> Duration.ofNanos(pollTimes.get(i) - pollTimes.get(i - 1)))
                .toList();
    }
}
