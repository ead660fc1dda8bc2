package io.serviceregistry.node.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.TextFormat;
import io.serviceregistry.node.door.SchemaCalls;
import io.serviceregistry.node.rpc.TestedDoor.Asked;
import io.serviceregistry.node.service.Action;
import io.serviceregistry.proto.v1.Admin;
import io.serviceregistry.proto.v1.Discovery;
import io.serviceregistry.proto.v1.Registration;
import io.serviceregistry.proto.v1.StatusRequest;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Every method of the public schema, and with it every route that is made of one, asks the gate who may do that. */
class GateTest {
    private static final Map<String, List<Action>> ACTIONS = Map.ofEntries(
            Map.entry("Register", List.of(Action.REGISTER)),
            Map.entry("Renew", List.of(Action.REGISTER)),
            Map.entry("KeepAlive", List.of(Action.REGISTER)),
            Map.entry("Update", List.of(Action.REGISTER)),
            Map.entry("Deregister", List.of(Action.REGISTER)),
            Map.entry("Discover", List.of(Action.READ)),
            Map.entry("GetInstance", List.of(Action.READ)),
            Map.entry("ListServices", List.of(Action.READ)),
            Map.entry("ListNamespaces", List.of(Action.READ)),
            Map.entry("ListChanges", List.of(Action.READ)),
            Map.entry("Watch", List.of(Action.WATCH)),
            Map.entry("Status", List.of(Action.LOOK)),
            Map.entry("ListMembers", List.of(Action.LOOK)),
            Map.entry("ListClusterEvents", List.of(Action.LOOK)),
            Map.entry("TransferLeadership", List.of(Action.MANAGE)),
            Map.entry("AddMember", List.of(Action.MANAGE)),
            Map.entry("RemoveMember", List.of(Action.MANAGE)),
            Map.entry("SetOverride", List.of(Action.OVERRULE, Action.READ)), // it says how many it is about
            Map.entry("ClearOverride", List.of(Action.OVERRULE)),
            Map.entry("ListOverrides", List.of(Action.READ)),
            Map.entry("ReleaseHold", List.of(Action.OVERRULE)),
            Map.entry("Backup", List.of(Action.BACK_UP)));

    private TestedDoor door;

    @BeforeEach
    void open() throws Exception {
        door = TestedDoor.open();
    }

    @AfterEach
    void close() throws Exception {
        door.close();
    }

    @Test
    void everyMethodAsksForWhatItsCallerWants() throws Exception {
        DirectCalls calls = new DirectCalls(door.services, 1 << 20);
        Map<String, List<Action>> asked = new TreeMap<>();
        for (MethodDescriptor method : methods()) {
            Message.Builder request = calls.request(method);
            TextFormat.merge(good(method), request);
            door.asked.clear();
            calls.open("10.0.0.9", method, request.build(), new Deaf());
            assertThat(door.asked)
                    .as(method.getName())
                    .allMatch(each -> each.caller().address().equals("10.0.0.9"));
            asked.put(method.getName(), door.asked.stream().map(Asked::action).toList());
        }
        assertThat(asked).isEqualTo(new TreeMap<>(ACTIONS));
    }

    @Test
    void aCallerByGrpcIsKnownByHisAddress() {
        var unused = door.admin().status(StatusRequest.getDefaultInstance());

        assertThat(door.asked.element().caller().address()).isEqualTo("127.0.0.1");
    }

    private static List<MethodDescriptor> methods() {
        return Stream.of(Registration.getDescriptor(), Discovery.getDescriptor(), Admin.getDescriptor())
                .map(FileDescriptor::getServices)
                .flatMap(List::stream)
                .flatMap(service -> service.getMethods().stream())
                .toList();
    }

    private static String good(MethodDescriptor method) {
        String request = method.getInputType().getName();
        return request.equals("RenewRequest") || request.equals("KeepAliveRequest")
                ? "lease_ids: 1"
                : Objects.requireNonNull(WrongRequests.GOOD.get(request), request)
                        .replace("client_id: 'c'", "client_id: '" + request + "'"); // none is to repeat another
    }

    /** Takes every answer for as good as any other. */
    private static final class Deaf implements SchemaCalls.Reader {
        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public void next(Message message) {}

        @Override
        public void end(@Nullable Throwable cause) {}
    }
}
