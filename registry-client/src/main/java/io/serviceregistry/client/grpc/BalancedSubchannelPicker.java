package io.serviceregistry.client.grpc;

import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.LoadBalancer.PickResult;
import io.grpc.LoadBalancer.PickSubchannelArgs;
import io.grpc.LoadBalancer.Subchannel;
import io.grpc.LoadBalancer.SubchannelPicker;
import io.grpc.Metadata;
import io.grpc.Status;
import io.serviceregistry.client.EmptyReason;
import io.serviceregistry.client.Instance;
import io.serviceregistry.client.InstanceKey;
import io.serviceregistry.client.ServiceSnapshot;
import io.serviceregistry.client.balance.Balancer;
import io.serviceregistry.client.balance.Choice;
import io.serviceregistry.client.balance.OutlierEjection;
import io.serviceregistry.client.balance.Selection;
import io.serviceregistry.client.balance.ZonePreference;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Picks one of the connected instances for each gRPC call, and reports the result of the call for outlier ejection. Thread-safe. */
final class BalancedSubchannelPicker extends SubchannelPicker {
    private final Map<InstanceKey, Subchannel> subchannels;
    private final Balancer balancer;

    BalancedSubchannelPicker(
            List<Instance> connected,
            Map<InstanceKey, Subchannel> subchannels,
            ZonePreference zone,
            OutlierEjection outliers) {
        ServiceSnapshot snapshot = ServiceSnapshot.registry(0, connected, EmptyReason.FILTERED_OUT);
        this.subchannels = subchannels;
        this.balancer = Balancer.over(() -> snapshot)
                .health(instances -> new Selection(instances, "connected", "selected by the resolver"))
                .outliers(outliers)
                .zone(zone)
                .build();
    }

    /** gRPC may discard a pick, whose choice then stays open. That is harmless, because the policy ignores the calls in flight. */
    @Override
    public PickResult pickSubchannel(PickSubchannelArgs call) {
        Choice choice = balancer.choose();
        return PickResult.withSubchannel(
                Objects.requireNonNull(subchannels.get(choice.instance().key())), new ClientStreamTracer.Factory() {
                    @Override
                    public ClientStreamTracer newClientStreamTracer(
                            ClientStreamTracer.StreamInfo info, Metadata headers) {
                        return new ResultTracer(
                                choice,
                                info.getCallOptions().getDeadline(),
                                Context.current().getDeadline());
                    }
                });
    }

    private static final class ResultTracer extends ClientStreamTracer {
        /** A server or an upstream caller with the same deadline may cancel the call just before it expires here. */
        private static final long DEADLINE_SLACK_MILLIS = 20;

        private final Choice choice;
        private final @Nullable Deadline ownDeadline;
        private final @Nullable Deadline inheritedDeadline;

        ResultTracer(Choice choice, @Nullable Deadline ownDeadline, @Nullable Deadline inheritedDeadline) {
            this.choice = choice;
            this.ownDeadline = ownDeadline;
            this.inheritedDeadline = inheritedDeadline;
        }

        /** Reports success at the first message, because a healthy stream may last for hours and end at its deadline. */
        @Override
        public void inboundMessage(int number) {
            choice.succeeded();
        }

        @Override
        public void streamClosed(Status status) {
            switch (status.getCode()) {
                case UNAVAILABLE, DEADLINE_EXCEEDED -> choice.failed();
                case CANCELLED -> {
                    // gRPC's retry layer reports a timeout to the tracer as a cancellation.
                    if (isDue(ownDeadline) || isDue(inheritedDeadline)) {
                        choice.failed();
                    }
                    choice.close();
                }
                default -> choice.succeeded();
            }
        }

        private static boolean isDue(@Nullable Deadline deadline) {
            return deadline != null && deadline.timeRemaining(TimeUnit.MILLISECONDS) < DEADLINE_SLACK_MILLIS;
        }
    }
}
