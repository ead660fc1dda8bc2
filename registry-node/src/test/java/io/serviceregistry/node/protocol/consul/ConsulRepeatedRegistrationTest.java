package io.serviceregistry.node.protocol.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.DeclaredInstanceStatus;
import io.serviceregistry.node.core.catalog.Instance;
import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.testkit.LogCapture;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what happens if a client sends the same registration again. */
class ConsulRepeatedRegistrationTest {
    private static final String SERVICE = "agent/service/register {'Name':'web','Port':80";

    private final ConsulApiFixture agent = new ConsulApiFixture();

    ConsulRepeatedRegistrationTest() throws Exception {}

    @AfterEach
    void close() throws Exception {
        agent.close();
    }

    @Test
    void aRepetitionChangesNoIndex() {
        assertRepetitionChangesNothing(SERVICE + ",'Tags':['b','a'],'Meta':{'k':'v'}}");
        assertRepetitionChangesNothing(
                SERVICE + ",'Check':{'HTTP':'http://h/','Interval':'3s','Header':{'Key':['secret']}}}",
                "agent/check/register {'Name':'port','ServiceID':'web','TCP':'h:1','Interval':'3s'}");
        assertRepetitionChangesNothing(
                "agent/check/register {'Name':'disk','TTL':'1h'}",
                "agent/check/register {'Name':'load','TTL':'1h'}",
                SERVICE + '}');
        assertRepetitionChangesNothing(
                "catalog/register {'Node':'n','Address':'h','Service':{'Service':'web'},'Check':{'Name':'c','ServiceID':'web'}}");
    }

    @Test
    void aRepetitionKeepsTheResultsOfTtlChecksAndRenewsTheLease() throws Exception {
        String registration = SERVICE + ",'Checks':[{'TTL':'10s'},{'TTL':'1h'}]}";
        agent.put(registration);
        agent.put("agent/check/pass/service:web:1");
        agent.put("agent/check/warn/service:web:2");
        long index = agent.index("health/service/web");

        for (int i = 0; i < 20; i++) {
            agent.advanceAndExpire(Duration.ofSeconds(6));
            agent.put(registration);
        }

        assertThat(agent.findValues("Status", "health/checks/web")).containsExactly("passing", "warning");
        assertThat(agent.index("health/service/web")).isEqualTo(index);
    }

    @Test
    void aRepetitionIsWrittenOnceATenthOfTheTtlOfAFurtherCheckHasPassed() {
        String registration = SERVICE + ",'Checks':[{'TTL':'24h'},{'TTL':'1h','Status':'passing'}]}";
        agent.put(registration);
        long leaseId = instance().leaseId();

        agent.advanceAndExpire(Duration.ofMinutes(5));
        agent.put(registration);
        assertThat(instance().leaseId()).isEqualTo(leaseId);

        agent.advanceAndExpire(Duration.ofMinutes(1));
        agent.put(registration);
        assertThat(instance().leaseId()).isNotEqualTo(leaseId);
    }

    @Test
    void aRepetitionIsNotWrittenForTheTimerOfACriticalCheck() {
        String registration = SERVICE + ",'Checks':[{'TTL':'24h'},{'TTL':'1h'}]}";
        agent.put(registration);
        long index = agent.index("health/service/web");

        agent.advanceAndExpire(Duration.ofMinutes(30));
        agent.put(registration);

        assertThat(agent.index("health/service/web")).isEqualTo(index);
    }

    @Test
    void aRepetitionDoesNotReviveAnExpiredCheck() throws Exception {
        String registration = SERVICE + ",'Check':{'TTL':'10s','Status':'passing'}}";
        agent.put(registration);
        agent.advanceAndExpire(Duration.ofMinutes(1));
        agent.advanceAndExpire(Duration.ofMinutes(2));

        agent.put(registration);

        assertThat(agent.findValues("Status", "health/checks/web")).containsExactly("critical");
    }

    @Test
    void aRepeatedNodeCheckRestartsOnlyItsOwnTtlAndDoesNotReviveIt() throws Exception {
        String disk = "agent/check/register {'Name':'disk','TTL':'10s','Status':'passing'}";
        String load = "agent/check/register {'Name':'load','TTL':'1h','Status':'passing'}";
        List.of(SERVICE + '}', disk, load).forEach(agent::put);
        long index = agent.index("health/service/web");

        for (int i = 0; i < 20; i++) {
            agent.advanceAndExpire(Duration.ofSeconds(6));
            agent.put(disk);
        }
        assertThat(agent.serviceIds("health/service/web?passing")).containsExactly("web");
        assertThat(agent.index("health/service/web")).isEqualTo(index);

        for (int i = 0; i < 20; i++) {
            agent.advanceAndExpire(Duration.ofSeconds(6));
            agent.put(load);
        }
        agent.put(disk);
        assertThat(agent.findValues("CheckID", "health/state/critical")).containsExactly("disk");
    }

