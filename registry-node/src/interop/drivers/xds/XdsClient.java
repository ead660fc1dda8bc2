package interop;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.util.HashMap;
import java.util.Map;
import java.util.Scanner;
import java.util.StringJoiner;
import java.util.concurrent.TimeUnit;

/** Calls services through grpc-xds. {@code xds.py} describes the commands. */
public final class XdsClient {
    public static void main(String[] args) {
        Map<String, Channel> channels = new HashMap<>();
        for (Scanner commands = new Scanner(System.in); commands.hasNext(); ) {
            Channel channel = channels.computeIfAbsent(commands.next(), XdsClient::connect);
            int count = commands.nextInt();
            int deadlineSeconds = commands.nextInt();
            StringJoiner outcomes = new StringJoiner(" ", "ok ", "");
            for (int i = 0; i < count; i++) {
                outcomes.add(call(channel, deadlineSeconds));
            }
            System.out.println(outcomes);
        }
    }

    private static Channel connect(String name) {
        return Grpc.newChannelBuilder("xds:///" + name, InsecureChannelCredentials.create())
                .build();
    }

    private static String call(Channel channel, int deadlineSeconds) {
        CallOptions options = CallOptions.DEFAULT.withDeadlineAfter(deadlineSeconds, TimeUnit.SECONDS);
        if (deadlineSeconds >= 60) {
            options = options.withWaitForReady();
        }
        try {
            return ClientCalls.blockingUnaryCall(channel, XdsBackends.IDENTIFY, options, "");
        } catch (StatusRuntimeException e) {
            System.err.println(channel.authority() + ": " + e.getMessage());
            return e.getStatus().getCode().name();
        }
    }
}
