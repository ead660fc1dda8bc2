package io.serviceregistry.node.core.state;

import static io.serviceregistry.node.testkit.Fixtures.deregister;
import static io.serviceregistry.node.testkit.Fixtures.key;
import static io.serviceregistry.node.testkit.Fixtures.register;
import static io.serviceregistry.node.testkit.Fixtures.registerIfAbsent;
import static io.serviceregistry.node.testkit.Fixtures.updateWeight;
import static org.assertj.core.api.Assertions.assertThat;

import io.serviceregistry.node.core.catalog.command.UpdateInstance;
import io.serviceregistry.node.core.cluster.AdoptSettings;
import io.serviceregistry.node.core.command.CommandOutcome;
import io.serviceregistry.node.core.command.LoggedCommand;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.command.RequestId;
import io.serviceregistry.node.core.common.ClusterSettings;
import io.serviceregistry.node.core.common.FeatureLevel;
import io.serviceregistry.node.core.kernel.CompletedRequest;
import io.serviceregistry.node.core.lease.LeaseExpiryCandidate;
import io.serviceregistry.node.core.state.RegistryState.ApplyResult;
import io.serviceregistry.node.testkit.StateMachineDriver;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** Tests that a request takes effect only once, however often it is retried. */
class IdempotencyTest {
    private static final String INSTANCE = "payments/i-3";
    private static final long WINDOW = ClusterSettings.DEFAULT.requestWindowMillis();

    private final StateMachineDriver registry = StateMachineDriver.startedAt(FeatureLevel.FIRST);

    @Nested
    class ARetriedRequest {
        @Test
        void getsTheResultOfTheFirstAttemptAndChangesNothing() {
            RequestId request = request("client", 1);
            ApplyResult first = registry.request(request, register(INSTANCE));
            registry.advance(5_000);
            registry.register("orders/i-1");
            ApplyResult second = registry.request(request, register(INSTANCE));
            assertThat(second).isEqualTo(new ApplyResult(first.result(), null, List.of()));
            assertThat(registry.image().leases()).hasSize(2);
        }

        @Test
        void getsTheFirstResultAfterARestartAndALeaderChange() {
            RequestId request = request("client", 1);
            ApplyResult first = registry.request(request, register(INSTANCE));
            registry.restart();
            registry.changeLeader();
            assertThat(registry.request(request, register(INSTANCE)).result()).isEqualTo(first.result());
        }

        @Test
        void getsTheFirstResultEvenIfItsEffectWasUndone() {
            RequestId request = request("client", 1);
            ApplyResult first = registry.request(request, register(INSTANCE));
            registry.apply(deregister(INSTANCE, UpdateInstance.ANY));
            assertThat(registry.request(request, register(INSTANCE)).result()).isEqualTo(first.result());
            assertThat(registry.find(INSTANCE)).isNull();
        }