    @Test
    void aRepeatedCheckOfANodeWithAnAgentChangesNoIndex() {
        assertRepetitionChangesNothing(
                "agent/heartbeat {'TTL':'1h'}", "agent/check/register {'Name':'disk','TTL':'24h','Status':'passing'}");
    }

    @Test
    void aRepetitionRestartsTheDelayAfterWhichACriticalServiceIsRemoved() {
        String registration = SERVICE + ",'Check':{'TCP':'h:1','Interval':'3s','DeregisterCriticalServiceAfter':'1m'}}";
        agent.put(registration);
        long registeredAtMillis = instance().registeredAtMillis();
        agent.advanceAndExpire(Duration.ofSeconds(50));

        agent.put(registration);

        assertThat(instance().registeredAtMillis()).isGreaterThanOrEqualTo(registeredAtMillis + 50_000);
    }

    @Test
    void aRepetitionUndoesAChangeThroughAnotherProtocol() {
        agent.put(SERVICE + '}');
        agent.node.applyAsOperator(
                new UpdateInstance(instance().key(), 0, 0, DeclaredInstanceStatus.DOWN, null, null, 0));

        agent.put(SERVICE + '}');

        assertThat(instance().spec().status()).isEqualTo(DeclaredInstanceStatus.UP);
    }

    @Test
    void anAgentThatAdvertisesAnotherAddressReplacesNoHost() {
        try (LogCapture log = new LogCapture(ConsulApiServer.class.getName())) {
            agent.put("/_node/db1/v1/agent/heartbeat {'TTL':'1h','Address':'192.0.2.7'}");
            agent.put("/_node/db1/v1/" + SERVICE + '}');
            agent.put("/_node/db1/v1/" + SERVICE + ",'Tags':['new']}");

            assertThat(log.lines).isEmpty();
        }
    }

    private void assertRepetitionChangesNothing(String... requests) {
        List.of(requests).forEach(agent::put);
        long revision = revision();
        for (String request : requests) {
            agent.put(request);
            assertThat(revision()).as(request).isEqualTo(revision);
        }
    }

    private long revision() {
        return agent.node.log.views().current().image().revision();
    }

    private Instance instance() {
        return agent.instances("web").get(0).instance();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "agent/check/register {'Name':'disk','ServiceID':'web','TTL':'10m','Status':'passing'}",
                "agent/check/register {'Name':'disk','ServiceID':'web','TTL':'20s','Notes':'$n','Status':'passing'}",
                "agent/check/register {'Name':'port','ServiceID':'web','TCP':'h:$n','Interval':'1h','Status':'passing'}",
                "catalog/register {'Node':'127.0.0.1','Check':{'Name':'c','ServiceID':'web','Output':'$n','Status':'passing'}}",
                SERVICE + "}",
                SERVICE + ",'Tags':['$n']}"
            })
    void aRequestDoesNotRenewATtlCheckThatItDoesNotMention(String request) throws Exception {
        agent.put(SERVICE + ",'Check':{'CheckID':'beat','TTL':'10s','Status':'passing'}}");

        assertBeatExpiresDespite(request);
    }

    @Test
    void aChangedNodeCheckDoesNotRenewAnotherOne() throws Exception {
        agent.put("agent/check/register {'Name':'beat','TTL':'10s','Status':'passing'}");

        assertBeatExpiresDespite("agent/check/register {'Name':'disk','TTL':'1h','Notes':'$n','Status':'passing'}");
    }

    private void assertBeatExpiresDespite(String request) throws Exception {
        for (int round = 1; round <= 8; round++) {
            agent.put(request.replace("$n", Integer.toString(round)));
            agent.advanceAndExpire(Duration.ofSeconds(3));
        }
        assertThat(agent.findValues("CheckID", "health/state/critical")).containsExactly("beat");

        agent.put(request.replace("$n", "9"));
        agent.put("agent/check/pass/beat");
        assertThat(agent.get("health/state/critical")).isEmpty();
    }
}
