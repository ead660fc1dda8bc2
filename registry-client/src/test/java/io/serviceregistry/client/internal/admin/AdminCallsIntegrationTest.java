package io.serviceregistry.client.internal.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.grpc.Status;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.client.testkit.ScriptedNode;
import io.serviceregistry.proto.v1.AdminServiceGrpc;
import io.serviceregistry.proto.v1.DeregisterRequest;
import io.serviceregistry.proto.v1.RegistrationServiceGrpc;
import io.serviceregistry.proto.v1.StatusResponse;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class AdminCallsIntegrationTest {

    private final ScriptedNode first = new ScriptedNode("n1");
    private final ScriptedNode second = new ScriptedNode("n2");
    private final RegistryClient client = RegistryClient.builder()
            .addresses(first.address(), second.address())
            .learnMembers(false)
            .build();
    private final AdminCalls admin = AdminCalls.of(client);

    @AfterEach
    void close() {
        client.close();
        first.close();
        second.close();
    }

    @Test
    void repeatsAFailedWriteWithTheSameRequestId() {
        AtomicBoolean failed = new AtomicBoolean();
        for (ScriptedNode node : List.of(first, second)) {
            node.script(request -> request instanceof DeregisterRequest && !failed.getAndSet(true)
                    ? Status.UNAVAILABLE.asRuntimeException()
                    : node.defaultResponse(request));
        }

        admin.inHomeOf("default")
                .call(RegistrationServiceGrpc.getDeregisterMethod(), DeregisterRequest.getDefaultInstance());

        List<DeregisterRequest> attempts = Stream.of(first, second)
                .flatMap(node -> node.received(DeregisterRequest.class).stream())
                .toList();
        assertThat(attempts).hasSize(2).containsOnly(attempts.get(0));
        assertThat(attempts.get(0).getRequestId().getClientId()).isEqualTo(client.clientId());
    }

    @Test
    void callsTheNodeAtAnAddress() {
        assertThat(status(admin.at(first.address())).getHeader().getNodeId()).isEqualTo("n1");
        assertThat(status(admin.at(second.address())).getHeader().getNodeId()).isEqualTo("n2");
    }

    @Test
    void rejectsCallsOfAClosedClient() {
        client.close();
        assertThatIllegalStateException().isThrownBy(() -> status(admin)).withMessageContaining("closed");
    }

    private static StatusResponse status(AdminCalls calls) {
        return calls.call(AdminServiceGrpc.getStatusMethod());
    }
}