        @Test
        void getsTheSameRejectionEvenIfItWouldNowSucceed() {
            LeaseExpiryCandidate current = registry.register(INSTANCE);
            RequestId request = request("client", 1);
            ApplyResult first = registry.request(request, registerIfAbsent(INSTANCE));
            assertThat(first.result().outcome())
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.INSTANCE_EXISTS, current.id()));
            registry.apply(deregister(INSTANCE, current.id()));
            assertThat(registry.request(request, registerIfAbsent(INSTANCE)).result())
                    .isEqualTo(first.result());
        }

        @Test
        void isDeduplicatedWithinOneLogEntry() {
            LoggedCommand command = new LoggedCommand(request("client", 1), LoggedCommand.NO_LIMIT, register(INSTANCE));
            List<ApplyResult> applied =
                    registry.apply(registry.nextHeader(registry.timeMillis()), List.of(command, command));
            assertThat(applied.get(1)).isEqualTo(new ApplyResult(applied.get(0).result(), null, List.of()));
            assertThat(registry.image().leases()).hasSize(1);
        }

        @Test
        void isDistinguishedFromARequestOfAnotherClient() {
            registry.request(request("one", 1), register(INSTANCE));
            assertThat(registry.request(request("two", 1), register(INSTANCE)).changes())
                    .isNotNull();
        }

        @Test
        void withADifferentCommandIsRejectedAndTheFirstResultIsKept() {
            RequestId request = request("client", 1);
            ApplyResult first = registry.request(request, register(INSTANCE));
            assertThat(rejection(registry.request(request, register("orders/i-1"))))
                    .isEqualTo(RejectionReason.REQUEST_ID_REUSED);
            assertThat(registry.find("orders/i-1")).isNull();
            assertThat(registry.request(request, register(INSTANCE)).result()).isEqualTo(first.result());
        }

        @Test
        void thatClearsADifferentFieldIsADifferentRequest() {
            registry.register(INSTANCE);
            UpdateInstance noMetadata =
                    new UpdateInstance(key(INSTANCE), 0, 0, null, new TreeMap<>(), null, UpdateInstance.KEEP_WEIGHT);
            UpdateInstance noChecks =
                    new UpdateInstance(key(INSTANCE), 0, 0, null, null, List.of(), UpdateInstance.KEEP_WEIGHT);
            registry.request(request("client", 1), noMetadata);
            assertThat(rejection(registry.request(request("client", 1), noChecks)))
                    .isEqualTo(RejectionReason.REQUEST_ID_REUSED);
        }

        @Test
        void getsTheFirstResultEvenAfterItsDeadline() {
            RequestId request = request("client", 1);
            ApplyResult first = registry.request(request, register(INSTANCE));
            registry.advance(5_000);
            assertThat(registry.request(request, registry.timeMillis() - 1, register(INSTANCE))
                            .result())
                    .isEqualTo(first.result());
        }
    }

    @Nested
    class AnOldRequest {
        @Test
        void isEvictedOnceAcknowledgedAndNeverReapplied() {
            registry.request(request("client", 1), register(INSTANCE));
            registry.request(request("client", 2, 2), register("orders/i-1"));
            assertThat(registry.image().requests()).hasSize(1);
            ApplyResult late = registry.request(request("client", 1), register(INSTANCE));
            assertThat(rejection(late)).isEqualTo(RejectionReason.REQUEST_TOO_OLD);
            assertThat(registry.revision()).isEqualTo(2);
        }

        @Test
        void isStoredForAtLeastOneWindow() {
            RequestId request = request("client", 1);
            ApplyResult first = registry.request(request, register(INSTANCE));
            registry.advance(WINDOW - 1);
            assertThat(registry.request(request, register(INSTANCE)).result()).isEqualTo(first.result());
        }

        @Test
        void isEventuallyEvicted() {
            registry.request(request("client", 1), register(INSTANCE));
            registry.advance(WINDOW);
            assertThat(registry.image().requests()).isEmpty();
            assertThat(registry.image().clients()).isEmpty();
        }

        @Test
        void isEvictedWithinTwoWindowsIfItsClientStaysActive() {
            registry.request(request("client", 1), register(INSTANCE));
            registry.advance(WINDOW - 1);
            registry.request(request("client", 2), register(INSTANCE));
            registry.advance(WINDOW + 1);
            assertThat(registry.image().requests())
                    .map(CompletedRequest::key)
                    .containsExactly(new CompletedRequest.Key("client", 2));
        }

        @Test
        void isEvictedAsScheduledIfTheWindowShrinks() {
            registry.request(request("early", 1), register(INSTANCE));
            registry.apply(new AdoptSettings(settings(10_000, 1_000)));
            registry.request(request("later", 1), register(INSTANCE));
            registry.advance(10_000);
            // The first client is cleaned up last, because its cleanup was scheduled under the longer window.
            assertThat(registry.image().clients()).containsOnlyKeys("early");
        }

        @Test
        void staysTooOldWhenTheWindowBecomesLonger() {
            RequestId request = request("client", 1);
            registry.request(request, register(INSTANCE));
            registry.advance(WINDOW);
            registry.apply(new AdoptSettings(settings(10 * WINDOW, 1_000)));
            assertThat(rejection(registry.request(request, register(INSTANCE))))
                    .isEqualTo(RejectionReason.REQUEST_TOO_OLD);
        }

        @Test
        void isRejectedAsTooOldIfItsFirstAttemptArrivesLate() {
            RequestId request = request("client", 1);
            registry.advance(WINDOW + 1);
            assertThat(rejection(registry.request(request, register(INSTANCE))))
                    .isEqualTo(RejectionReason.REQUEST_TOO_OLD);
        }

        @Test
        void isRejectedAsSoonAsItIsEvicted() {
            RequestId request = request("client", 1);
            registry.request(request, register(INSTANCE));
            registry.advance(WINDOW);
            assertThat(registry.image().requests()).isEmpty();
            assertThat(rejection(registry.request(request, register(INSTANCE))))
                    .isEqualTo(RejectionReason.REQUEST_TOO_OLD);
            assertThat(registry.revision()).isEqualTo(1);
        }

        @Test
        void isRejectedForAWindowAfterItWasAcknowledged() {
            registry.request(request("client", 1), register(INSTANCE));
            registry.advance(WINDOW - 2);
            RequestId delayed = request("client", 2, 2);
            registry.request(delayed, updateWeight(INSTANCE, UpdateInstance.ANY, 7));
            registry.advance(1);
            // The client acknowledges request 2 in request 3, which misses its deadline, so none of its outcomes
            // remains stored.
            registry.request(request("client", 3, 3), registry.timeMillis() - 1, register("orders/i-1"));
            registry.apply(updateWeight(INSTANCE, UpdateInstance.ANY, 8));
            registry.advance(1); // one window after the client's first request
            assertThat(rejection(registry.request(delayed, updateWeight(INSTANCE, UpdateInstance.ANY, 7))))
                    .isEqualTo(RejectionReason.REQUEST_TOO_OLD);
            assertThat(registry.instance(INSTANCE).instance().spec().weight()).isEqualTo(8);
            registry.advance(WINDOW);
            assertThat(registry.image().clients()).isEmpty();
        }

        @Test
        void isEvictedRegardlessOfItsSequenceNumber() {
            registry.request(request("client", -1, 1), register(INSTANCE)); // the largest unsigned value on the wire
            registry.advance(WINDOW);
            assertThat(registry.image().requests()).isEmpty();
        }

        @Test
        void withoutAnIssueTimeIsTreatedAsNew() {
            RequestId request = new RequestId("client", 1, 1, RequestId.ISSUED_UNKNOWN);
            registry.advance(2 * WINDOW);
            assertThat(registry.request(request, register(INSTANCE)).changes()).isNotNull();
        }
    }

    @Nested
    class ADeadline {
        @Test
        void rejectsALateCommand() {
            ApplyResult late = registry.request(request("client", 1), registry.timeMillis() - 1, register(INSTANCE));
            assertThat(late.result().outcome())
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.DEADLINE_PASSED, registry.timeMillis() - 1));
            assertThat(registry.find(INSTANCE)).isNull();
        }

        @Test
        void isInclusive() {
            ApplyResult applied = registry.request(request("client", 1), registry.timeMillis(), register(INSTANCE));
            assertThat(applied.changes()).isNotNull();
        }

        @Test
        void thatPassedIsNotStoredSoTheRequestCanBeRetried() {
            RequestId request = request("client", 1);
            registry.request(request, registry.timeMillis() - 1, register(INSTANCE));
            assertThat(registry.image().requests()).isEmpty();
            assertThat(registry.request(request, register(INSTANCE)).result().outcome())
                    .isInstanceOf(CommandOutcome.Registered.class);
        }
    }

    @Nested
    class AFullTable {
        private final StateMachineDriver small = StateMachineDriver.startedAt(FeatureLevel.FIRST, settings(600_000, 4));

        @Test
        void rejectsNewRequestsButStillDeduplicatesRetries() {
            ApplyResult first = small.request(request("client", 1), register(INSTANCE));
            small.request(request("client", 2), register(INSTANCE));
            small.request(request("client", 3), register(INSTANCE));
            assertThat(small.request(request("client", 4), register(INSTANCE))
                            .result()
                            .outcome())
                    .isEqualTo(new CommandOutcome.Rejected(RejectionReason.TOO_MANY_REQUESTS_REMEMBERED, 4));
            assertThat(small.request(request("client", 1), register(INSTANCE)).result())
                    .isEqualTo(first.result());
            assertThat(small.revision()).isEqualTo(3);
        }

        @Test
        void neverExceedsItsLimit() {
            small.request(request("one", 1), register(INSTANCE));
            small.request(request("one", 2), register(INSTANCE));
            // needs two slots: session and outcome
            assertThat(rejection(small.request(request("two", 1), register(INSTANCE))))
                    .isEqualTo(RejectionReason.TOO_MANY_REQUESTS_REMEMBERED);
            assertThat(small.request(request("one", 3), register(INSTANCE)).changes())
                    .isNotNull();
            assertThat(small.image().requests().size() + small.image().clients().size())
                    .isEqualTo(4);
        }

        @Test
        void freesCapacityWhenAClientAcknowledgesResponses() {
            for (int sequence = 1; sequence <= 100; sequence++) {
                ApplyResult applied = small.request(request("client", sequence, sequence), register(INSTANCE));
                assertThat(applied.changes()).isNotNull();
            }
        }

        @Test
        void acceptsAShedRequestUnderTheSameIdLater() {
            for (int sequence = 1; sequence <= 3; sequence++) {
                small.request(request("client", sequence), register(INSTANCE));
            }
            RequestId shed = request("client", 4, 3);
            assertThat(small.request(shed, register(INSTANCE)).result().outcome())
                    .isInstanceOf(CommandOutcome.Registered.class);
        }

        @Test
        void doesNotAffectRenewals() {
            LeaseExpiryCandidate lease = small.register(INSTANCE);
            for (int sequence = 1; sequence <= 4; sequence++) {
                small.request(request("client", sequence), updateWeight(INSTANCE, lease.id(), sequence));
            }
            small.renew(lease);
            assertThat(small.lease(lease).renewals()).isEqualTo(1);
        }
    }

    private RequestId request(String client, long sequence) {
        return request(client, sequence, 1);
    }

    private RequestId request(String client, long sequence, long lowestPending) {
        return new RequestId(client, sequence, lowestPending, registry.timeMillis());
    }

    private static ClusterSettings settings(long windowMillis, long maxStored) {
        return new ClusterSettings(5_000, windowMillis, maxStored, 100, 1_000, 50, 5, 600_000);
    }

    private static RejectionReason rejection(ApplyResult applied) {
        return ((CommandOutcome.Rejected) applied.result().outcome()).reason();
    }
}
