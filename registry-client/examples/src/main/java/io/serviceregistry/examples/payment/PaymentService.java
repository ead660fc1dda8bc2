package io.serviceregistry.examples.payment;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.serviceregistry.examples.payment.ChargeLedger.Charge;
import io.serviceregistry.examples.proto.v1.ChargeRequest;
import io.serviceregistry.examples.proto.v1.ChargeResponse;
import io.serviceregistry.examples.proto.v1.PaymentServiceGrpc;
import java.util.concurrent.Executor;

/** The gRPC implementation of the example payment service. It is unaware of the registry. */
final class PaymentService extends PaymentServiceGrpc.PaymentServiceImplBase {

    private final String instanceId;
    private final ChargeLedger charges;
    private final Executor bank;

    /** Creates a service that charges immediately, and responds through an executor that simulates the latency of a bank. */
    PaymentService(String instanceId, ChargeLedger charges, Executor bank) {
        this.instanceId = instanceId;
        this.charges = charges;
        this.bank = bank;
    }

    @Override
    public void charge(ChargeRequest request, StreamObserver<ChargeResponse> response) {
        if (request.getOrderId().isEmpty() || request.getAmountCents() <= 0) {
            response.onError(Status.INVALID_ARGUMENT
                    .withDescription("order_id: '" + request.getOrderId() + "', amount_cents: "
                            + request.getAmountCents() + " (expected: an id, and > 0)")
                    .asRuntimeException());
            return;
        }
        Charge charge = charges.charge(request.getOrderId(), request.getAmountCents());
        if (charge.amountCents() != request.getAmountCents()) {
            response.onError(Status.ALREADY_EXISTS
                    .withDescription("amount_cents: " + request.getAmountCents() + " (expected: " + charge.amountCents()
                            + ", which order " + request.getOrderId() + " was charged)")
                    .asRuntimeException());
            return;
        }
        bank.execute(() -> {
            response.onNext(ChargeResponse.newBuilder()
                    .setPaymentId(charge.paymentId())
                    .setChargedBy(instanceId)
                    .build());
            response.onCompleted();
        });
    }
}
