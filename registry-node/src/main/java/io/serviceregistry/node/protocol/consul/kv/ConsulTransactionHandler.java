package io.serviceregistry.node.protocol.consul.kv;

import static java.util.concurrent.CompletableFuture.failedFuture;

import com.linecorp.armeria.common.HttpResponse;
import com.linecorp.armeria.common.HttpStatus;
import com.linecorp.armeria.common.ResponseHeaders;
import com.linecorp.armeria.common.ResponseHeadersBuilder;
import io.serviceregistry.node.api.error.CommandRejectedException;
import io.serviceregistry.node.api.request.ReadConsistencyParameters;
import io.serviceregistry.node.api.view.AuthorizedReadView;
import io.serviceregistry.node.api.view.CatalogReadSource;
import io.serviceregistry.node.core.command.RejectionReason;
import io.serviceregistry.node.core.permission.RequiredPermission;
import io.serviceregistry.node.core.view.CatalogView;
import io.serviceregistry.node.protocol.consul.kv.ConsulTransaction.Operation;
import io.serviceregistry.node.protocol.consul.model.ConsulApiException;
import io.serviceregistry.node.protocol.consul.model.ConsulIndexes;
import io.serviceregistry.node.protocol.consul.model.ConsulReadOptions;
import io.serviceregistry.node.protocol.consul.model.ConsulRequest;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Serves {@code PUT /v1/txn} with optimistic concurrency control: evaluates the transaction on a linearizable view, writes on condition that
 * the keys that it read are unchanged, and starts again otherwise. Thread-safe and non-blocking.
 */
record ConsulTransactionHandler(
        CatalogReadSource source, String namespace, ConsulKeyWriter writer, ConsulKvResponses responses) {
    /** Each conflict means that another write succeeded. */
    private static final int MAX_RETRIES = 32;

    CompletableFuture<HttpResponse> serve(ConsulRequest call) {
        writer.keys().requireEnabled();
        ConsulReadOptions options = ConsulReadOptions.of(call);
        ConsulTransaction transaction = ConsulTransaction.parse(namespace, call.json());
        return transaction.isReadOnly() ? read(call, transaction, options) : write(call, transaction, MAX_RETRIES);
    }

    private CompletableFuture<HttpResponse> read(
            ConsulRequest call, ConsulTransaction transaction, ConsulReadOptions options) {
        return view(call, transaction, options.consistency())
                .thenComposeAsync(
                        from -> {
                            from.requireKnown(() -> false);
                            CatalogView state = from.view();
                            ConsulTransactionPlan plan = new ConsulTransactionPlan(transaction, namespace, state);
                            ResponseHeadersBuilder headers = responses.headers(
                                    status(plan),
                                    call,
                                    from,
                                    ConsulIndexes.of(state).toIndex(state.keys().revision()));
                            return ConsulKvResponses.sendJson(
                                    call, thread(transaction), plan.estimatedBytes(), headers, json -> {
                                        json.writeStartObject();
                                        plan.writeFields(json, 0);
                                        json.writeNumberField("Index", 0);
                                        json.writeNumberField(
                                                "LastContact",
                                                TimeUnit.MILLISECONDS.toNanos(
                                                        from.ageMillis().orElse(0)));
                                        json.writeBooleanField("KnownLeader", responses.hasLeader());
                                        json.writeStringField("ConsistencyLevel", "");
                                        json.writeEndObject();
                                    });
                        },
                        thread(transaction));
    }

    private CompletableFuture<HttpResponse> write(ConsulRequest call, ConsulTransaction transaction, int retries) {
        return view(call, transaction, ReadConsistencyParameters.LINEARIZABLE)
                .thenComposeAsync(
                        from -> {
                            ConsulTransactionPlan plan = new ConsulTransactionPlan(transaction, namespace, from.view());
                            if (plan.hasFailed()) {
                                return respond(call, transaction, plan, 0);
                            }
                            return writer.write(call, namespace, plan.toNative())
                                    .handle((revision, failure) -> failure == null
                                            ? respond(call, transaction, plan, revision)
                                            : recover(call, transaction, plan, failure, retries))
                                    .thenCompose(response -> response);
                        },
                        thread(transaction));
    }

    private CompletableFuture<HttpResponse> recover(
            ConsulRequest call,
            ConsulTransaction transaction,
            ConsulTransactionPlan plan,
            Throwable failure,
            int retries) {
        Optional<CommandRejectedException> condition =
                ConsulKeyWriter.findRejection(failure, RejectionReason.CONDITION_FAILED);
        if (condition.isEmpty()
                && ConsulKeyWriter.findRejection(failure, RejectionReason.SESSION_NOT_FOUND)
                        .isEmpty()) {
            return failedFuture(failure);
        }
        if (condition.isPresent() && plan.recordRejection((int) condition.get().detail())) {
            return respond(call, transaction, plan, 0);
        }
        if (retries == 0) {
            throw new ConsulApiException(
                    429, "The transaction was not applied, because the keys that it reads keep changing: retry later");
        }
        return write(call, transaction, retries - 1);
    }

    private CompletableFuture<HttpResponse> respond(
            ConsulRequest call, ConsulTransaction transaction, ConsulTransactionPlan plan, long revision) {
        return ConsulKvResponses.sendJson(
                call, thread(transaction), plan.estimatedBytes(), ResponseHeaders.builder(status(plan)), json -> {
                    json.writeStartObject();
                    plan.writeFields(json, revision);
                    json.writeEndObject();
                });
    }

    /** Authorizes every operation, because errors and results reveal the state even if nothing is written. */
    private CompletableFuture<AuthorizedReadView> view(
            ConsulRequest call, ConsulTransaction transaction, ReadConsistencyParameters consistency) {
        RequiredPermission[] needs = Stream.concat(
                        Stream.of(RequiredPermission.ANY_GRANT),
                        transaction.operations().stream().map(Operation::permission))
                .distinct()
                .toArray(RequiredPermission[]::new);
        return source.view(call.caller(), consistency, needs);
    }

    private Executor thread(ConsulTransaction transaction) {
        return transaction.operations().stream()
                        .anyMatch(operation -> operation.verb().isOnPrefix())
                ? responses.lists()
                : responses.lookups();
    }

    private static HttpStatus status(ConsulTransactionPlan plan) {
        return plan.hasFailed() ? HttpStatus.CONFLICT : HttpStatus.OK;
    }
}
