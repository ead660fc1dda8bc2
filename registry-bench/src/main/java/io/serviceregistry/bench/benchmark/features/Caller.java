package io.serviceregistry.bench.benchmark.features;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.serviceregistry.bench.load.HttpClientConnection.Request;
import io.serviceregistry.bench.load.HttpClientConnection.Response;
import io.serviceregistry.client.RegistryClient;
import io.serviceregistry.testkit.Unchecked;
import java.io.File;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The means with which a {@link Feature} calls one cluster, and checks the response. Not thread-safe. */
final class Caller {
    static final int TIMEOUT_SECONDS = 120;

    private final FilledCluster cluster;
    private final Stopwatch stopwatch = new Stopwatch(System::nanoTime);
    private long sequence;
    private long resultSize;

    Caller(FilledCluster cluster) {
        this.cluster = cluster;
    }

    /** Makes one call, and returns its duration. */
    double millis(Runnable call) {
        resultSize = 0;
        return stopwatch.millis(call);
    }

    /** Returns the size of the largest result of the last call, in characters or in objects. */
    long resultSize() {
        return resultSize;
    }

    FilledCluster cluster() {
        return cluster;
    }

    RegistryClient client() {
        return cluster.client();
    }

    /** Returns the number of instances in the fleet. */
    int size() {
        return cluster.fleet().size();
    }

    /** Returns a text that no earlier call has used. */
    String unique() {
        return "v" + ++sequence + "x";
    }

    <T> T untimed(Unchecked.Query<T> part) {
        long before = resultSize;
        T result = stopwatch.exclude(part);
        resultSize = before;
        return result;
    }

    /** Changes an instance of the fleet, so that no cache has the next response. */
    Caller afterChange() {
        untimed(cluster.fleet()::change);
        return this;
    }

    Reply get(String path) {
        return send("GET", path, "");
    }

    /** Sends a request whose JSON has single quotes. */
    Reply send(String method, String path, String json) {
        return reply(start(0, method, path, json).join().text());
    }

    /** Starts a request on one of {@link FilledCluster#CONNECTIONS} connections. The other methods use the first. */
    CompletableFuture<Response> start(int connection, String method, String path, String json) {
        return cluster.connections().get(connection).send(new Request(method, path, json.replace('\'', '"')));
    }

    /** Starts a long poll, makes a change, and returns the response to the poll. */
    Reply poll(String path, Runnable change) {
        CompletableFuture<Response> poll = untimed(() -> {
            CompletableFuture<Response> started = start(1, "GET", path, "");
            TimeUnit.MILLISECONDS.sleep(3); // lets the request arrive
            return started;
        });
        change.run();
        return reply(poll.join().text());
    }

    /** Runs {@code registryctl} or {@code consul}, whichever belongs to the cluster. The line is split at spaces. */
    Reply run(String line) {
        List<String> command = new ArrayList<>(List.of(line.split(" ")));
        command.add(0, cluster.program().toString());
        File output = cluster.directory().resolve("output").toFile();
        ProcessBuilder builder =
                cluster.process(command).redirectErrorStream(true).redirectOutput(output);
        return Unchecked.get(() -> {
            Process process = builder.start();
            boolean succeeded = process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS) && process.exitValue() == 0;
            process.destroyForcibly();
            String text = untimed(() -> Files.readString(output.toPath()));
            if (!succeeded) {
                throw new IllegalStateException(line + " has failed: " + text.strip());
            }
            return reply(text);
        });
    }

    void write(String file, String text) {
        untimed(() -> {
            Files.createDirectories(cluster.directory().resolve(file).getParent());
            return Files.writeString(cluster.directory().resolve(file), text);
        });
    }

    Reply read(String file) {
        return reply(untimed(() -> Files.readString(cluster.directory().resolve(file), ISO_8859_1)));
    }

    /** Sends a DNS query over UDP with EDNS, and returns the number of records in the answer section. */
    int resolve(String name, int type) {
        ByteBuffer message = ByteBuffer.allocate(1232);
        message.putInt(0x1_0000).putInt(0x1_0000).putInt(1); // id 1, one question, one additional record
        for (String label : (name + '.').split("\\.", -1)) {
            message.put((byte) label.length()).put(label.getBytes(UTF_8));
        }
        message.putShort((short) type).putShort((short) 1);
        message.put((byte) 0)
                .putShort((short) 41)
                .putShort((short) message.capacity())
                .put(new byte[6]); // OPT
        return Unchecked.get(() -> {
            try (DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
                socket.setSoTimeout(TIMEOUT_SECONDS * 1_000);
                socket.send(new DatagramPacket(
                        message.array(), message.position(), socket.getLocalAddress(), cluster.dnsPort()));
                socket.receive(new DatagramPacket(message.array(), message.capacity()));
                return (int) message.getShort(6);
            }
        });
    }

    Reply reply(String text) {
        resultSize = Math.max(resultSize, text.length());
        return new Reply(text, stopwatch);
    }

    /** Fails unless a result has the expected number of objects. */
    void count(long expected, long actual) {
        resultSize = Math.max(resultSize, actual);
        expect(expected, actual);
    }

    void expect(Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new IllegalStateException("wrong response: " + actual + " (expected: " + expected + ')');
        }
    }
}
